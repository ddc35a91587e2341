/**
 * The simulated network. It has nodes (members' machines and clients), one link per direction
 * between any two nodes, and connections over these links. Raft messages use connections too,
 * through the real transport. A link can be configured to lose, duplicate or reorder messages in
 * raft streams. A real connection never does that, but raft must tolerate it (Raft §5.1: it does
 * not depend on order or delivery).
 */
import type { Clock } from "@sagong/base";
import { decodeMessages, describeMessage, PeerService } from "@sagong/raft/wire";
import type { AnyMethod, Channel } from "@sagong/rpc";
import type { ProcessGate } from "../world/process-gate.ts";
import type { SimulatedWorld } from "../world/simulated-world.ts";
import { Connection } from "./connection.ts";
import { GOOD_LINK, Link } from "./link.ts";
import { Host, type NetworkNode, type Port } from "./network-node.ts";
import { type MessageInterceptor, SimulatedChannel } from "./simulated-channel.ts";
import type { LinkState, SimulatedNetwork } from "./simulated-network.ts";
import { type NetworkConditions, Uplink } from "./uplink.ts";

const ALL = "*";

export class Network implements SimulatedNetwork, MessageInterceptor {
  readonly #world: SimulatedWorld;
  readonly #conditions: NetworkConditions | undefined;
  readonly #nodes = new Map<string, NetworkNode>();
  readonly #links = new Map<string, Link>();
  /** The requested cuts, as `from to`. */
  readonly #cuts = new Set<string>();

  /** Without `conditions`, the members are as close to each other as their clients. */
  constructor(world: SimulatedWorld, conditions?: NetworkConditions) {
    this.#world = world;
    this.#conditions = conditions;
  }

  // ── For faults ───────────────────────────────────────────────────────────────────────────────

  cut(from: string, to: string): void {
    this.#cuts.add(pairOf(from, to));
    this.#updateBlockedLinks();
  }

  restoreLink(from: string, to: string): void {
    this.#cuts.delete(pairOf(from, to));
    this.#updateBlockedLinks();
  }

