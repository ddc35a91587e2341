/**
 * The transport between processes, based on @sagong/rpc: a `PeerLink` per peer for outgoing
 * messages, and a `service` for incoming ones, which the owner adds to its peer listener.
 */
import { type Clock, EMPTY_BYTES, untilAborted, errorText, type Logger } from "@sagong/base";
import {
  type Channel,
  type ChannelOptions,
  createChannel,
  implement,
  type ChannelTimeouts,
  RpcError,
  type ServerCall,
  type ServiceImplementation,
  StatusCode,
  type Transport as RpcTransportKind,
} from "@sagong/rpc";
import type { Message } from "../core/message.ts";
import type { NodeId } from "../core/types.ts";
import {
  type ExchangeAck,
  type MessageBatch,
  type PeerMessage,
  PeerService,
  type SnapshotChunk,
  type SnapshotHeader,
  type SnapshotResult,
} from "../gen/raft.ts";
import { ENTRY_FORMAT } from "../storage/entry-format.ts";
import {
  checkTermOrIndex,
  snapshotFromMessage,
  snapshotToMessage,
} from "../storage/record-codec.ts";
import { IncomingSnapshots } from "./incoming-snapshots.ts";
import { messageFromWire } from "./message-codec.ts";
import { sendSnapshot, type SnapshotCall } from "./outgoing-snapshot.ts";
import { PeerLink } from "./peer-link.ts";
import type {
  OutgoingSnapshot,
  PeerAddress,
  PeerCheck,
  Transport,
  TransportReceiver,
} from "./transport.ts";

/**
 * Timeouts for connections to peers. A stream to a peer carries little data back, so only silence
 * reveals a half-open connection (after the peer's machine was replaced, or a firewall dropped its
 * state). Until the timeout, the peer does not hear this member. The limit is five seconds in
 * total, as in etcd (rafthttp's ConnReadTimeout).
 */
const PEER_PATIENCE: ChannelTimeouts = { connectMs: 3_000, silenceMs: 2_000, answerMs: 3_000 };

/**
 * Time in milliseconds during which messages to and from a removed member are still delivered. A
 * removed leader needs this time to transfer leadership, which takes seconds on a busy machine.
 * Other members still send it proposals meanwhile.
 */
const PARTING_MS = 5_000;
/**
 * Maximum number of peers. Once this limit is reached, unknown members are not added. etcd
 * recommends at most seven members.
 */
const PEERS_MAX = 32;

interface AddressedLink {
  readonly url: string;
  readonly link: PeerLink;
}

export interface RpcTransportOptions {
  readonly clusterId: bigint;
  readonly nodeId: NodeId;
  /** This member's URL, sent to peers that may not know it yet. Empty if all peers know the URL. */
  readonly url?: string;
  readonly peers: readonly PeerAddress[];
  /** The kind of transport for the streams to peers. Default: the default of @sagong/rpc. */
  readonly transport?: RpcTransportKind | undefined;
  /** TLS options for https URLs. */
  readonly tls?: ChannelOptions["tls"];
  /** Default: the cluster id is enough. */
  readonly check?: PeerCheck | undefined;
}

export interface PeerTraffic {
  readonly peer: NodeId;
  /** Bytes of messages that were sent. */
  readonly bytes: number;
  /** Number of messages that were dropped because there was no stream. */
  readonly failures: number;
  /** Number of streams that have ended. */
  readonly disconnects: number;
  readonly isConnected: boolean;
}

export interface RpcTransportDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Opens a channel to a peer's URL, on a new connection. The transport closes it. Default: a socket. */
  readonly connect?: (url: string) => Channel;
  /** Returns the URL at which a peer's URL is reached. Default: the same. */
  readonly routePeer?: ((url: string) => string) | undefined;
}

