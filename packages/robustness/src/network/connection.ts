/**
 * A connection between two nodes, with the behaviour of TCP and HTTP/2. Messages arrive in order or
 * not at all. Messages that a cut delays arrive after it. A reset ends the connection for each side
 * that receives it. A side that receives nothing (because of a cut, or a machine without power)
 * considers the connection open until it sends something and gets a reset, or until it has received
 * nothing for `SILENCE_MS`.
 *
 * N1 messages enter a node only through the gate of its process.
 * N2 a side that has closed receives nothing more from the other one.
 */
import { NO_CONNECTION, RpcError, StatusCode } from "@sagong/rpc";
import type { World } from "../world/world.ts";
import type { Link } from "./link.ts";
import type { Host, NetworkNode, Port } from "./network-node.ts";
import type { Flow } from "./uplink.ts";

/** The keepalive of our channel: it sends a PING after 10 s of silence, and gives up 5 s later. */
const SILENCE_MS = 15_000;
/** The words of our channel. They tell a client that nothing was sent. */
const REFUSED = `${NO_CONNECTION}. Last error: connect ECONNREFUSED`;

/** An object that ends with its connection. */
export interface ConnectionResource {
  breakWith(error: RpcError): void;
}

/** Callbacks for a message on a link that may lose or duplicate messages. */
export interface LossyMessageCallbacks {
  readonly lost: () => void;
  /**
   * Whether a duplicate of the message is harmless. Only called when the link duplicates the
   * message.
   */
  readonly isRepeatable: () => boolean;
}

export class Connection {
  readonly port: Port;
  readonly client: NetworkNode;
  readonly server: NetworkNode;
  readonly there: Link;
  readonly back: Link;
  /** The calls on each side. */
  readonly clientCalls: Set<ConnectionResource> = new Set();
  readonly serverCalls: Set<ConnectionResource> = new Set();
  readonly #world: World;
  /** The client's process; undefined for clients that do not simulate a process. */
  readonly #clientHost: Host | undefined;
  /** The queues of both directions. Only connections between distant members have them. */
  readonly #flowThere: Flow | undefined;
  readonly #flowBack: Flow | undefined;
  #host: Host | undefined;
  #isClosedAtClient = false;
  #isClosedAtServer = false;
  #isWatched = false;
  #lastThereMs = 0;
  #lastBackMs = 0;

  constructor(
    world: World,
    ends: { readonly client: NetworkNode; readonly server: NetworkNode; readonly port: Port },
    links: { readonly there: Link; readonly back: Link },
  ) {
    this.#world = world;
    this.client = ends.client;
    this.server = ends.server;
    this.port = ends.port;
    this.there = links.there;
    this.back = links.back;
    this.#clientHost = ends.client.host;
    if (ends.port !== "peer") return;
    this.#flowThere = ends.client.uplink?.openFlow();
    this.#flowBack = ends.server.uplink?.openFlow();
  }

  get isUsable(): boolean {
    return !this.#isClosedAtClient;
  }

