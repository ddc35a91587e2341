/** Adapts the clients of a run to the model of etcd's validator. */
import type { KvRequest, Traffic, TrafficProfile } from "@sagong/robustness";
import type { ChaosCluster } from "./cluster.ts";

const FIRST_WRITE_TIMEOUT_MS = 30_000;

export function adaptToEtcd(profile: TrafficProfile): TrafficProfile {
  return {
    ...profile,
    leaseClients: 0,
    lockClients: 0,
    services: [],
    unusualClients: 0,
    // The filter discards most transactions. Each deletion without an answer can double the
    // validator's work.
    weights: { ...profile.weights, txn: 30, "old-revision": 10, delete: 3 },
  };
}

/** etcd's validator needs a read of the empty store and the answer to its first write, so both are alone and patient. */
export async function makeFirstWrite(cluster: ChaosCluster, { recorder }: Traffic): Promise<void> {
  const leader = await cluster.leader();
  const asking = { client: "first", member: leader.name, channel: cluster.channel(leader) };
  const requests: readonly KvRequest[] = [
    { kind: "range", key: "first" },
    { kind: "put", key: "first", value: "first" },
  ];
  try {
    for (const request of requests) {
      const outcome = await recorder.perform(asking, request, {
        timeoutMs: FIRST_WRITE_TIMEOUT_MS,
      });
      if (outcome.kind !== "answered")
        throw new Error(`Cannot make the first ${request.kind}: ${outcome.error}`);
    }
  } finally {
    await asking.channel.close();
  }
}
