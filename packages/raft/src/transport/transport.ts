/**
 * The transport between members. `send` never blocks and may drop messages, because raft repeats
 * the important ones. Entries and snapshots never delay other messages, which may overtake them.
 */
import type { Message } from "../core/message.ts";
import type { NodeId, SnapshotMetadata, Term } from "../core/types.ts";

export interface Transport {
  /** Called by the node before any message arrives. */
  start(receiver: TransportReceiver): void;
  send(messages: readonly Message[]): void;
  /** Retries unreachable peers now instead of after their pause, because they are known to be running. */
  reconnect?(): void;
  /** Sets the current peers. Messages that were already sent to a former peer still go out. */
  setPeers(peers: readonly PeerAddress[]): void;
  /** False while messages to that peer would be dropped. */
  isReachable(peer: NodeId): boolean;
  /** Whether the peer appends proposals only in the term in which they were sent. Default: false. */
  bindsProposals?(peer: NodeId): boolean;
  /** Monotonic time since which the peer has been reachable, or undefined if it is unreachable. */
  reachableSinceMs(peer: NodeId): number | undefined;
  /** The shortest recent round trip to the peer, or 0 if none was measured. Default: 0. */
  roundTripMs?(peer: NodeId): number;
  /** Resolves when the peer has installed the snapshot; rejects if it has not, for any reason. */
  sendSnapshot(snapshot: OutgoingSnapshot, signal: AbortSignal): Promise<void>;
  close(): Promise<void>;
}

export interface PeerAddress {
  readonly nodeId: NodeId;
  readonly url: string;
}

export interface TransportReceiver {
  receive(message: Message): void;
  /** Resolves when the snapshot is installed; rejects if it is refused. */
  receiveSnapshot(snapshot: IncomingSnapshot): Promise<void>;
  /** Called when messages to that peer are being lost. */
  unreachable(peer: NodeId): void;
  /** Called when a stream of messages from a peer has ended. */
  streamEnded?(): void;
  /** Called when messages to that peer go through again. */
  reachable(peer: NodeId): void;
  /** Whether that member was removed from the group. Its messages are then ignored. */
  isRemoved(id: NodeId): boolean;
  /**
   * Whether the group no longer needs a removed member's vote. If so, the member is notified and
   * stops for good.
   */
  mayLeave(id: NodeId): boolean;
  /** Called when a peer reports that this member was removed and may leave. */
  removed(): void;
}

interface SnapshotEnvelope {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly term: Term;
  readonly metadata: SnapshotMetadata;
}

export interface OutgoingSnapshot extends SnapshotEnvelope {
  readonly chunks: AsyncIterable<Uint8Array>;
}

export type IncomingSnapshot = OutgoingSnapshot;

/** Lets the owner refuse a peer that has the right cluster id. Both ends of each stream are checked. */
export interface PeerCheck {
  /** Resolves to what a peer's `accept` gets. Streams wait for it. Version 0.3.0 sends no bytes. */
  describe(): Promise<Uint8Array>;
  /** Rejects with the reason if the peer is refused. No message is exchanged before it resolves. */
  accept(description: Uint8Array): Promise<void>;
}
