/** A machine or client in the network, and the process on it that listens, if there is one. */
import type { AnyMethod, ServiceImplementation } from "@sagong/rpc";
import type { ProcessGate } from "../world/process-gate.ts";
import type { Connection } from "./connection.ts";
import type { Uplink } from "./uplink.ts";

/** Like the daemon, a member listens on two ports: for clients, and for its peers. */
export type Port = "client" | "peer";

export interface ServedMethod {
  readonly method: AnyMethod;
  /** The handler. `implement` has checked it against the method's kind. */
  readonly handler: unknown;
}

/** A process in the network. It may open connections before it listens. */
export class Host {
  readonly gate: ProcessGate;
  /** The connections that the process has accepted. */
  readonly connections: Set<Connection> = new Set();
  readonly #ports = new Map<Port, ReadonlyMap<string, ServedMethod>>();
  readonly #refusing = new Set<Port>();
  #isGone = false;

  constructor(gate: ProcessGate) {
    this.gate = gate;
  }

  get isGone(): boolean {
    return this.#isGone;
  }

  listen(port: Port, services: readonly ServiceImplementation[]): void {
    const methods = new Map<string, ServedMethod>();
    for (const { descriptor, handlers } of services) {
      for (const [name, method] of Object.entries(descriptor.methods)) {
        const handler = handlers[name];
        if (handler !== undefined) methods.set(method.path, { method, handler });
      }
    }
    this.#ports.set(port, methods);
  }

  listensOn(port: Port): boolean {
    return this.#ports.has(port) && !this.#refusing.has(port);
  }

  /** Refuses new connections and calls. Open ones continue. */
  refuse(port: Port): void {
    this.#refusing.add(port);
  }

  /** Number of open calls on the port's connections. */
  openCalls(port: Port): number {
    let count = 0;
    for (const connection of this.connections) {
      if (connection.port === port) count += connection.serverCalls.size;
    }
    return count;
  }

  /** Refuses new connections, and closes the open ones. */
  closePort(port: Port): void {
    this.#ports.delete(port);
    for (const connection of this.connections) {
      if (connection.port === port) connection.closeAtServer("the server is closing");
    }
  }

  findMethod(port: Port, path: string): ServedMethod | undefined {
    return this.listensOn(port) ? this.#ports.get(port)?.get(path) : undefined;
  }

  /** Called when the process has ended. */
  onProcessEnded(): void {
    this.#isGone = true;
    this.#ports.clear();
  }
}

export interface NetworkNode {
  readonly name: string;
  /** The running process; undefined for simulated clients, and while there is none. */
  host: Host | undefined;
  /** Whether the machine has no power. Messages to it are then not even refused. */
  isOff: boolean;
  /** The connections that the node has opened. */
  readonly outgoing: Set<Connection>;
  /** The way to the other members. Undefined in a network without conditions. */
  readonly uplink: Uplink | undefined;
}
