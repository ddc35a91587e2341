/** The flags of `sagong init` that select a backup. */
import { errorText } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { ClusterError, type MachineBackup } from "@sagong/orchestrator/parts";
import { InvalidArgumentError, Option } from "commander";
import { parseTimestampMs } from "../kv/text/period.ts";

export interface RestoreFlags {
  readonly restoreFrom?: string;
  readonly restoreAt?: number;
  readonly identity?: string;
}

export function restoreAtOption(): Option {
  const help = "time to restore from a backup of `sagong kv backup` (default: the latest)";
  return new Option("--restore-at <time>", help).argParser((text) => {
    const atMs = parseTimestampMs(text);
    if (atMs !== undefined) return atMs;
    throw new InvalidArgumentError("Expected a time with its zone, such as 2026-12-20T10:00:00Z.");
  });
}

/** Undefined without `--restore-from`. Rejects with `ClusterError`. */
export async function machineBackupOf(
  { restoreFrom, restoreAt, identity }: RestoreFlags,
  io: Io,
): Promise<MachineBackup | undefined> {
  if (restoreFrom !== undefined) {
    const { openContinuous } = await import("../kv/commands/backup-source.ts");
    const source = await openContinuous(restoreFrom, { identity }, io).catch((error: unknown) => {
      throw new ClusterError(`Cannot restore ${restoreFrom}: ${errorText(error)}`);
    });
    if (source) return { source, wanted: { atMs: restoreAt } };
  }
  if (restoreAt === undefined) return restoreFrom;
  throw new ClusterError(
    "Cannot use --restore-at: expected --restore-from with a folder or bucket of `sagong kv backup`",
  );
}
