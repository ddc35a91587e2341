/**
 * `sagong kv snapshot restore`: creates the data directory for one member, or for all members of a
 * cluster. The source is a saved file, or a moment in a folder of `sagong kv backup`. After an
 * error nothing is left behind.
 */
import { mkdir, readdir } from "node:fs/promises";
import { dirname } from "node:path";
import { errorText, hasCode } from "@sagong/base";
import type { StoreConfig } from "@sagong/kv";
import type { RestoreResult, StoreContents } from "@sagong/kv/backup";
import type { Command as Program } from "commander";
import { identityOption } from "../../identity-option.ts";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import type { Session } from "../session.ts";
import { parseSafeInteger } from "../text/integer.ts";
import { type SourceFlags, parseRestorePoint, withBackupContents } from "./backup-source.ts";
import { revisionBumpText, restoreSummary } from "./restore-summary.ts";

export interface RestoreFlags extends SourceFlags {
  readonly name: string;
  readonly dataDir?: string;
  readonly initialCluster: string;
  readonly initialAdvertisePeerUrls: string;
  readonly initialClusterToken: string;
  readonly bumpRevision: string;
  readonly markCompacted?: boolean;
}

const PEER_URL = "http://localhost:2380";

export function addRestoreFlags(command: Program): Program {
  return command
    .addOption(identityOption())
    .option(
      "--data-dir <dir>",
      "data directory of the new member, which must be empty (default: <name>.etcd); or the folder of a stopped " +
        "cluster of sagong start, of which all members are restored and their old data is kept beside the new",
    )
    .option("--name <name>", "name of the member", "default")
    .option(
      "--initial-cluster <members>",
      "names and peer URLs of all members: name=peerURL,name=peerURL",
      `default=${PEER_URL}`,
    )
    .option("--initial-advertise-peer-urls <urls>", "peer URLs of the member", PEER_URL)
    .option(
      "--initial-cluster-token <token>",
      "token that distinguishes clusters with the same URLs",
      "etcd-cluster",
    )
    .option(
      "--skip-hash-check",
      "accept a file without a hash, such as a copy of etcd's member/snap/db",
    )
    .option(
      "--bump-revision <count>",
      "number to add to the revision. Without it, the restored store reuses revisions that clients have already " +
        "seen, and their watches would miss changes. Clients with a cache, such as the controllers of Kubernetes, " +
        "need this. If you restore a whole cluster, the default is large enough. Not needed for a copy that is only " +
        "used for reading",
      "0",
    )
    .option("--mark-compacted", "make clients read everything again; required with --bump-revision")
    .option(
      "--at <time>",
      "time to restore from a continuous backup, such as 2026-12-20T10:00:00Z (default: the latest)",
    )
    .option("--revision <revision>", "revision to restore from a continuous backup");
}

/**
 * Flags that are not allowed for a cluster's folder, because the folder already records their
 * values.
 */
const MEMBER_FLAGS = [
  ["name", "--name"],
  ["initialCluster", "--initial-cluster"],
  ["initialAdvertisePeerUrls", "--initial-advertise-peer-urls"],
  ["initialClusterToken", "--initial-cluster-token"],
] as const;

/** Restores the backup. `isGiven` tells whether the user gave a flag or whether it has its default value. */
export async function restore(
  session: Session,
  path: string,
  {
    flags,
    isGiven,
  }: { readonly flags: RestoreFlags; readonly isGiven: (flag: keyof RestoreFlags) => boolean },
): Promise<void> {
  const bumpRevision = parseSafeInteger(flags.bumpRevision);
  if (bumpRevision.kind === "error" || bumpRevision.value < 0) {
    const why = `invalid argument "${flags.bumpRevision}" for "--bump-revision" flag`;
    throw new KvError(KV_EXIT.failure, `${why}: expected a whole number of at least 0`);
  }
  const bump = bumpRevision.value;
  const dataDir = flags.dataDir ?? `${flags.name}.etcd`;
  const isCluster = await holdsCluster(dataDir);
  const isBumpLeftOut = isCluster && !isGiven("bumpRevision");
  if (!isBumpLeftOut && bump > 0 !== (flags.markCompacted ?? false)) {
    refuseArguments("--mark-compacted required if --revision-bump > 0");
  }
  const wanted = parseRestorePoint(flags);
  if (!isCluster) {
    const config = await configOf([
      `--name=${flags.name}`,
      `--data-dir=${dataDir}`,
      `--initial-cluster=${flags.initialCluster}`,
      `--initial-advertise-peer-urls=${flags.initialAdvertisePeerUrls}`,
      `--initial-cluster-token=${flags.initialClusterToken}`,
    ]);
    await checkEmpty(dataDir);
    return await withBackupContents(path, { flags, wanted, io: session.io }, async (contents) => {
      await mkdir(dirname(dataDir), { recursive: true });
      const restored = await restoreMemberData(session, contents, { config, bump });
      const what = restoreSummary(restored, bump);
      session.io.err(`restored ${what} for member ${config.name} into ${dataDir}\n`);
      session.io.err(revisionBumpText(restored, bump));
    });
  }
  for (const [flag, name] of MEMBER_FLAGS) {
    if (!isGiven(flag)) continue;
    const why = `${name} is only for a single member, but ${dataDir} contains a whole cluster: omit the flag`;
    refuseArguments(why);
  }
  // Raises the revision by the current time in milliseconds. The result is higher than any revision
  // that clients have seen, even if the same backup was restored before.
  const clusterBump = isBumpLeftOut ? session.clock.wallMs() : bump;
  await restoreCluster(session, dataDir, async (fillMembers) =>
    withBackupContents(path, { flags, wanted, io: session.io }, (contents) =>
      fillMembers(contents, clusterBump),
    ),
  );
}

