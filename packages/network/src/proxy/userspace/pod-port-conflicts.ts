/**
 * Avoids port conflicts with pods that are processes in this machine's network. A server cannot
 * listen on all addresses while the proxy holds the same port on any address. If a service uses the
 * same port as its pods, the proxy therefore waits until the pods listen. A pod that listens on all
 * addresses also answers at the service's address, so the proxy does not listen there.
 */
import { IS_LINUX } from "@sagong/base/real";
import { readConnections, readSockets } from "../sockets/read-sockets.ts";
import { findAcceptingSockets, type ListeningSocket } from "../sockets/socket-table.ts";
import type { ServiceRule } from "../service-rule.ts";
import type { ListenAddress } from "./listen-places.ts";

const EVERYWHERE: readonly string[] = ["0.0.0.0", "::"];

/**
 * Use of a port by the pods of a service. `none`: they do not need it at the service's address.
 * `starting`: they will listen, perhaps on all addresses. `everywhere`: they listen on all addresses.
 */
export type PodClaim = "none" | "starting" | "everywhere";

/** The machine's sockets and pods at one moment. Sockets are read on demand. */
export class SocketSnapshot {
  readonly #tables = new Map<ListenAddress["protocol"], Promise<readonly ListeningSocket[]>>();
  #connections: Promise<ReadonlySet<string>> | undefined;
  /** Loopback addresses of the pods that serve a port, by protocol and port. */
  readonly #pods = new Map<string, Set<string>>();

  constructor(rules: Iterable<ServiceRule>) {
    for (const rule of rules) {
      for (const { address, port } of podEndpointsOf(rule)) {
        const key = `${rule.protocol} ${port}`;
        this.#pods.getOrInsertComputed(key, () => new Set()).add(address);
      }
    }
  }

  /** Determines how a service's pods use a port, even if they use the port for other services. */
  async findPodClaim(
    { protocol, port }: Pick<ListenAddress, "protocol" | "port">,
    rule: ServiceRule,
  ): Promise<PodClaim> {
    const there = this.#pods.get(`${protocol} ${port}`);
    const rivals = podEndpointsOf(rule).filter(({ address }) => there?.has(address));
    if (rivals.length === 0 || !IS_LINUX) return "none";
    const sockets = await this.#sockets(protocol);
    const listening = rivals.flatMap(({ address }) =>
      findAcceptingSockets(sockets, { address, port }),
    );
    if (listening.length === 0) return "starting";
    return listening.some(({ address }) => EVERYWHERE.includes(address)) ? "everywhere" : "none";
  }

  /** Whether a client is or was recently connected to this place directly, bypassing the proxy. */
  async hasDirectConnection({
    address,
    port,
  }: Pick<ListenAddress, "address" | "port">): Promise<boolean> {
    this.#connections ??= readConnections();
    return (await this.#connections).has(`${address} ${port}`);
  }

  #sockets(protocol: ListenAddress["protocol"]): Promise<readonly ListeningSocket[]> {
    return this.#tables.getOrInsertComputed(protocol, () => readSockets(protocol));
  }
}

function podEndpointsOf({ endpoints, external }: ServiceRule): ServiceRule["endpoints"] {
  return [...endpoints, ...external.near].filter(({ address }) => address.startsWith("127."));
}
