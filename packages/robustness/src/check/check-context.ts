/**
 * Additional input for the checkers, besides the history. Every field is optional, but omitting one
 * disables some checks.
 */
import type { KvPair } from "../history/history.ts";
import type { SteadyTime } from "./client/steady-times.ts";
import type { LeaseBounds } from "./lease-bounds.ts";
import type { StoreEvent } from "./model/versioned-store.ts";

export interface CheckContext {
  /**
   * The events of each revision, as seen by an observer inside the store. Default: they are derived
   * from answers and from watches over all keys.
   */
  readonly events?: ReadonlyMap<number, readonly StoreEvent[]>;
  /**
   * Whether to tolerate revisions whose events nobody saw. If true, keys that these revisions may
   * have changed are not checked. If false, each such revision is a violation.
   */
  readonly toleratesGaps?: boolean;
  /**
   * Whether the store compacts on its own. If true, a "compacted" error is valid even without a
   * compaction request.
   */
  readonly compactsItself?: boolean;
  /**
   * Whether the answer to a compaction may have a later revision than the compaction itself, as in
   * etcd. If true, compactions count as requests with an unknown outcome.
   */
  readonly hasInexactCompactions?: boolean;
  /**
   * Whether programs outside the history write, too. A revision may then have no event among the
   * history's keys, or events that no recorded request explains.
   */
  readonly isShared?: boolean;
  /** If omitted, neither lease lifetimes nor locks are checked. */
  readonly leaseBounds?: LeaseBounds;
  /** If omitted, the time limits of the shipped client are not checked. */
  readonly steady?: readonly SteadyTime[];
  /**
   * Members whose disks have lost or changed synced data. These members may return older data than
   * they did before.
   */
  readonly damagedMembers?: readonly string[];
  /** The content of the members at the end of the run. */
  readonly finalStates?: readonly FinalState[];
}

export interface FinalState {
  readonly member: string;
  readonly revision: number;
  /** All pairs, ordered by key. */
  readonly kvs: readonly KvPair[];
}
