/**
 * Combines the kernel proxy with a process that serves node ports on localhost. The kernel does not
 * forward packets from a loopback address to a pod. IPv6 does not support such forwarding. IPv4
 * needs `route_localnet`, which would let neighbouring machines connect to services on this
 * machine's loopback addresses.
 */
import { isLoopback } from "@sagong/api/meta";
import type { RuleChange, ServiceProxy } from "../service-proxy.ts";
import type { ServiceRule } from "../service-rule.ts";
import type { ListenAddress } from "../userspace/listen-places.ts";

/**
 * Whether the userspace proxy must listen on this address and port, because the kernel cannot serve
 * them.
 */
export function needsLocalhostListener({ kind, address }: ListenAddress): boolean {
  return kind === "node" && isLoopback(address);
}

export class LocalhostPortsProxy implements ServiceProxy {
  readonly name: string;
  readonly #kernel: ServiceProxy;
  readonly #process: ServiceProxy;

  /** `process` must listen only where `needsLocalhostListener` is true. */
  constructor(kernel: ServiceProxy, process: ServiceProxy) {
    this.name = kernel.name;
    this.#kernel = kernel;
    this.#process = process;
  }

  async apply(change: RuleChange): Promise<ReadonlyMap<string, string>> {
    const faults = await Promise.all([
      this.#process.apply(nodePortChangeOf(change)),
      this.#kernel.apply(change),
    ]);
    return new Map(faults.flatMap((found) => [...found]));
  }

  async restore(): Promise<void> {
    await this.#kernel.restore?.();
  }

  async close(): Promise<void> {
    await Promise.all([this.#process.close(), this.#kernel.close()]);
  }
}

/**
 * Returns the part of a change that concerns node ports. Most services have no node port, so the
 * userspace proxy ignores those services.
 */
function nodePortChangeOf({ set, removed, node }: RuleChange): RuleChange {
  const [own, others]: [Map<string, ServiceRule>, string[]] = [new Map(), []];
  for (const [key, rule] of set) {
    // The userspace proxy does not support SCTP.
    if (rule.nodePort !== undefined && rule.protocol !== "SCTP") own.set(key, rule);
    else others.push(key);
  }
  return { set: own, removed: [...removed, ...others], node };
}
