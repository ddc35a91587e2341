/**
 * Implements `--force-new-cluster`: if the other members are lost for good, a member continues
 * alone with its data. Without a majority, nobody knows which entries were committed, so every
 * entry in this member's log counts as committed. They include all acknowledged writes that have
 * reached this member. They may also include writes whose clients never got an answer. (etcd drops
 * the end of the log. So it also drops acknowledged writes if the member had not yet learned that
 * they were committed.)
 *
 * The operation can be interrupted and started again at any point.
 */
import type { Clock, Logger } from "@sagong/base";
import { matchLogWithState } from "@sagong/raft";
import { readRecordedIdentity, recordHistory, recordSingleMember } from "../cluster/data-dir.ts";
import { idText, randomId } from "../cluster/identity.ts";
import type { StoreConfig } from "../config/store-config.ts";
import { DataDirError } from "../disk/data-dir-error.ts";
import type { MemberDisk } from "../disk/member-disk.ts";
import { History } from "../gen/store.ts";
import { openState } from "../state/open-state.ts";

interface ForceOptions {
  readonly config: Pick<StoreConfig, "initialAdvertisePeerUrls">;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Changes only the disk, which is closed afterwards. Rejects with `DataDirError` if the disk holds no member. */
export async function forceNewCluster(
  disk: MemberDisk,
  { config, clock, logger }: ForceOptions,
): Promise<void> {
  const identity = await readRecordedIdentity(disk);
  const self = identity?.members.find(({ id }) => id === identity.memberId);
  if (!identity || !self) {
    throw new DataDirError(
      `Cannot force a new cluster from the data directory ${disk.root}: it holds no member, expected ` +
        `that of a member which survived; a new cluster needs no --force-new-cluster`,
    );
  }
  const { machine, log, membership, medium, store } = await openState({
    disk,
    identity,
    clock,
    logger,
    // The flush reports errors of background writes.
    onStorageError: () => {},
    onFsync: () => {},
  });
  try {
    // First, so that the old cluster refuses this member after a crash at any later step.
    await recordHistory(disk, History.create({ originId: randomId() }));
    const { entries } = await matchLogWithState({ storage: log, stateMachine: machine });
    machine.apply(entries);
    while (machine.isPaused) machine.resume();
    store.phase.commitStep(() => membership.forceSingleMember(identity.memberId));
    const index = await machine.flush();
    await log.reset({ index, term: machine.appliedTerm, confState: membership.confState });
    // Until the membership changes, the flags define the peer URLs.
    const peerUrls = identity.isSettled ? self.peerUrls : config.initialAdvertisePeerUrls;
    await recordSingleMember(disk, { ...self, peerUrls });
    logger.warn("this member is a separate cluster now, and refuses its former peers", {
      member: idText(identity.memberId),
      others: identity.members.length - 1,
      appliedIndex: index,
    });
  } finally {
    await log.close();
    await medium.close();
  }
}
