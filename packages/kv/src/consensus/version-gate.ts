/**
 * Delays requests that older members do not know. During a rolling upgrade, some members still have
 * an older release. Such a member stops for good when it finds an unknown request in the log.
 * Therefore these requests wait until there is no older member. etcd does the same with requests
 * that need a newer cluster version.
 */
import { type Clock, delay } from "@sagong/base";
import type { RaftNode } from "@sagong/raft";
import { StoreError } from "../errors/store-error.ts";

/**
 * Interval for polling until every member's version is known. Needed only in the first seconds
 * after a start.
 */
const LOOK_MS = 50;

/** Rejects with etcd's "not capable" if there is an older member. */
export async function checkMemberVersions({
  raft,
  clock,
}: {
  readonly raft: Pick<RaftNode, "hasOlderPeers">;
  readonly clock: Clock;
}): Promise<void> {
  for (;;) {
    const hasOlder = raft.hasOlderPeers();
    if (hasOlder === false) return;
    if (hasOlder) throw new StoreError("notCapable");
    await delay(clock, LOOK_MS);
  }
}
