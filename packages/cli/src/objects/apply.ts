/** `sagong apply`: creates and updates objects according to manifests. */
import { isApiError } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import type { Schema } from "@sagong/api/schema";
import {
  type Applied,
  applyManifest,
  applyOnServer,
  applyTogether,
  type ApplyTogetherOptions,
  type ManifestTarget,
  manifestTarget,
  ObjectError,
  shownName,
} from "@sagong/client/objects";
import { ConnectionError } from "@sagong/client/rest";
import type { Io } from "../terminal.js";
import { readManifests } from "./manifests/read-manifests.js";
import { type OutputFormat, parseResultFormat } from "./output/output-format.js";
import { type FoundObject, printObjects } from "./output/print-objects.js";
import { dryRunSuffix, parseDryRun } from "./session/dry-run.js";
import { CommandError, throwAll, unexpectedWords } from "./session/errors.js";
import { addSwitch, collect } from "./session/kubectl-flags.js";
import { runObjectCommand, type Session } from "./session/session.js";

interface ApplyFlags {
  readonly filename?: readonly string[];
  readonly recursive: boolean;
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
/** kubectl's field managers. With other names, kubectl could not later migrate the fields that they own. */
const CLIENT_SIDE_MANAGER = "kubectl-client-side-apply";
const SERVER_SIDE_MANAGER = "kubectl";

export function applyCommand(args: readonly string[], io: Io): Promise<number> {
  return runObjectCommand<ApplyFlags>(
    {
      name: "apply",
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
      declare: (program) => {
        program
          .option(
            "-f, --filename <file>",
            "read manifests from these files or folders; -: standard input",
            collect,
          )
          .option("-o, --output <format>", "output format: json, yaml, name or jsonpath=<template>")
          .option("--dry-run <where>", "dry-run mode: none, client or server", "none")
          .option("--field-manager <name>", "name of the manager that owns the changed fields")
          .option(
            "--validate <how>",
            "how to handle unknown fields: strict, warn or ignore",
            "strict",
          );
        addSwitch(program, "-R, --recursive", "also read the subfolders of -f");
        addSwitch(program, "--atomic", "apply all objects in one transaction, or none");
        addSwitch(program, "--server-side", "merge the changes on the server");
        addSwitch(
          program,
          "--force-conflicts",
          "with --server-side: take over fields that other managers own",
        );
        return addSwitch(
          program,
          "--show-managed-fields",
          "include managedFields in json and yaml",
        );
      },
      check,
      run: (session, _words, flags) => apply(session, flags),
    },
    args,
    io,
  );
}

function check(words: readonly string[], flags: ApplyFlags): void {
  if (words.length > 0) throw unexpectedWords(words);
  if (!flags.filename) throw new CommandError("must specify -f with a file, a folder or -");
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

/** Applies all valid manifests, and reports the errors of the others at the end. */
async function apply(session: Session, flags: ApplyFlags): Promise<void> {
  const { filename: files = [], recursive } = flags;
  const { manifests, errors: unread } = await readManifests({ files, recursive }, session.io);
  if (manifests.length === 0 && unread.length === 0) {
    throw new CommandError("no objects passed to apply");
  }
  if (flags.atomic) throwAll(unread);
  const errors: unknown[] = [...unread];
  const format = parseResultFormat(flags.output);
  const dryRun = parseDryRun(flags.dryRun);
  const isTogether = flags.atomic && dryRun !== "client";
  const schema = loadSchema();
  const done: FoundObject[] = [];
  if (isTogether) {
    const targets = manifests.map((manifest) => manifestTarget(manifest, session));
    const applied = await applyTogether(session, targets, togetherOptions(flags, schema));
    for (const [at, { resource, name }] of targets.entries()) {
      const { outcome, object } = applied[at] ?? {};
      if (!outcome || !object) continue;
      done.push({ resource, object });
      if (!format)
        session.io.out(`${shownName(resource, name)} ${outcome}${dryRunSuffix(dryRun)}\n`);
    }
    if (format) print(session, done, { format, flags });
    return;
  }
  for (const manifest of manifests) {
    try {
      const target = manifestTarget(manifest, session);
      const applied = await applyOne(session, target, { flags, schema });
      done.push({ resource: target.resource, object: applied.object });
      if (!format) {
        const name = shownName(target.resource, target.name);
        session.io.out(`${name} ${applied.outcome}${dryRunSuffix(dryRun)}\n`);
      } else if (format.kind === "name") print(session, done.slice(-1), { format, flags });
    } catch (error) {
      if (error instanceof ConnectionError) throw error;
      if (!isApiError(error) && !(error instanceof ObjectError)) throw error;
      errors.push(error);
    }
  }
  if (format && format.kind !== "name" && done.length > 0) {
    print(session, done, { format, flags });
  }
  throwAll(errors);
}

function togetherOptions(flags: ApplyFlags, schema: Schema): ApplyTogetherOptions {
  const { serverSide: isServerSide, forceConflicts } = flags;
  const options = writeOptions(flags);
  return isServerSide
    ? { ...options, forceConflicts, isServerSide }
    : { ...options, schema, isServerSide };
}

function writeOptions({
  serverSide,
  fieldManager = serverSide ? SERVER_SIDE_MANAGER : CLIENT_SIDE_MANAGER,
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
): Promise<Applied> {
  const { serverSide, forceConflicts } = flags;
  const options = writeOptions(flags);
  return serverSide
    ? applyOnServer(session, target, { ...options, forceConflicts })
    : applyManifest(session, target, { ...options, schema });
}

/** Secrets keep their values, as with kubectl: scripts pass this output on. */
function print(
  { io }: Session,
  found: readonly FoundObject[],
  { format, flags }: { readonly format: OutputFormat; readonly flags: ApplyFlags },
): void {
  if (format.kind === "table") return;
  const { showManagedFields } = flags;
  printObjects(io, found, { format, isSingle: true, showManagedFields, revealsSecrets: true });
}