  /**
   * Sends a message in order. `deliver` runs in the server's process, and receives that process as
   * its argument.
   */
  sendToServer(bytes: number, deliver: (host: Host) => void): void {
    if (this.#isClosedAtClient) return;
    this.#transmit(this.there, bytes, () => this.#arriveAtServer(deliver));
  }

  /** Sends a message in order. `deliver` runs in the client's process. */
  sendToClient(bytes: number, deliver: () => void): void {
    if (this.#isClosedAtServer) return;
    this.#transmit(this.back, bytes, () => {
      if (!this.#isClosedAtClient) this.#runOnClient(deliver);
    });
  }

  /** Whether the link currently loses, duplicates or reorders messages. A link that is cut only delays them. */
  get isLossyToServer(): boolean {
    return !this.there.isBlocked && this.there.isLossy;
  }

  /** Sends a message that the link may lose, duplicate or reorder, if `isLossyToServer` is true. */
  sendLossyToServer(
    bytes: number,
    deliver: (host: Host) => void,
    loose: LossyMessageCallbacks,
  ): void {
    const { there } = this;
    const fate = there.deliveryDelays(bytes);
    if (fate.length === 0) return loose.lost();
    const copies = fate.length > 1 && !loose.isRepeatable() ? fate.slice(0, 1) : fate;
    for (const { delayMs, isOrdered } of copies) {
      const arrive = (): void => this.#arriveAtServer(deliver);
      if (isOrdered) this.#sendInOrder(there, { bytes, delayMs }, arrive);
      else this.#world.after(delayMs, arrive);
    }
  }

  /** Closes the connection from the client's side. The server is told, if the link allows it. */
  closeAtClient(reason: string): void {
    if (this.#isClosedAtClient) return;
    this.sendToServer(0, () => this.#breakAtServer(reason));
    this.#breakAtClient(reason);
  }

  /** Closes the connection from the server's side, in order: earlier messages still arrive. */
  closeAtServer(reason: string): void {
    if (this.#isClosedAtServer) return;
    this.sendToClient(0, () => this.#breakAtClient(reason));
    this.#breakAtServer(reason);
  }

  /** Called when the client's process has died. Its kernel tells the server, unless the machine has no power. */
  onClientDied({ isTold }: { readonly isTold: boolean }): void {
    if (isTold) this.sendToServer(0, () => this.#breakAtServer("the client is gone"));
    this.#isClosedAtClient = true;
    this.client.outgoing.delete(this);
    this.clientCalls.clear();
  }

  /** Called when the server has died. Without a reset the client only notices the silence. */
  onServerDied({ isTold }: { readonly isTold: boolean }): void {
    if (isTold) this.sendToClient(0, () => this.#breakAtClient("the connection was reset"));
    else this.#world.after(SILENCE_MS, () => this.#closeOnTimeout());
    this.#isClosedAtServer = true;
    this.serverCalls.clear();
  }

  /** Breaks the connection. Both sides notice it at once. */
  break(reason: string): void {
    this.#runOnClient(() => this.#breakAtClient(reason));
    const host = this.#host;
    if (host) host.gate.enter(() => this.#breakAtServer(reason));
    else this.#isClosedAtServer = true;
  }

  /**
   * Called when a link of the connection is blocked. If it is still blocked after `SILENCE_MS`, the
   * client gives up.
   */
  startSilenceTimer(): void {
    if (this.#isWatched || this.#isClosedAtClient) return;
    this.#isWatched = true;
    this.#world.after(SILENCE_MS, () => {
      this.#isWatched = false;
      if (this.there.isBlocked || this.back.isBlocked) this.#closeOnTimeout();
    });
  }

  #closeOnTimeout(): void {
    this.#runOnClient(() => this.closeAtClient("nothing has come for long"));
  }

  #transmit(link: Link, bytes: number, arrive: () => void): void {
    if (link.isBlocked) {
      link.hold(() => this.#transmit(link, bytes, arrive));
      this.startSilenceTimer();
      return;
    }
    this.#sendInOrder(link, { bytes, delayMs: link.delayMs(bytes) }, arrive);
  }

  #sendInOrder(
    link: Link,
    { bytes, delayMs }: { readonly bytes: number; readonly delayMs: number },
    arrive: () => void,
  ): void {
    const flow = link === this.there ? this.#flowThere : this.#flowBack;
    if (flow) flow(bytes, (travelMs) => this.#scheduleInOrder(link, delayMs + travelMs, arrive));
    else this.#scheduleInOrder(link, delayMs, arrive);
  }

  #scheduleInOrder(link: Link, delayMs: number, arrive: () => void): void {
    const { nowMs } = this.#world;
    const isThere = link === this.there;
    const atMs = Math.max(nowMs + delayMs, isThere ? this.#lastThereMs : this.#lastBackMs);
    if (isThere) this.#lastThereMs = atMs;
    else this.#lastBackMs = atMs;
    this.#world.after(atMs - nowMs, arrive);
  }

  #arriveAtServer(deliver: (host: Host) => void): void {
    const { server } = this;
    if (server.isOff) return this.#transmit(this.there, 0, () => this.#arriveAtServer(deliver));
    const host = (this.#host ??= this.#accept());
    if (!host || host.isGone || this.#isClosedAtServer) return this.#refuse();
    // This inlines `enter` to avoid a closure. There are very many messages, and hardly any of them
    // waits.
    if (host.gate.tryEnter()) this.#deliverAtServer(host, deliver);
    else host.gate.runWhenOpen(() => this.#deliverAtServer(host, deliver));
  }

  #deliverAtServer(host: Host, deliver: (host: Host) => void): void {
    if (!this.#isClosedAtServer) deliver(host);
  }

  #accept(): Host | undefined {
    const { host } = this.server;
    if (!host?.listensOn(this.port) || this.#isClosedAtServer) return undefined;
    host.connections.add(this);
    return host;
  }

  /**
   * Answers with a reset, as the kernel does when there is no listener or the listening process is
   * gone.
   */
  #refuse(): void {
    const reason = this.#host ? "the connection was reset" : REFUSED;
    // A listener that starts later must not accept the rest of a refused connection.
    this.#isClosedAtServer = true;
    this.#transmit(this.back, 0, () => this.#runOnClient(() => this.#breakAtClient(reason)));
  }

  #runOnClient(deliver: () => void): void {
    if (this.#clientHost) this.#clientHost.gate.enter(deliver);
    else deliver();
  }

  #breakAtClient(reason: string): void {
    if (this.#isClosedAtClient) return;
    this.#isClosedAtClient = true;
    this.client.outgoing.delete(this);
    this.#fail(this.clientCalls, reason);
  }

  #breakAtServer(reason: string): void {
    if (this.#isClosedAtServer) return;
    this.#isClosedAtServer = true;
    this.#host?.connections.delete(this);
    this.#fail(this.serverCalls, reason);
  }

  #fail(calls: Set<ConnectionResource>, reason: string): void {
    if (calls.size === 0) return;
    const error = new RpcError(StatusCode.unavailable, reason);
    const open = [...calls];
    calls.clear();
    for (const call of open) call.breakWith(error);
  }
}
