/**
 * A UDP socket for one address of a service port. A client (address and port) keeps its endpoint
 * while they exchange datagrams. Responses come from the address that the client used.
 */
import { createSocket, type RemoteInfo, type Socket } from "node:dgram";
import { once } from "node:events";
import { type IpFamily, ipFamilyOf } from "@sagong/api/meta";
import type { Timer } from "@sagong/base";
import { type Endpoint, endpointKey } from "../service-rule.ts";
import type { ChosenEndpoints, Frontend, FrontendDependencies } from "./front.ts";
import type { ListenAddress } from "./listen-places.ts";

/** Idle time after which a flow ends: the same as the kernel's nf_conntrack_udp_timeout_stream. */
const IDLE_MS = 120_000;
const SWEEP_MS = 10_000;
/**
 * Maximum number of flows per address. Above the limit, the least recently active flow is dropped.
 */
const MAX_FLOWS = 2_048;
/** Maximum number of stored datagrams. A client that gets no response sends them again. */
const MAX_UNANSWERED = 4;

/** Starts to listen. Rejects with the system's error if the address is not available. */
export async function openUdpFrontend(
  { address, port, family }: ListenAddress,
  dependencies: FrontendDependencies,
): Promise<Frontend> {
  const socket = createUdpSocket(family);
  try {
    socket.bind({ address, port, exclusive: true });
    await once(socket, "listening");
  } catch (error) {
    socket.close();
    throw error;
  }
  return new UdpFrontend(socket, dependencies);
}

function createUdpSocket(family: IpFamily | undefined): Socket {
  return family === "IPv6" ? createSocket({ type: "udp6", ipv6Only: true }) : createSocket("udp4");
}

class UdpFrontend implements Frontend {
  readonly #socket: Socket;
  readonly #dependencies: FrontendDependencies;
  /** Flows by the client's address and port. The most recently active client is last in the map. */
  readonly #flows = new Map<string, Flow>();
  #sweep: Timer | undefined;

  constructor(socket: Socket, dependencies: FrontendDependencies) {
    this.#socket = socket;
    this.#dependencies = dependencies;
    socket.on("message", (data, from) => this.#forwardDatagram(data, from));
    socket.on("error", () => {}); // The response could not be delivered.
  }

  dropStaleFlows(): void {
    for (const [key, flow] of this.#flows) {
      const { endpoints } = this.#dependencies.served(flow.client.address);
      if (!endpoints.some((one) => endpointKey(one) === flow.endpointKey)) this.#drop(key);
    }
  }

  async close(): Promise<void> {
    this.#sweep?.cancel();
    for (const key of this.#flows.keys()) this.#drop(key);
    const closed = once(this.#socket, "close");
    this.#socket.close();
    await closed;
  }

  #forwardDatagram(data: Buffer, from: RemoteInfo): void {
    const key = `${from.address} ${from.port}`;
    const flow = this.#flows.get(key) ?? this.#openFlow(key, from);
    if (!flow) return;
    this.#flows.delete(key);
    this.#flows.set(key, flow);
    flow.send(data, this.#dependencies.clock.monotonicMs());
  }

  #openFlow(key: string, client: RemoteInfo): Flow | undefined {
    const chosen = this.#dependencies.served(client.address);
    if (chosen.endpoints.length === 0) return undefined;
    const [longest] = this.#flows.keys();
    if (this.#flows.size >= MAX_FLOWS && longest !== undefined) this.#drop(longest);
    this.#sweep ??= this.#dependencies.clock.schedule(SWEEP_MS, () => this.#dropIdleFlows());
    return new Flow(client, chosen, {
      answer: (data) => this.#socket.send(data, client.port, client.address),
      end: () => this.#drop(key),
    });
  }

  #dropIdleFlows(): void {
    this.#sweep = undefined;
    const { clock } = this.#dependencies;
    for (const [key, { lastMs }] of this.#flows)
      if (clock.monotonicMs() - lastMs > IDLE_MS) this.#drop(key);
    if (this.#flows.size > 0) this.#sweep = clock.schedule(SWEEP_MS, () => this.#dropIdleFlows());
  }

  #drop(key: string): void {
    const flow = this.#flows.get(key);
    this.#flows.delete(key);
    flow?.close();
  }
}

interface FlowCallbacks {
  readonly answer: (data: Buffer) => void;
  /** Called if no endpoint accepts datagrams. The client's next datagram starts a new flow. */
  readonly end: () => void;
}

/**
 * The exchange between a client and an endpoint. Each flow has its own socket, so that responses
 * can be assigned to the client.
 */
class Flow {
  readonly client: RemoteInfo;
  readonly #chosen: ChosenEndpoints;
  readonly #ends: FlowCallbacks;
  #tried = 0;
  #socket: Socket | undefined;
  #isConnected = false;
  #isClosed = false;
  #lastMs = 0;
  /**
   * Datagrams that have no response yet. If this endpoint refuses them, they go to the next
   * endpoint.
   */
  #unanswered: Buffer[] = [];

  constructor(client: RemoteInfo, chosen: ChosenEndpoints, ends: FlowCallbacks) {
    this.client = client;
    this.#chosen = chosen;
    this.#ends = ends;
    this.#next();
  }

  get lastMs(): number {
    return this.#lastMs;
  }

  get endpointKey(): string {
    const endpoint = this.#endpoint;
    return endpoint ? endpointKey(endpoint) : "";
  }

  get #endpoint(): Endpoint | undefined {
    return this.#chosen.endpoints[this.#tried - 1];
  }

  send(data: Buffer, nowMs: number): void {
    this.#lastMs = nowMs;
    this.#unanswered = [...this.#unanswered.slice(1 - MAX_UNANSWERED), data];
    if (this.#isConnected) this.#socket?.send(data);
  }

  close(): void {
    this.#isClosed = true;
    this.#isConnected = false;
    this.#socket?.close();
    this.#socket = undefined;
  }

  #next(): void {
    this.#tried++;
    const endpoint = this.#endpoint;
    if (!endpoint) return this.#ends.end();
    const socket = createUdpSocket(ipFamilyOf(endpoint.address));
    this.#socket = socket;
    socket.once("connect", () => {
      if (this.#socket !== socket) return;
      this.#isConnected = true;
      this.#chosen.note(endpoint);
      for (const data of this.#unanswered) socket.send(data);
    });
    socket.on("message", (data) => {
      this.#unanswered = [];
      this.#ends.answer(data);
    });
    socket.on("error", () => this.#onRefused(socket));
    socket.connect(endpoint.port, endpoint.address);
  }

  #onRefused(socket: Socket): void {
    if (this.#isClosed || this.#socket !== socket) return;
    this.#isConnected = false;
    socket.close();
    this.#socket = undefined;
    this.#next();
  }
}