export class RpcTransport implements Transport {
  readonly service: ServiceImplementation;
  readonly #options: RpcTransportOptions;
  readonly #dependencies: RpcTransportDependencies;
  readonly #links = new Map<NodeId, AddressedLink>();
  /** Links to members that were removed or have a new address. Messages to them are still being sent. */
  readonly #draining = new Map<NodeId, PeerLink>();
  #receiver: TransportReceiver | undefined;
  #onRoundTrip: ((peer: NodeId, seconds: number) => void) | undefined;
  readonly #incoming: IncomingSnapshots;
  /**
   * Number of snapshots sent by this process. This number and the term together identify a
   * transfer, because a term has only one leader.
   */
  #transfers = 0;
  #isClosed = false;
  #dropped = 0;

  constructor(options: RpcTransportOptions, dependencies: RpcTransportDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#incoming = new IncomingSnapshots(dependencies.clock);
    this.service = implement(PeerService, {
      exchange: (batches, call) => this.#receive(batches, call),
      installSnapshot: (chunks, call) => this.#install(chunks, call),
    });
  }

  start(receiver: TransportReceiver): void {
    this.#receiver = receiver;
    for (const peer of this.#options.peers) this.#connect(peer, receiver);
  }

  /**
   * Calls the listener periodically with the round-trip time to a peer. Call this before `start`,
   * because only peers that are connected afterwards are reported.
   */
  onRoundTrip(listener: (peer: NodeId, seconds: number) => void): void {
    this.#onRoundTrip = listener;
  }

  /** The traffic to each peer. */
  get sent(): readonly PeerTraffic[] {
    return [...this.#links].map(([peer, { link }]) => ({
      peer,
      bytes: link.sentBytes,
      failures: link.failures,
      disconnects: link.disconnects,
      isConnected: link.isConnected,
    }));
  }

  setPeers(peers: readonly PeerAddress[]): void {
    const receiver = this.#receiver;
    if (!receiver || this.#isClosed) return;
    for (const [nodeId, { url, link }] of this.#links) {
      if (peers.some((peer) => peer.nodeId === nodeId && peer.url === url)) continue;
      this.#links.delete(nodeId);
      this.#drainLink(nodeId, link);
    }
    for (const peer of peers) if (!this.#links.has(peer.nodeId)) this.#connect(peer, receiver);
  }

  #connect({ nodeId, url }: PeerAddress, receiver: TransportReceiver): void {
    const { clusterId, transport, tls, check, nodeId: id, url: ownUrl = "" } = this.#options;
    const own = { transport, patience: PEER_PATIENCE, ...(tls ? { tls } : {}) };
    const { connect = (endpoint) => createChannel({ endpoint, ...own }) } = this.#dependencies;
    const link = new PeerLink(
      {
        clusterId,
        self: { nodeId: id, url: ownUrl },
        peer: nodeId,
        check,
        connect: () => connect(this.#dependencies.routePeer?.(url) ?? url),
      },
      {
        ...this.#dependencies,
        onUnreachable: () => receiver.unreachable(nodeId),
        onReachable: () => receiver.reachable(nodeId),
        onRemoved: () => receiver.removed(),
        onRoundTrip: (seconds) => this.#onRoundTrip?.(nodeId, seconds),
      },
    );
    this.#links.set(nodeId, { url, link });
  }

  #drainLink(nodeId: NodeId, link: PeerLink): void {
    void this.#draining.get(nodeId)?.close(); // `close` never rejects.
    this.#draining.set(nodeId, link);
    this.#dependencies.clock.schedule(PARTING_MS, () => {
      if (this.#draining.get(nodeId) !== link) return;
      this.#draining.delete(nodeId);
      void link.close();
    });
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) {
      const link = this.#links.get(message.to)?.link ?? this.#draining.get(message.to);
      link?.send(message);
    }
    for (const { link } of this.#links.values()) link.flush();
    for (const link of this.#draining.values()) link.flush();
  }

  reconnect(): void {
    for (const { link } of this.#links.values()) link.reconnect();
  }

  isReachable(peer: NodeId): boolean {
    return this.#links.get(peer)?.link.isConnected ?? false;
  }

  bindsProposals(peer: NodeId): boolean {
    return this.#links.get(peer)?.link.bindsProposals ?? false;
  }

  reachableSinceMs(peer: NodeId): number | undefined {
    return this.#links.get(peer)?.link.connectedSinceMs;
  }

  roundTripMs(peer: NodeId): number {
    return this.#links.get(peer)?.link.roundTripMs ?? 0;
  }

  async sendSnapshot(snapshot: OutgoingSnapshot, signal: AbortSignal): Promise<void> {
    const { from, to, term, metadata, chunks } = snapshot;
    const { clusterId } = this.#options;
    const transfer = ++this.#transfers;
    const common = { clusterId, from, to, term, transfer, resumed: false };
    const header = { ...common, snapshot: snapshotToMessage(metadata) };
    const open = (until: AbortSignal): SnapshotCall =>
      this.#linkTo(to).bulkChannel.duplex(PeerService.methods.installSnapshot, { signal: until });
    const { clock, logger } = this.#dependencies;
    const onBreak = (error: unknown): void => {
      logger.warn("sending an image was interrupted: it continues when the peer can be reached", {
        peer: to.toString(16),
        error: errorText(error),
      });
    };
    await sendSnapshot({ header, chunks, clock, open, onBreak }, signal);
  }

  #linkTo(peer: NodeId): PeerLink {
    const link = this.#links.get(peer)?.link;
    if (!link) throw new Error(`Cannot send a snapshot to ${peer}: it is not a peer`);
    return link;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const links = [
      ...this.#draining.values(),
      ...[...this.#links.values()].map(({ link }) => link),
    ];
    this.#draining.clear();
    await Promise.all([...links.map((link) => link.close()), this.#incoming.close()]);
  }

  async *#receive(
    batches: AsyncIterable<MessageBatch>,
    call: ServerCall,
  ): AsyncGenerator<ExchangeAck> {
    const { check } = this.#options;
    let first = true;
    for await (const { clusterId, format, from, url, description, messages } of batches) {
      if (first) {
        this.#checkCluster(clusterId);
        checkFormat(format);
        const removed = this.#receiver?.mayLeave(from) ?? false;
        const own = check ? await untilAborted(check.describe(), call.signal) : EMPTY_BYTES;
        if (check && !removed) await check.accept(description).catch(refusePeer);
        call.admit?.();
        call.signal.addEventListener("abort", () => this.#receiver?.streamEnded?.());
        if (!this.#receiver?.isRemoved(from)) this.#connectUnknownPeer({ nodeId: from, url });
        first = false;
        yield { removed, resumesImages: true, bindsProposals: true, description: own };
        if (removed) return;
      } else if (clusterId !== 0n) {
        this.#checkCluster(clusterId); // Only the first batch of a stream has to name the cluster.
      }
      for (const wire of messages) {
        if (this.#deliver(wire) || !this.#receiver?.mayLeave(wire.from)) continue;
        // The member was removed after its stream began.
        yield {
          removed: true,
          resumesImages: true,
          bindsProposals: true,
          description: EMPTY_BYTES,
        };
        return;
      }
    }
  }

  /**
   * Connects to an unknown peer. The peer may be a new member that already leads, although this
   * member has not yet applied the change that added the peer.
   */
  #connectUnknownPeer(peer: PeerAddress): void {
    const { nodeId, url } = peer;
    const isKnown = nodeId === this.#options.nodeId || this.#links.has(nodeId);
    if (isKnown || url === "" || !this.#receiver || this.#links.size >= PEERS_MAX) return;
    this.#connect(peer, this.#receiver);
  }

  /** Handles a message. Returns false if it is not from a peer, or not for this member. */
  #deliver(wire: PeerMessage): boolean {
    let message: Message;
    try {
      message = messageFromWire(wire);
    } catch (error) {
      const fields = { peer: wire.from.toString(16), error: errorText(error) };
      this.#dependencies.logger.warn("refused a message of a peer", fields);
      throw new RpcError(StatusCode.invalidArgument, errorText(error), { cause: error });
    }
    const { from, to } = message;
    // A removed leader is still heard, because it needs the answers to hand over its leadership.
    const isHeard = this.#links.has(from) || this.#draining.has(from);
    if (to !== this.#options.nodeId || !isHeard) {
      this.#drop(message);
      return false;
    }
    this.#receiver?.receive(message);
    return true;
  }

  /**
   * Drops a message that comes from an unknown member or is meant for another member. Votes in such
   * messages must not count.
   */
  #drop({ from, to, kind }: Message): void {
    this.#dropped++;
    // Log the 1st, 2nd, 4th, 8th, … message, so that a persistent peer does not fill the log.
    if ((this.#dropped & (this.#dropped - 1)) !== 0) return;
    this.#dependencies.logger.warn(
      "dropped a message from or to a member that is not in this group",
      {
        from: from.toString(16),
        to: to.toString(16),
        kind,
        dropped: this.#dropped,
      },
    );
  }

  async *#install(
    chunks: AsyncIterable<SnapshotChunk>,
    call: ServerCall,
  ): AsyncGenerator<SnapshotResult> {
    const iterator = chunks[Symbol.asyncIterator]();
    const first = await iterator.next();
    const header = first.done ? undefined : first.value.header;
    if (!header?.snapshot) {
      throw new RpcError(StatusCode.invalidArgument, "the first chunk carries no snapshot header");
    }
    this.#checkCluster(header.clusterId);
    const envelope = envelopeOf(header);
    if (envelope.to !== this.#options.nodeId || !this.#links.has(envelope.from)) {
      throw new RpcError(
        StatusCode.permissionDenied,
        `an image of member ${envelope.from.toString(16)} for ${envelope.to.toString(16)}: expected one of a peer, for ${this.#options.nodeId.toString(16)}`,
      );
    }
    call.admit?.();
    const metadata = snapshotFromMessage(header.snapshot);
    const receiver = this.#receiver;
    const rest = withoutHeaders({ [Symbol.asyncIterator]: () => iterator });
    yield* this.#incoming.receive(header, rest, (snapshot) =>
      receiver
        ? receiver.receiveSnapshot({ ...envelope, metadata, chunks: snapshot })
        : Promise.reject(new Error("this member has not started")),
    );
  }

  #checkCluster(clusterId: bigint): void {
    if (clusterId === this.#options.clusterId) return;
    throw new RpcError(
      StatusCode.failedPrecondition,
      `cluster ID mismatch: the peer is of ${clusterId.toString(16)}, this member of ${this.#options.clusterId.toString(16)}`,
    );
  }
}

/**
 * Rejects a header in the middle of a snapshot. Otherwise a second snapshot would be taken for the
 * end of the first.
 */
async function* withoutHeaders(
  chunks: AsyncIterable<SnapshotChunk>,
): AsyncGenerator<SnapshotChunk> {
  for await (const chunk of chunks) {
    if (chunk.header) {
      const why = "a snapshot header is in the middle of an image, expected it in the first chunk";
      throw new RpcError(StatusCode.invalidArgument, why);
    }
    yield chunk;
  }
}

function refusePeer(error: unknown): never {
  throw new RpcError(StatusCode.failedPrecondition, errorText(error), { cause: error });
}

function checkFormat(format: number): void {
  if (format === ENTRY_FORMAT) return;
  throw new RpcError(
    StatusCode.failedPrecondition,
    `the peer's log entries have format ${format}, this member's have ${ENTRY_FORMAT}: the peer runs another version`,
  );
}

function envelopeOf(header: SnapshotHeader): { from: NodeId; to: NodeId; term: number } {
  return { from: header.from, to: header.to, term: checkTermOrIndex(header.term, "term") };
}
