/** Lists and opens the files of a backup. Each error names its file. */
import { type FileHandle, open, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { errorText, hasCode } from "@sagong/base";
import type { BackupRecord } from "../../gen/store.ts";
import { DamagedFileError } from "../bolt/damaged-file-error.ts";
import { decrypt } from "./age-encryption.ts";
import { type BackupFile, digest, markOf, NONE, OLD_RUN, parseFileName } from "./backup-files.ts";
import type { BackupStorage } from "./backup-storage.ts";
import { readRecords } from "./change-records.ts";
import { openScratchFile } from "./scratch-file.ts";

export interface BackupSource {
  readonly storage: BackupStorage;
  /** The text of a file with secret keys of age. */
  readonly identities?: string | undefined;
  readonly signal: AbortSignal;
}

/** A running backup removes files that it has merged, so another listing may not need this file. */
export class MissingFileError extends Error {}

/** A restore makes many requests, and must not fail because of one. */
const DOWNLOAD_TRIES = 3;

/** Ignores other files. */
export async function listBackup(source: BackupSource): Promise<readonly BackupFile[]> {
  const names = await source.storage.list(source.signal);
  const files = names.toSorted().flatMap((name) => parseFileName(name) ?? []);
  const old = files.filter(({ run }) => run.id === OLD_RUN);
  return [...(await completeOld(source, old)), ...files.filter(({ run }) => run.id !== OLD_RUN)];
}

/** The caller closes the file. It is a decrypted copy if the name ends in `.age`. */
export async function openFile(source: BackupSource, name: string): Promise<FileHandle> {
  const { storage, identities, signal } = source;
  for (let tries = 1; ; tries++) {
    let copy: FileHandle | undefined;
    try {
      if (!name.endsWith(".age")) return await open(join(storage.location, name));
      copy = await openScratchFile();
      await writeFile(copy, decrypt(identities, storage.read(name, signal)));
      return copy;
    } catch (error) {
      await copy?.close();
      if (hasCode(error, "ENOENT"))
        throw new MissingFileError(`${pathOf(source, name)} is missing`);
      const isFinal = tries === DOWNLOAD_TRIES || storage.folder !== undefined || signal.aborted;
      if (isFinal) throw withFileName(source, name, error);
    }
  }
}

/** Throws if the file is damaged, or if it was written under another name. */
export function* recordsOf(
  source: BackupSource,
  { name, run, after }: BackupFile,
  { fd }: FileHandle,
): Generator<BackupRecord> {
  let last: number | undefined;
  try {
    for (const record of readRecords(fd)) {
      if (last === undefined && run.id !== OLD_RUN && record.name !== name.replace(/\.age$/, "")) {
        throw new DamagedFileError(0, `it has the content of ${record.name || "another file"}`);
      }
      last = record.revision;
      yield record;
    }
    if (last === undefined && run.id !== OLD_RUN) throw new DamagedFileError(0, "it is empty");
  } catch (error) {
    if (!(error instanceof DamagedFileError)) throw error;
    const oldAdvice =
      last === undefined
        ? "move it away to restore from the other files"
        : `restore the file from a copy, or truncate it at that offset to restore up to revision ${last}`;
    const advice = run.id === OLD_RUN ? oldAdvice : `--revision=${after} does not need it`;
    throw new Error(`${withFileName(source, name, error).message}; ${advice}`, { cause: error });
  }
}

export function withFileName(source: BackupSource, name: string, error: unknown): Error {
  return new Error(`${pathOf(source, name)}: ${errorText(error)}`, { cause: error });
}

export function pathOf({ storage }: BackupSource, name: string): string {
  return storage.folder === undefined ? `${storage.location}/${name}` : join(storage.folder, name);
}

/** The names of 0.3.0 lack the owner and the end of the changes, which the last files have. */
async function completeOld(
  source: BackupSource,
  files: readonly BackupFile[],
): Promise<readonly BackupFile[]> {
  const changes = files.filter(({ kind }) => kind === "changes");
  let end = changes.at(-1)?.after ?? 0;
  let owner = NONE;
  let mark = NONE;
  // The last file may have been begun just now.
  for (const file of changes.slice(-2)) {
    await using handle = await openFile(source, file.name);
    for (const { clusterId, revision, events } of recordsOf(source, file, handle)) {
      if (clusterId !== 0n) owner = digest([], [String(clusterId)]);
      if (events.length > 0) mark = revision < end ? NONE : markOf([], events, revision);
      end = Math.max(end, revision);
    }
  }
  const run = { owner, parent: NONE, id: OLD_RUN };
  return [
    ...files.filter(({ kind }) => kind !== "changes").map((file) => ({ ...file, run })),
    ...changes.map((file, i) => ({ ...file, run, mark, revision: changes[i + 1]?.after ?? end })),
  ];
}
