/**
 * Additional input for the checkers, besides the history. All of it is optional, but without it
 * less can be checked.
 */
import type { KvPair } from "../history/history.js";
import type { LeaseBounds } from "./lease-bounds.js";
import type { StoreEvent } from "./model/versioned-store.js";

export interface CheckContext {
  /**
   * The events of each revision, as seen by an observer inside the store. Default: they are derived
   * from answers and from watches over all keys.
   */
  readonly events?: ReadonlyMap<number, readonly StoreEvent[]>;
  /**
   * Whether revisions may exist whose events nobody saw. Keys that they may have changed are then
   * not checked. Otherwise each such revision is a violation.
   */
  readonly toleratesGaps?: boolean;
  /** Whether the store compacts on its own. "Compacted" errors then need no request to compact. */
  readonly compactsItself?: boolean;
  /** Default: lease lifetimes are not checked, and neither are locks. */
  readonly leaseBounds?: LeaseBounds;
  /** Members whose disks have lost or changed synced data. Their answers may go back in time. */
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
