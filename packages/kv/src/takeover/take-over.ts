/**
 * Takes over the data directory of a stopped etcd (plan-takeover.ts). Our files go to a folder
 * beside etcd's, which stay as they are. The folder gets its name when it is complete, so a takeover
 * that was killed starts again.
 *
 *     member/snap, member/wal ──▶ member/sagong.new ──all on disk──▶ member/sagong
 *
 * A fence keeps etcd away before the member can get a write (disk/etcd-fence.ts). If etcd runs without
 * it, the member has two histories. So the folder records where etcd's log ended, and every later
 * start checks that.
 */
import { existsSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, errorText, type Logger } from "@sagong/base";
import {
  loadNativeCrc32c,
  makeFolders,
  renamePath,
  replaceFileDurably,
  syncFolder,
} from "@sagong/base/real";
import { MessageDecodeError } from "@sagong/rpc/message";
import { DamagedFileError } from "../backup/bolt/damaged-file-error.ts";
import { type MemberStart, writeMemberData } from "../backup/restore-member.ts";
import { SnapshotContents, type StoreContents } from "../backup/snapshot-contents.ts";
import { SnapshotFile } from "../backup/snapshot-file.ts";
import { randomId } from "../cluster/identity.ts";
import type { StoreConfig } from "../config/store-config.ts";
import { DataDirError } from "../disk/data-dir-error.ts";
import { fencePath, isFenced } from "../disk/etcd-fence.ts";
import { nodeMemberDisk, TAKEOVER_FOLDER } from "../disk/node-member-disk.ts";
import { minTtlSeconds } from "../lease/min-ttl.ts";
import { readDatabaseFacts } from "./database-facts.ts";
import { EtcdFiles } from "./etcd-files.ts";
import { planTakeover } from "./plan-takeover.ts";
import { TakeoverRefusal } from "./takeover-refusal.ts";

type TakeoverConfig = Pick<StoreConfig, "name" | "dataDir" | "walDir" | "electionTimeoutMs">;

interface TakeoverDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal?: AbortSignal | undefined;
}

const LOG_END_FILE = "etcd-log-end";

/** Copies nothing if an earlier start has done so. Rejects with `DataDirError`. */
export async function takeOver(
  config: TakeoverConfig,
  dependencies: TakeoverDependencies,
): Promise<void> {
  const member = join(config.dataDir, "member");
  const own = join(member, TAKEOVER_FOLDER);
  const files = new EtcdFiles(member, config.walDir);
  loadNativeCrc32c(); // The store reports a failure when it loads the library again.
  try {
    if (!existsSync(own)) await copyMember(files, config, dependencies);
    const logEnd = await files.readLogEnd();
    if (logEnd === undefined || logEnd === (await readFile(join(own, LOG_END_FILE), "utf8")))
      return;
    const folders =
      config.walDir === undefined ? own : `${own} and ${join(config.walDir, TAKEOVER_FOLDER)}`;
    throw new TakeoverRefusal(
      "etcd has run on it after the takeover, so there are two copies of the data",
      `If the cluster has gone on with etcd, move ${folders} elsewhere, and start again. ` +
        `If it has gone on with Sagong, move ${files.walDir}/*.wal away instead`,
    );
  } catch (error) {
    dependencies.signal?.throwIfAborted();
    const isDamage = error instanceof DamagedFileError || error instanceof MessageDecodeError;
    const why = isDamage
      ? new TakeoverRefusal(`etcd's files cannot be read: ${error.message}`)
      : error;
    const message = `Cannot take over etcd's data directory ${config.dataDir}: ${errorText(why)}`;
    throw new DataDirError(message, { cause: error });
  }
}

async function copyMember(
  files: EtcdFiles,
  config: TakeoverConfig,
  dependencies: TakeoverDependencies,
): Promise<void> {
  const { clock, logger } = dependencies;
  const startedMs = clock.monotonicMs();
  if (isFenced(config.dataDir)) {
    throw new TakeoverRefusal(
      `Sagong has used it before, so etcd's files may lack acknowledged writes`,
      `Put member/${TAKEOVER_FOLDER} back. To go on without those writes, remove the folder ${fencePath(config.dataDir)}`,
    );
  }
  // The caller compares the log's end again, which covers the time until the second lock.
  const logEnd = (await files.withLock(() => files.readLogEnd())) ?? "";
  await using file = await SnapshotFile.open(files.database);
  logger.info("taking over etcd's data directory", { databaseBytes: file.database.sizeBytes });
  const facts = readDatabaseFacts(file.database);
  const contents = new SnapshotContents(file.database);
  const start = planTakeover(
    { facts, contents, ...(await files.readLog(facts.index)) },
    {
      name: config.name,
      minTtlSeconds: minTtlSeconds(config.electionTimeoutMs),
      copyId: randomId(),
    },
  );
  const revision = await files.withLock(() =>
    writeCopy({ contents, start, logEnd }, config, dependencies),
  );
  logger.info("took over etcd's data directory", {
    revision,
    appliedIndex: start.position.index,
    logEntries: start.entries.length,
    members: start.identity.members.length,
    tookMs: Math.round(clock.monotonicMs() - startedMs),
  });
}

/** Returns the revision of the state. The caller holds the lock. */
async function writeCopy(
  {
    contents,
    start,
    logEnd,
  }: { readonly contents: StoreContents; readonly start: MemberStart; readonly logEnd: string },
  { dataDir, walDir }: TakeoverConfig,
  { clock, signal }: TakeoverDependencies,
): Promise<number> {
  const member = join(dataDir, "member");
  const own = join(member, TAKEOVER_FOLDER);
  if (existsSync(own)) throw new Error("another process has just taken it over");
  const place = `${own}.new`;
  const logDir = walDir === undefined ? undefined : join(walDir, TAKEOVER_FOLDER);
  if (logDir !== undefined && existsSync(logDir) && !existsSync(place)) {
    const advice = "Move it to the data that it belongs to, and start again";
    throw new TakeoverRefusal(`${logDir} holds the log of an earlier takeover`, advice);
  }
  const removeCopy = async (): Promise<void> => {
    if (logDir !== undefined) await rm(logDir, { recursive: true, force: true });
    await rm(place, { recursive: true, force: true });
  };
  await removeCopy();
  await makeFolders(place);
  try {
    const options = { clock, signal, bumpRevision: 0, start };
    const { revision } = await writeMemberData(nodeMemberDisk(place, logDir), contents, options);
    await replaceFileDurably(join(place, "member", LOG_END_FILE), (file) => file.writeFile(logEnd));
    await renamePath(join(place, "member"), own);
    await syncFolder(member);
    await rm(place, { recursive: true });
    return revision;
  } catch (error) {
    if (!existsSync(own)) await removeCopy();
    throw error;
  }
}
