/** `sagong diff`: shows line by line what `apply` would change, based on the server's dry run. */
import { ifFound } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import type { Schema } from "@sagong/api/schema";
import {
  type ApplyResult,
  applyOrRecreate,
  applyOnServer,
  defaultFieldManager,
  keyIn,
  type ManifestTarget,
  manifestTarget,
} from "@sagong/client/objects";
import { type ReportFlags, reportFormatOption } from "../report-format.ts";
import type { Command } from "@sagong/base/terminal";
import { diffSince } from "./diff/changed-since.ts";
import { compareTexts } from "./diff/compare-folders.ts";
import { toComparableTexts } from "./diff/compared-texts.ts";
import { fileName } from "./diff/file-name.ts";
import {
  ExitCodeError,
  type FileFlags,
  readManifests,
  requireFiles,
  type Session,
  throwAll,
  unexpectedArgumentsError,
} from "@sagong/client/session";
import * as common from "../session/common-options.ts";
import { option, switchOption } from "../session/kubectl-flags.ts";
import { objectCommand } from "../session/session.ts";

interface DiffFlags extends FileFlags, ReportFlags {
  readonly serverSide: boolean;
  readonly forceConflicts: boolean;
  readonly fieldManager: string;
  readonly showManagedFields: boolean;
  readonly at?: string;
}

export const diffCommand: Command = objectCommand<DiffFlags>({
  name: "diff",
  description:
    "Show what apply would change, or with --at what has changed since then. Exit code: 0 without differences, 1 with differences, higher after an error.",
  usage: "(-f FILE | --at WHEN [-f FILE | TYPE[,TYPE…] | TYPE/NAME…]) [flags]",
  examples: [
    "sagong diff -f web.yaml",
    "cat web.yaml | sagong diff -f -",
    "sagong diff --at 1h",
    "sagong diff --at 1h deployment/web",
    'KUBECTL_EXTERNAL_DIFF="diff -u --color=always" sagong diff -f web.yaml',
  ],
  failureCode: 2,
  options: [
    common.manifestFiles,
    option(
      "--at <when>",
      "show the changes since this time: 10m (ago), 2026-01-31T14:00:00Z, or a revision",
    ),
    option(
      "--field-manager <name>",
      "name of the manager that owns the changed fields",
      defaultFieldManager(false),
    ),
    common.recursive,
    switchOption("--server-side", "compare with the result of apply --server-side"),
    common.forceConflicts,
    switchOption("--show-managed-fields", "include managedFields in the comparison"),
    reportFormatOption(),
  ],
  check: (words, flags) => {
    if (flags.at === undefined) requireFiles(words, flags);
    else if (words.length > 0 && flags.filename) throw unexpectedArgumentsError(words);
  },
  run,
});

async function run(
  session: Session,
  words: readonly string[],
  { at, ...flags }: DiffFlags,
): Promise<void> {
  const code = await (at === undefined
    ? diff(session, flags)
    : diffSince(session, words, { at, ...flags }));
  if (code !== 0) throw new ExitCodeError(code, "");
}

/** Resolves with the exit code of the diff program. */
async function diff(session: Session, flags: DiffFlags): Promise<number> {
  const { manifests, errors } = await readManifests(flags, session.io);
  throwAll(errors);
  const schema = loadSchema();
  return compareTexts(session.io, { ...flags, names: ["LIVE", "MERGED"] }, async (write) => {
    for (const manifest of manifests) {
      const target = manifestTarget(manifest, session);
      const { resource, namespace, name } = target;
      const states = {
        live: await ifFound(session.calls.get(resource, keyIn(namespace, { resource, name }))),
        merged: (await dryApply(session, target, { flags, schema })).object,
      };
      const { live, merged } = toComparableTexts(states, flags.showManagedFields);
      await write(fileName(target), { before: live, after: merged });
    }
  });
}

function dryApply(
  session: Session,
  target: ManifestTarget,
  { flags, schema }: { readonly flags: DiffFlags; readonly schema: Schema },
): Promise<ApplyResult> {
  const { serverSide, forceConflicts } = flags;
  // With another manager than that of `apply`, the comparison would miss the removed fields.
  const isDefault = flags.fieldManager === defaultFieldManager(false);
  const fieldManager = isDefault ? defaultFieldManager(serverSide) : flags.fieldManager;
  const options = { dryRun: "server", fieldValidation: "Strict", fieldManager } as const;
  return serverSide
    ? applyOnServer(session, target, { ...options, forceConflicts })
    : applyOrRecreate(session, target, { ...options, schema });
}
