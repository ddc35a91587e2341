/**
 * The network between members and clients, as controlled by faults. Named nodes have one link per
 * direction. By default, a link behaves like a good local network.
 */

/** The behaviour of one direction of a link. Shares are from 0 to 1. */
export interface LinkState {
  /** Minimum and maximum, uniformly distributed. */
  readonly delayMs: readonly [min: number, max: number];
  /** Share of raft messages that are lost. Other data is retransmitted, and therefore late. */
  readonly dropShare: number;
  /** Share of raft messages that arrive twice. Connections remove other duplicates. */
  readonly duplicateShare: number;
  /** Share of raft messages whose order may change. */
  readonly reorderShare: number;
  /** Undefined means no limit. */
  readonly bytesPerSecond: number | undefined;
}

export interface SimulatedNetwork {
  /**
   * Drops packets from `from` to `to` until the link is healed. Each argument names a member or a
   * client; "*" means all other nodes. Neither side is notified: calls wait until they time out or
   * their connection is given up.
   */
  cut(from: string, to: string): void;
  /** `heal` ends all cuts and resets all links; `restoreLink` ends a single cut. */
  heal(): void;
  restoreLink(from: string, to: string): void;
  isCut(from: string, to: string): boolean;
  /** Changes one direction of a link. Omitted values stay as they are. */
  setLink(from: string, to: string, state: Partial<LinkState>): void;
  resetLink(from: string, to: string): void;
  /** Breaks the connections between two nodes in both directions, with a reset that both sides notice. */
  breakConnections(a: string, b: string): void;
}
