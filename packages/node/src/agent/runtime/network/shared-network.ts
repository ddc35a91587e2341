/**
 * Shares one network between several runtimes. Ensures that no runtime removes another runtime's
 * pod networks, and that no address is used twice.
 */
import type { Duplex } from "node:stream";
import type { PodNetwork, SandboxNetworkRequest } from "./pod-network.ts";

/** Returns `count` views of `network`, one per runtime. */
export function shareNetwork(network: PodNetwork, count: number): readonly PodNetwork[] {
  const known: ReadonlySet<string>[] = [];
  let closing: Promise<void> = Promise.resolve();
  const endOthers = async (ids: ReadonlySet<string>): Promise<void> => {
    known.push(ids);
    // A network is only known to be unused once every runtime has reported its pods.
    if (known.length === count) await network.endOthers(new Set(known.flatMap((one) => [...one])));
  };
  const close = (left: readonly SandboxNetworkRequest[]): Promise<void> => {
    // The runtimes close one after the other. The last one removes the shared parts.
    closing = closing.then(() => network.close(left));
    return closing;
  };
  return Array.from({ length: count }, () => ({
    isForRunning: network.isForRunning,
    get obstacle(): string | undefined {
      return network.obstacle;
    },
    open: () => network.open(),
    useRanges: (settings) => network.useRanges(settings),
    attach: (pod) => network.attach(pod),
    resume: (pod, ips) => network.resume(pod, ips),
    endOthers,
    detach: (pod, ips) => network.detach(pod, ips),
    wrapCommand: (pod, command) => network.wrapCommand(pod, command),
    namespace: (pod) => network.namespace(pod),
    ...(network.connect
      ? { connect: (pod, ips, port) => network.connect?.(pod, ips, port) as Promise<Duplex> }
      : {}),
    close,
  }));
}
