/** `sagong kv backup`: maintains a folder from which any moment can be restored. */
import { errorText } from "@sagong/base";
import { RpcError } from "@sagong/rpc";
import type { Command as Program } from "commander";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import type { Session, WithSession } from "../session.ts";
import { parsePeriodMs } from "../text/period.ts";
import { addCommand, requireOneWord } from "./add-command.ts";

interface BackupFlags {
  readonly keep: string;
  readonly snapshotEvery: string;
}

/** Minimum interval between snapshots. With shorter intervals the store would do little else. */
const SNAPSHOT_EVERY_MIN_MS = 60_000;

export function addBackupCommand(program: Program, withSession: WithSession): void {
  addCommand<BackupFlags>(program, withSession, {
    name: "backup",
    summary: "back up the store continuously, to restore it as of any time",
    description:
      "Save regular snapshots of the store, and every change in between, until interrupted. After a restart it " +
      'continues where it stopped. It also works with etcd. "sagong kv snapshot status <dir>" shows the period that ' +
      'can be restored, and "sagong kv snapshot restore <dir> --at <time>" restores the store. Users and roles are ' +
      "restored from the last snapshot, which is saved within seconds after they change (with etcd 3.4, only every " +
      "--snapshot-every). If authentication is enabled, --user needs the role root.",
    usage: "<dir>",
    examples: [
      "backup /var/backups/store",
      "backup /var/backups/store --keep 30d --snapshot-every 6h",
    ],
    addFlags: (command) =>
      command
        .option("--keep <time>", "how long backups are kept, such as 7d or 12h; 0: for ever", "7d")
        .option(
          "--snapshot-every <time>",
          "interval between snapshots; shorter intervals make a restore faster",
          "24h",
        ),
    run: backup,
  });
}

async function backup(
  session: Session,
  words: readonly string[],
  flags: BackupFlags,
): Promise<void> {
  const dir = requireOneWord(words, "backup requires exactly one argument");
  const keepMs = parsePeriodFlag("keep", flags.keep);
  const snapshotMs = parsePeriodFlag("snapshot-every", flags.snapshotEvery);
  if (snapshotMs < SNAPSHOT_EVERY_MIN_MS) {
    refuseArguments(`--snapshot-every is ${flags.snapshotEvery}, expected at least 1m`);
  }
  const { continuousBackup } = await import("@sagong/kv/backup");
  const { clock, io } = session;
  const tell = (text: string): void =>
    io.err(`${new Date(clock.wallMs()).toISOString()} ${text}\n`);
  try {
    await session.withWholeStoreClient((client) =>
      continuousBackup({ dir, client, clock, keepMs, snapshotMs, signal: io.signal, tell }),
    );
  } catch (error) {
    if (io.signal.aborted) return;
    if (error instanceof RpcError || error instanceof KvError) throw error;
    throw new KvError(KV_EXIT.failure, errorText(error));
  }
}

function parsePeriodFlag(name: string, text: string): number {
  const periodMs = parsePeriodMs(text);
  if (periodMs !== undefined && periodMs >= 0) return periodMs;
  refuseArguments(`--${name} is "${text}", expected a duration such as 7d, 12h or 30m`);
}