  heal(): void {
    this.#cuts.clear();
    for (const link of this.#links.values()) link.state = GOOD_LINK;
    this.#updateBlockedLinks();
  }

  isCut(from: string, to: string): boolean {
    if (this.#cuts.size === 0) return false;
    return [pairOf(from, to), pairOf(from, ALL), pairOf(ALL, to), pairOf(ALL, ALL)].some((pair) =>
      this.#cuts.has(pair),
    );
  }

  /** Whether the link is slow or lossy. */
  isSlowOrLossy(from: string, to: string): boolean {
    return this.#links.get(pairOf(from, to))?.isPoor ?? false;
  }

  setLink(from: string, to: string, state: Partial<LinkState>): void {
    const link = this.#link(from, to);
    link.state = { ...link.state, ...state };
  }

  resetLink(from: string, to: string): void {
    this.#link(from, to).state = GOOD_LINK;
  }

  breakConnections(a: string, b: string): void {
    for (const { client, server, connection } of this.#open()) {
      const isBetween = (client === a && server === b) || (client === b && server === a);
      if (isBetween) connection.break("the connection was reset");
    }
  }

  // ── For members ──────────────────────────────────────────────────────────────────────────────

  /** Called when a machine has power and a process. The process may connect now, and listen later. */
  enter(name: string, gate: ProcessGate): Host {
    const node = this.#node(name);
    node.isOff = false;
    node.host = new Host(gate);
    this.#updateBlockedLinks();
    return node.host;
  }

  /** Called when the process has died. If the machine has no power, the other sides are not told. */
  detachProcess(name: string, { hasPower }: { readonly hasPower: boolean }): void {
    const node = this.#node(name);
    const { host } = node;
    node.host = undefined;
    node.isOff = !hasPower;
    if (host) {
      host.onProcessEnded();
      for (const connection of host.connections) connection.onServerDied({ isTold: hasPower });
      for (const connection of node.outgoing) connection.onClientDied({ isTold: hasPower });
    }
    this.#updateBlockedLinks();
  }

  /**
   * Creates a channel. `clock` is the client's clock. The channel connects on first use, and
   * reconnects after a break.
   */
  channel(ends: {
    readonly client: string;
    readonly server: string;
    readonly port: Port;
    readonly clock: Clock;
  }): Channel {
    const client = this.#node(ends.client);
    const server = this.#node(ends.server);
    const { port, clock } = ends;
    const connect = (): Connection => {
      const there = this.#link(client.name, server.name);
      const back = this.#link(server.name, client.name);
      const connection = new Connection(this.#world, { client, server, port }, { there, back });
      client.outgoing.add(connection);
      return connection;
    };
    return new SimulatedChannel({ port, clock, connect, carrier: this });
  }

  // ── Inspection of the messages ───────────────────────────────────────────────────────────────

  isLoose(method: AnyMethod): boolean {
    return method === PeerService.methods.exchange;
  }

  /**
   * Whether a duplicate is harmless. Duplicates of raft's own messages are harmless. A duplicate of
   * a follower's forwarded proposal is not, because the log would contain the proposal twice. Only
   * connections prevent that; raft does not.
   */
  isRepeatable(bytes: Uint8Array): boolean {
    return decodeMessages(bytes).every(({ kind }) => kind !== "propose");
  }

  onServerMessage(bytes: Uint8Array): void {
    this.#world.digest.bytes(bytes);
  }

  onClientMessage(
    method: AnyMethod,
    { client, server }: Connection,
    bytes: Uint8Array,
  ): ((isLost: boolean) => void) | undefined {
    this.#world.digest.bytes(bytes);
    const { trace } = this.#world;
    if (!trace.isKeeping || method !== PeerService.methods.exchange) return undefined;
    const texts = decodeMessages(bytes).map((message) => describeMessage(message));
    if (texts.length === 0) return undefined; // The greeting of the stream.
    const pair = trace.nextPairId();
    // The trace event contains the names of the nodes anyway.
    const text = texts.map((line) => line.slice(line.indexOf(" ") + 1)).join("; ");
    const event = { kind: "message", who: client.name, to: server.name, text, pair } as const;
    trace.addWithoutDigest({ ...event, phase: "begin" });
    return (isLost) => trace.addWithoutDigest({ ...event, phase: isLost ? "lost" : "end" });
  }

  #node(name: string): NetworkNode {
    const known = this.#nodes.get(name);
    if (known) return known;
    const uplink = this.#conditions && new Uplink(this.#world, name, this.#conditions);
    const node = { name, host: undefined, isOff: false, outgoing: new Set<Connection>(), uplink };
    this.#nodes.set(name, node);
    return node;
  }

  #link(from: string, to: string): Link {
    const pair = pairOf(from, to);
    const known = this.#links.get(pair);
    if (known) return known;
    const link = new Link(this.#world, from, to);
    this.#links.set(pair, link);
    this.#updateBlockedLink(link);
    return link;
  }

  /** Must be called after every change that may block or unblock links. */
  #updateBlockedLinks(): void {
    for (const link of this.#links.values()) this.#updateBlockedLink(link);
    for (const { connection } of this.#open()) {
      if (connection.there.isBlocked || connection.back.isBlocked) connection.startSilenceTimer();
    }
  }

  #updateBlockedLink(link: Link): void {
    const isBlocked = this.isCut(link.from, link.to) || this.#node(link.to).isOff;
    if (isBlocked) link.block();
    else link.unblock();
  }

  *#open(): Generator<{ client: string; server: string; connection: Connection }> {
    for (const { name, outgoing } of this.#nodes.values()) {
      // A copy, because the caller may close some of the connections.
      for (const connection of Array.from(outgoing)) {
        yield { client: name, server: connection.server.name, connection };
      }
    }
  }
}

function pairOf(from: string, to: string): string {
  return `${from} ${to}`;
}
