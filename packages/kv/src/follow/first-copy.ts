/**
 * Fills an empty data directory with a snapshot of the followed etcd. The copy is built in a folder
 * of the data directory and then renamed, so a member that is killed before that starts again.
 */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, errorText, type Logger } from "@sagong/base";
import { makeFolders, renamePath, syncFolder } from "@sagong/base/real";
import { restoreMember } from "../backup/restore-member.ts";
import type { StoreContents } from "../backup/snapshot-contents.ts";
import { EtcdError } from "../client/etcd-error.ts";
import type { StoreConfig } from "../config/store-config.ts";
import { DataDirError } from "../disk/data-dir-error.ts";
import { FollowState } from "../gen/follow.ts";
import { LeaseRecord } from "../gen/store.ts";
import type { EtcdSource } from "./etcd-source.ts";

interface FirstCopyDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal | undefined;
}

/** Copies nothing if the member has data, or gets it from the other members. */
export async function makeFirstCopy(
  config: StoreConfig,
  source: EtcdSource,
  { clock, logger, signal }: FirstCopyDependencies,
): Promise<void> {
  const { dataDir, initialCluster, initialClusterState } = config;
  const [member, copy] = [join(dataDir, "member"), join(dataDir, "first-copy")];
  await source.removeLeftovers();
  if (existsSync(member) || initialClusterState === "existing") return;
  if (initialCluster.length > 1) {
    throw new DataDirError(
      `Cannot follow an etcd: --initial-cluster has ${initialCluster.length} members, expected 1; ` +
        `start one member, and add the others with \`sagong kv member add\``,
    );
  }
  const from = source.urls.join(",");
  logger.info("copying a snapshot of the followed etcd", { from });
  try {
    const follow = FollowState.create({ clusterId: (await source.header(signal)).clusterId });
    await rm(copy, { recursive: true, force: true });
    await makeFolders(dataDir);
    const options = { config: { ...config, dataDir: copy }, clock, bumpRevision: 0, follow };
    const { revision, versions } = await source.withSnapshot(signal, (contents) =>
      restoreMember(withFullTtls(contents), options),
    );
    await renamePath(join(copy, "member"), member);
    await syncFolder(dataDir);
    await rm(copy, { recursive: true });
    logger.info("copied a snapshot of the followed etcd", { revision, versions });
  } catch (error) {
    signal?.throwIfAborted();
    const needsLogin = error instanceof EtcdError && error.reason === "userEmpty";
    const why = needsLogin
      ? "it requires a login, expected --follow-user and --follow-password-file"
      : errorText(error);
    throw new Error(`Cannot copy the etcd at ${from}: ${why}`, { cause: error });
  }
}

/** Drops the remaining times of leases. Clients go on renewing them at the source. */
function withFullTtls(contents: StoreContents): StoreContents {
  return {
    compactRevision: contents.compactRevision,
    versions: () => contents.versions(),
    leases: () => contents.leases().map(({ id, ttl }) => LeaseRecord.create({ id, ttl })),
    users: () => contents.users(),
    roles: () => contents.roles(),
    authState: () => contents.authState(),
  };
}
