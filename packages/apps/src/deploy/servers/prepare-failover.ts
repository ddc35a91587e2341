/**
 * Prepares the cluster for the loss of a server. With Kubernetes' defaults, the other servers would
 * send connections and DNS queries to it for a minute.
 */
import { ifFound, NODES, SERVICES } from "@sagong/api";
import { HEARTBEAT_TIMEOUT } from "@sagong/api/extensions";
import type { Io } from "@sagong/base/terminal";
import { type ReachedCluster, withAdminCalls } from "./reach-cluster.ts";

/** Long enough for an election in the store and the repetition of a heartbeat that it has delayed. */
const TIMEOUT = "10s";
const DNS_SERVICE = { namespace: "kube-system", name: "kube-dns" };

/** Only writes after a server was added. Keeps the timeouts that an administrator has set. */
export async function prepareFailover(cluster: ReachedCluster, io: Io): Promise<void> {
  const { nodes } = cluster;
  const lacking = nodes.filter(({ hasHeartbeatTimeout }) => !hasHeartbeatTimeout);
  // The pods of a single server have nowhere to go.
  if (nodes.length < 2 || lacking.length === 0) return;
  await withAdminCalls(cluster, io, async (calls) => {
    const spec = { trafficDistribution: "PreferSameNode" };
    await ifFound(calls.patch(SERVICES, DNS_SERVICE, { type: "merge", patch: { spec } }));
    const patch = { metadata: { annotations: { [HEARTBEAT_TIMEOUT]: TIMEOUT } } };
    for (const { name } of lacking) await calls.patch(NODES, { name }, { type: "merge", patch });
  });
}
