/** The source of `sagong kv snapshot`: a saved file, or the files of `sagong kv backup` at a chosen moment. */
import { stat } from "node:fs/promises";
import { errorText, hasCode } from "@sagong/base";
import { readAsciiFile } from "@sagong/base/text-file";
import type { Io } from "@sagong/base/terminal";
import type { BackupSource, SnapshotFile, StoreContents, Wanted } from "@sagong/kv/backup";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import { parseSafeInteger } from "../text/integer.ts";
import { parseTimestampMs } from "../text/period.ts";

export interface SourceFlags {
  readonly skipHashCheck?: boolean;
  readonly identity?: string | undefined;
  readonly at?: string;
  readonly revision?: string;
}

/**
 * Returns the requested moment. If the flags are invalid, throws `KvError` before anything is read.
 */
export function parseRestorePoint({ at, revision }: SourceFlags): Wanted {
  if (at !== undefined && revision !== undefined) {
    refuseArguments("--at and --revision cannot be combined");
  }
  if (at !== undefined) {
    const atMs = parseTimestampMs(at);
    if (atMs !== undefined) return { atMs };
    const why = `--at is "${at}", expected a time with its time zone, such as 2026-12-20T10:00:00Z`;
    refuseArguments(why);
  }
  if (revision === undefined) return {};
  const parsed = parseSafeInteger(revision);
  if (parsed.kind !== "error" && parsed.value > 0) return { revision: parsed.value };
  refuseArguments(`--revision is "${revision}", expected a whole number of at least 1`);
}

/** Opens a folder or a bucket. Undefined if `path` is a file, or does not exist. */
export async function openContinuous(
  path: string,
  { identity }: SourceFlags,
  { env, signal }: Io,
): Promise<BackupSource | undefined> {
  if (!path.includes("://") && !(await isFolder(path))) return undefined;
  const { openStorage } = await import("@sagong/kv/backup");
  try {
    const storage = await openStorage(path, env);
    return { storage, signal, identities: identity === undefined ? undefined : readKeys(identity) };
  } catch (error) {
    throw new KvError(KV_EXIT.failure, errorText(error));
  }
}

function readKeys(path: string): string {
  if (!/AGE-SECRET-KEY-/.test(path)) return readAsciiFile(path);
  throw new Error("--identity is a secret key, expected the path of the file that has it");
}

async function isFolder(path: string): Promise<boolean> {
  try {
    return (await stat(path)).isDirectory();
  } catch (error) {
    if (hasCode(error, "ENOENT")) return false;
    throw new KvError(KV_EXIT.failure, `${path}: ${errorText(error)}`);
  }
}

/** Opens the backup for `take`, which may read the contents several times. */
export async function withBackupContents(
  path: string,
  { flags, wanted, io }: { readonly flags: SourceFlags; readonly wanted: Wanted; readonly io: Io },
  take: (contents: StoreContents) => Promise<void>,
): Promise<void> {
  const { SnapshotContents, withBackup } = await import("@sagong/kv/backup");
  const source = await openContinuous(path, flags, io);
  if (source) {
    try {
      return await withBackup(source, wanted, (contents, { warnings }) => {
        for (const warning of warnings) io.err(`Warning: ${warning}\n`);
        return take(contents);
      });
    } catch (error) {
      throw new KvError(KV_EXIT.failure, errorText(error));
    }
  }
  if (flags.at !== undefined || flags.revision !== undefined) {
    const why = `--at and --revision require a folder of "sagong kv backup", which ${path} is not`;
    refuseArguments(why);
  }
  await withFile(path, async (file) => {
    if (file.hasHash && !flags.skipHashCheck) await file.checkHash();
    else if (!flags.skipHashCheck) {
      throw new Error("snapshot missing hash but --skip-hash-check=false");
    }
    await take(new SnapshotContents(file.database));
  });
}

/** Opens the file for `use`. Every error in the file is reported as a failure of the command. */
export async function withFile(
  path: string,
  use: (file: SnapshotFile) => Promise<void>,
): Promise<void> {
  const { SnapshotFile } = await import("@sagong/kv/backup");
  try {
    await using file = await SnapshotFile.open(path);
    await use(file);
  } catch (error) {
    throw new KvError(KV_EXIT.failure, `${path}: ${errorText(error)}`);
  }
}
