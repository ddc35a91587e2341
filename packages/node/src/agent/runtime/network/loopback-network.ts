/** Pods share the machine's own network. Each pod gets its own address on it. */
import type { PodNetwork, SandboxNetworkRequest } from "./pod-network.ts";
import { LoopbackAddresses } from "./loopback-addresses.ts";

export class LoopbackNetwork implements PodNetwork {
  readonly isForRunning: boolean = false;
  readonly obstacle: undefined = undefined;
  readonly #addresses: LoopbackAddresses;

  /** Throws `RangeError` if the range cannot be used for pods. */
  constructor(podCidr: string) {
    this.#addresses = new LoopbackAddresses(podCidr);
  }

  open(): Promise<void> {
    return this.#addresses.check();
  }

  /** Does nothing, because the node has chosen its range itself. */
  useRanges(): void {}

  async attach(): Promise<readonly string[]> {
    return [this.#addresses.allocate()];
  }

  resume(_pod: SandboxNetworkRequest, ips: readonly string[]): Promise<boolean> {
    for (const ip of ips) this.#addresses.reserve(ip);
    return Promise.resolve(true);
  }

  async endOthers(): Promise<void> {}

  async detach(_pod: SandboxNetworkRequest, ips: readonly string[]): Promise<void> {
    for (const ip of ips) this.#addresses.release(ip);
  }

  wrapCommand(_pod: SandboxNetworkRequest, command: readonly string[]): readonly string[] {
    return command;
  }

  namespace(): undefined {}

  async close(): Promise<void> {}
}
