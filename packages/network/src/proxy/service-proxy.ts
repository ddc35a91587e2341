/**
 * Interface for proxies that forward connections from services to endpoints, either in the kernel
 * or in this process.
 */
import type { ServiceRule } from "./service-rule.ts";

export interface RuleChange {
  /** New and changed rules by `ruleKey`. */
  readonly set: ReadonlyMap<string, ServiceRule>;
  readonly removed: readonly string[];
  readonly node: NodeNetwork;
}

/** The proxy's node, as it is in the API. */
export interface NodeNetwork {
  readonly addresses: readonly string[];
  /** Address ranges of the node's pods. Connections from there count as local. */
  readonly podRanges: readonly string[];
}

export interface ServiceProxy {
  /** Name of the implementation for the log: `nftables` or `userspace`. */
  readonly name: string;
  /** Minimum time between changes, if the cost of a change grows with the number of all rules. */
  readonly restMs?: number;
  /**
   * Applies a whole change at once. Resolves when new connections use it; datagrams of known
   * clients may follow a moment later.
   * - Connections to remaining endpoints are never interrupted.
   * - The first change contains all rules. Everything else that a previous proxy has left is removed.
   * - Rules that cannot be applied, for example because a port is in use, are returned by their key with a
   *   message for the service's events. All other rules work.
   * - After a rejection the change is not lost. The next call, whose change may be empty, applies both.
   */
  apply(change: RuleChange): Promise<ReadonlyMap<string, string>>;
  /** Restores what other programs have removed, and cleans up. Called periodically. */
  restore?(): Promise<void>;
  close(): Promise<void>;
}
