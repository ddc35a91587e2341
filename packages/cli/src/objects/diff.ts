/** `sagong diff`: shows line by line what `apply` would change, based on the server's dry run. */
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ifFound } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import type { Schema } from "@sagong/api/schema";
import {
  type Applied,
  applyManifest,
  applyOnServer,
  keyIn,
  type ManifestTarget,
  manifestTarget,
} from "@sagong/client/objects";
import type { Io } from "../terminal.js";
import { changedSince } from "./diff/changed-since.js";
import { compareFolders } from "./diff/compare-folders.js";
import { comparedTexts } from "./diff/compared-texts.js";
import { fileName } from "./diff/file-name.js";
import { readManifests } from "./manifests/read-manifests.js";
import { CommandError, ExitCodeError, throwAll, unexpectedWords } from "./session/errors.js";
import { addSwitch, collect } from "./session/kubectl-flags.js";
import { runObjectCommand, type Session } from "./session/session.js";

interface DiffFlags {
  readonly filename?: readonly string[];
  readonly recursive: boolean;
  readonly serverSide: boolean;
  readonly forceConflicts: boolean;
  readonly fieldManager: string;
  readonly showManagedFields: boolean;
  readonly at?: string;
}

export function diffCommand(args: readonly string[], io: Io): Promise<number> {
  return runObjectCommand<DiffFlags>(
    {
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
      declare: (program) => {
        program
          .option(
            "-f, --filename <file>",
            "read manifests from these files or folders; -: standard input",
            collect,
          )
          .option(
            "--at <when>",
            "show the changes since this time: 10m (ago), 2026-01-31T14:00:00Z, or a revision",
          )
          .option(
            "--field-manager <name>",
            "name of the manager that owns the changed fields",
            "kubectl-client-side-apply",
          );
        addSwitch(program, "-R, --recursive", "also read the subfolders of -f");
        addSwitch(program, "--server-side", "compare with the result of apply --server-side");
        addSwitch(
          program,
          "--force-conflicts",
          "with --server-side: take over fields that other managers own",
        );
        return addSwitch(
          program,
          "--show-managed-fields",
          "include managedFields in the comparison",
        );
      },
      check: (words, flags) => {
        if (words.length > 0 && (flags.at === undefined || flags.filename))
          throw unexpectedWords(words);
        if (flags.at !== undefined) return;
        if (!flags.filename) throw new CommandError("must specify -f with a file, a folder or -");
      },
      run: (session, words, flags) => run(session, words, flags),
    },
    args,
    io,
  );
}

async function run(
  session: Session,
  words: readonly string[],
  { at, ...flags }: DiffFlags,
): Promise<void> {
  if (at === undefined) return diff(session, flags);
  const code = await changedSince(session, words, { at, ...flags });
  if (code !== 0) throw new ExitCodeError(code, "");
}

async function diff(session: Session, flags: DiffFlags): Promise<void> {
  const { filename: files = [], recursive, showManagedFields } = flags;
  const { manifests, errors } = await readManifests({ files, recursive }, session.io);
  throwAll(errors);
  const schema = loadSchema();
  const folder = await mkdtemp(join(tmpdir(), "sagong-diff-"));
  const [live, merged] = [join(folder, "LIVE"), join(folder, "MERGED")];
  try {
    await Promise.all([mkdir(live), mkdir(merged)]);
    for (const manifest of manifests) {
      const target = manifestTarget(manifest, session);
      const { resource, namespace, name } = target;
      const states = {
        live: await ifFound(session.calls.get(resource, keyIn(namespace, { resource, name }))),
        merged: (await dryApply(session, target, { flags, schema })).object,
      };
      const texts = comparedTexts(states, showManagedFields);
      const file = fileName(target);
      if (texts.live !== undefined) await writeFile(join(live, file), texts.live);
      await writeFile(join(merged, file), texts.merged);
    }
    const code = await compareFolders(session.io, { live, merged });
    if (code !== 0) throw new ExitCodeError(code, "");
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

function dryApply(
  session: Session,
  target: ManifestTarget,
  { flags, schema }: { readonly flags: DiffFlags; readonly schema: Schema },
): Promise<Applied> {
  const { serverSide, forceConflicts, fieldManager } = flags;
  const options = { dryRun: "server", fieldValidation: "Strict", fieldManager } as const;
  return serverSide
    ? applyOnServer(session, target, { ...options, forceConflicts })
    : applyManifest(session, target, { ...options, schema });
}