/** Restores all members of a cluster. `read` opens the backup only once for all members. */
async function restoreCluster(
  session: Session,
  dataDir: string,
  read: (fillMembers: (contents: StoreContents, bump: number) => Promise<void>) => Promise<void>,
): Promise<void> {
  const { networkOfStore, replaceMemberData } = await import("@sagong/orchestrator/parts");
  try {
    const nowMs = session.clock.wallMs();
    const { moved, volumes } = await replaceMemberData(
      dataDir,
      nowMs,
      async (members, ownVolumes) => {
        let network: ReturnType<typeof networkOfStore>;
        await read(async (backup, bump) => {
          const contents = ownVolumes.of(backup);
          network = networkOfStore(keysOf(backup));
          let raised = "";
          for (const args of members) {
            const config = await configOf(args);
            const restored = await restoreMemberData(session, contents, { config, bump });
            session.io.err(
              `restored ${restoreSummary(restored, bump)} for member ${config.name}\n`,
            );
            raised = revisionBumpText(restored, bump); // The text is the same for each member.
          }
          session.io.err(raised);
        });
        return network;
      },
    );
    for (const { from, to } of moved) session.io.err(`moved the old ${from} to ${to}\n`);
    if (moved.length > 0)
      session.io.err("Delete these old folders when the restored cluster works.\n");
    for (const sentence of volumes) session.io.err(`${sentence}\n`);
  } catch (error) {
    if (error instanceof KvError) throw error;
    throw new KvError(KV_EXIT.failure, errorText(error));
  }
}

function* keysOf(contents: StoreContents): Generator<string> {
  for (const { version } of contents.versions()) yield version.key;
}

async function restoreMemberData(
  session: Session,
  contents: StoreContents,
  { config, bump }: { readonly config: StoreConfig; readonly bump: number },
): Promise<RestoreResult> {
  const { restoreMember } = await import("@sagong/kv/backup");
  return restoreMember(contents, { config, clock: session.clock, bumpRevision: bump });
}

async function configOf(args: readonly string[]): Promise<StoreConfig> {
  const { loadStoreConfig } = await import("@sagong/kv/backup");
  const loaded = loadStoreConfig(args, {});
  if (loaded.kind === "config") return loaded.config;
  refuseArguments(loaded.kind === "error" ? loaded.error : `${loaded.kind} is no setting`);
}

/** Whether the folder holds a cluster. The check for an empty folder avoids loading the cluster's modules. */
async function holdsCluster(dataDir: string): Promise<boolean> {
  if ((await namesIn(dataDir)).length === 0) return false;
  const { recordedMembers } = await import("@sagong/orchestrator/parts");
  try {
    return recordedMembers(dataDir) !== undefined;
  } catch (error) {
    throw new KvError(KV_EXIT.failure, errorText(error));
  }
}

async function checkEmpty(dataDir: string): Promise<void> {
  if ((await namesIn(dataDir)).length === 0) return;
  throw new KvError(KV_EXIT.failure, `data-dir "${dataDir}" not empty or could not be read`);
}

/** File names in the folder. An unreadable folder counts as not empty. */
async function namesIn(dataDir: string): Promise<readonly string[]> {
  return await readdir(dataDir).catch((error: unknown) => {
    if (hasCode(error, "ENOENT")) return [];
    return [errorText(error)];
  });
}
