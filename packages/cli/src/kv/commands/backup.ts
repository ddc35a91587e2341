/** `sagong kv backup`: maintains a folder or a bucket from which any moment can be restored. */
import { errorText } from "@sagong/base";
import { RpcError } from "@sagong/rpc";
import type { Command as Program } from "commander";
import { collectUnsplit } from "../../session/kubectl-flags.ts";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import type { Session, WithSession } from "../session.ts";
import { parsePeriodMs } from "../text/period.ts";
import { addCommand, requireOneWord } from "./add-command.ts";

interface BackupFlags {
  readonly recipient?: readonly string[];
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
      "--snapshot-every). If authentication is enabled, --user needs the role root. A bucket needs --recipient, and the " +
      "variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. AWS_ENDPOINT_URL and AWS_REGION select the service. " +
      "In the folder of a machine of sagong init, an encrypted backup includes the cluster's keys and settings.",
    usage: "<dir or s3://bucket/path>",
    examples: [
      "backup /var/backups/store",
      "backup /var/backups/store --keep 30d --snapshot-every 6h",
      "backup s3://backups/store --recipient $(age-keygen -y backup.key)",
    ],
    addFlags: (command) =>
      command
        .option(
          "--recipient <key>",
          "public key of age (age1…) for which all files are encrypted; repeat it for several keys",
          collectUnsplit,
        )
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
  const place = requireOneWord(words, "backup requires exactly one argument");
  const keepMs = parsePeriodFlag("keep", flags.keep);
  const snapshotMs = parsePeriodFlag("snapshot-every", flags.snapshotEvery);
  if (snapshotMs < SNAPSHOT_EVERY_MIN_MS) {
    refuseArguments(`--snapshot-every is ${flags.snapshotEvery}, expected at least 1m`);
  }
  const { continuousBackup, openStorage } = await import("@sagong/kv/backup");
  const { clock, io } = session;
  const tell = (text: string): void =>
    io.err(`${new Date(clock.wallMs()).toISOString()} ${text}\n`);
  try {
    const storage = await openStorage(place, io.env);
    const recipients = [...new Set(flags.recipient?.map((key) => key.trim()))];
    // The cluster's private keys are never written unencrypted.
    const attachment = recipients.length > 0 ? await machineAttachment(session, tell) : undefined;
    const options = { storage, recipients, attachment, clock, keepMs, snapshotMs, tell };
    await session.withWholeStoreClient((client) =>
      continuousBackup({ ...options, client, signal: io.signal }),
    );
  } catch (error) {
    if (io.signal.aborted) return;
    if (error instanceof RpcError || error instanceof KvError) throw error;
    throw new KvError(KV_EXIT.failure, errorText(error));
  }
}

/** Undefined unless the store belongs to a control plane of `sagong init` on this machine. */
async function machineAttachment(
  session: Session,
  tell: (text: string) => void,
): Promise<(() => string) | undefined> {
  const folder = await session.clusterFolder();
  if (folder === undefined) return undefined;
  const { readMachineContents } = await import("@sagong/orchestrator/parts");
  if (!readMachineContents(folder)) return undefined;
  tell(`the backup includes the keys and settings of the cluster in ${folder}`);
  return () => JSON.stringify(readMachineContents(folder) ?? refuseArguments(`${folder} is gone`));
}

function parsePeriodFlag(name: string, text: string): number {
  const periodMs = parsePeriodMs(text);
  if (periodMs !== undefined && periodMs >= 0) return periodMs;
  refuseArguments(`--${name} is "${text}", expected a duration such as 7d, 12h or 30m`);
}
