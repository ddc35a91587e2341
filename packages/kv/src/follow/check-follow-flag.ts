import type { Logger } from "@sagong/base";
import type { ClusterIdentity } from "../cluster/identity.ts";
import type { StoreConfig } from "../config/store-config.ts";
import { DataDirError } from "../disk/data-dir-error.ts";
import type { OpenState } from "../state/open-state.ts";

/**
 * Throws `DataDirError` if `--follow` is given for a store that is no copy of an etcd. Such a store
 * would accept writes, although its operator expects it to be read-only.
 */
export function checkFollowFlag(
  { follow, dataDir }: Pick<StoreConfig, "follow" | "dataDir">,
  member: Pick<OpenState, "applier" | "machine"> & {
    readonly identity: ClusterIdentity;
    readonly logger: Logger;
  },
): void {
  const { applier, machine, identity, logger } = member;
  const { follow: state, isFollowing } = applier.declarations;
  if (!follow) {
    if (isFollowing) logger.warn("the store is a read-only copy of an etcd: --follow is missing");
    return;
  }
  if (state) {
    if (!isFollowing) logger.info("--follow has no effect: the store was promoted");
    return;
  }
  const getsDataFromPeers = machine.appliedIndex === 0 && identity.members.length > 1;
  if (getsDataFromPeers) return;
  throw new DataDirError(
    `Cannot use --follow with the data directory ${dataDir}: it holds a store that is no copy of ` +
      `an etcd, expected an empty directory; choose another --data-dir, or remove --follow`,
  );
}
