/** `sagong apply`: creates and updates objects according to manifests. */
import { loadSchema } from "@sagong/api/load-schema";
import type { Schema } from "@sagong/api/schema";
import {
  type ApplyResult,
  applyOrRecreate,
  applyOnServer,
  applyAtomically,
  type ApplyTogetherOptions,
  defaultFieldManager,
  type ManifestTarget,
  manifestTarget,
  formatObjectName,
} from "@sagong/client/objects";
import { type Command, styleOf } from "@sagong/base/terminal";
import { collectErrors } from "./choose-objects.ts";
import {
  CommandError,
  type FileFlags,
  readManifests,
  requireFiles,
  type Session,
  throwAll,
} from "@sagong/client/session";
import { parseResultFormat } from "./output/output-format.ts";
import { type FoundObject, printObjects } from "./output/print-objects.ts";
import * as common from "../session/common-options.ts";
import { dryRunSuffix, parseDryRun } from "../session/dry-run.ts";
import { option, switchOption } from "../session/kubectl-flags.ts";
import { valuesOption } from "../option-description.ts";
import { objectCommand } from "../session/session.ts";

interface ApplyFlags extends FileFlags {
  readonly output?: string;
  readonly dryRun: string;
  readonly atomic: boolean;
  readonly serverSide: boolean;
  readonly forceConflicts: boolean;
  readonly fieldManager?: string;
  readonly validate: string;
  readonly showManagedFields: boolean;
}

const VALIDATIONS: Readonly<Record<string, "Strict" | "Warn" | "Ignore">> = {
  strict: "Strict",
  true: "Strict",
  warn: "Warn",
  ignore: "Ignore",
  false: "Ignore",
};

export const applyCommand: Command = objectCommand<ApplyFlags>({
  name: "apply",
  writes: true,
  description:
    "Create or update objects from manifests. Fields that were removed from a manifest are removed from its object.",
  usage: "-f FILE [flags]",
  examples: [
    "sagong apply -f web.yaml",
    "sagong apply -f manifests/ -R",
    "cat web.yaml | sagong apply -f - -n staging",
    "sagong apply --atomic -f release/",
    "sagong apply -f web.yaml --dry-run=server -o yaml",
  ],
  optionals: { "--dry-run": "client", "--validate": "strict" },
  options: [
    common.manifestFiles,
    common.output,
    common.dryRun,
    option("--field-manager <name>", "name of the manager that owns the changed fields"),
    valuesOption("--validate <how>", "how to handle unknown fields", [
      "strict",
      "warn",
      "ignore",
    ]).default("strict"),
    common.recursive,
    switchOption("--atomic", "apply all objects in one transaction, or none"),
    switchOption("--server-side", "merge the changes on the server"),
    common.forceConflicts,
    switchOption("--show-managed-fields", "include managedFields in json and yaml"),
  ],
  check: checkArguments,
  run: (session, _words, flags) => apply(session, flags),
});

function checkArguments(words: readonly string[], flags: ApplyFlags): void {
  requireFiles(words, flags);
  if (!(flags.validate in VALIDATIONS)) {
    throw new CommandError(
      `invalid validation level (${flags.validate}). Must be "strict", "warn", or "ignore"`,
    );
  }
  if (flags.forceConflicts && !flags.serverSide) {
    throw new CommandError("--force-conflicts only works with --server-side");
  }
  if (flags.serverSide && parseDryRun(flags.dryRun) === "client") {
    throw new CommandError(
      "--dry-run=client doesn't work with --server-side (did you mean --dry-run=server instead?)",
    );
  }
  parseResultFormat(flags.output);
  parseDryRun(flags.dryRun);
}

/** Applies all valid manifests. Reports the invalid manifests' errors at the end. */
async function apply(session: Session, flags: ApplyFlags): Promise<void> {
  const { manifests, errors: unread } = await readManifests(flags, session.io);
  if (manifests.length === 0 && unread.length === 0) {
    throw new CommandError("no objects passed to apply");
  }
  if (flags.atomic) throwAll(unread);
  const format = parseResultFormat(flags.output);
  const dryRun = parseDryRun(flags.dryRun);
  const schema = loadSchema();
  const done: FoundObject[] = [];
  const record = ({ resource, name }: ManifestTarget, { object, outcome }: ApplyResult): void => {
    done.push({ resource, object });
    const { dim, good, warn } = styleOf(session.io);
    const mark = outcome === "unchanged" ? dim : outcome === "configured" ? warn : good;
    if (!format)
      session.io.out(
        `${formatObjectName(resource, name)} ${mark(outcome)}${dryRunSuffix(dryRun)}\n`,
      );
  };
  // Secrets keep their values, as with kubectl: scripts pass this output on.
  const print = (found: readonly FoundObject[]): void => {
    const { showManagedFields } = flags;
    const options = { isSingle: true, showManagedFields, revealsSecrets: true };
    if (format) printObjects(session.io, found, { ...options, format });
  };
  if (flags.atomic && dryRun !== "client") {
    const targets = manifests.map((manifest) => manifestTarget(manifest, session));
    const applied = await applyAtomically(session, targets, atomicApplyOptions(flags, schema));
    for (const [at, target] of targets.entries()) {
      const result = applied[at];
      if (result) record(target, result);
    }
    return print(done);
  }
  const errors = await collectErrors(manifests, async (manifest) => {
    const target = manifestTarget(manifest, session);
    record(target, await applyOne(session, target, { flags, schema }));
    if (format?.kind === "name") print(done.slice(-1));
  });
  if (format?.kind !== "name" && done.length > 0) print(done);
  throwAll([...unread, ...errors]);
}

function atomicApplyOptions(flags: ApplyFlags, schema: Schema): ApplyTogetherOptions {
  const { serverSide: isServerSide, forceConflicts } = flags;
  const options = writeOptions(flags);
  return isServerSide
    ? { ...options, forceConflicts, isServerSide }
    : { ...options, schema, isServerSide };
}

function writeOptions({
  serverSide,
  fieldManager = defaultFieldManager(serverSide),
  validate,
  dryRun,
}: ApplyFlags) {
  const fieldValidation = VALIDATIONS[validate] ?? "Strict";
  return { dryRun: parseDryRun(dryRun), fieldManager, fieldValidation };
}

function applyOne(
  session: Session,
  target: ManifestTarget,
  { flags, schema }: { readonly flags: ApplyFlags; readonly schema: Schema },
): Promise<ApplyResult> {
  const { serverSide, forceConflicts } = flags;
  const options = writeOptions(flags);
  return serverSide
    ? applyOnServer(session, target, { ...options, forceConflicts })
    : applyOrRecreate(session, target, { ...options, schema });
}
