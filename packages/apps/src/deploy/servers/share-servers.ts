/** The cluster knows how ssh reaches its servers, so a checkout that names one learns the others. */
import { SSH_DESTINATION } from "@sagong/addons/annotations";
import { NODES } from "@sagong/api";
import type { Io } from "@sagong/base/terminal";
import { hostOf } from "./named-server.ts";
import type { ClusterNode } from "./plan-servers.ts";
import { type ReachedCluster, withAdminCalls } from "./reach-cluster.ts";
import type { ServerList } from "./server-list.ts";

/** Only writes to nodes that have no destination yet. */
export async function shareServers(
  cluster: ReachedCluster,
  list: ServerList,
  io: Io,
): Promise<void> {
  for (const { name = "", destination } of list.servers) {
    const node = cluster.nodes.find((one) => one.name === name);
    if (!node || node.destination !== undefined) continue;
    const patch = { metadata: { annotations: { [SSH_DESTINATION]: destination } } };
    await withAdminCalls(cluster, io, (calls) =>
      calls.patch(NODES, { name }, { type: "merge", patch }),
    );
  }
}

/** The list's own entries stay, because they may have this user's account or alias. Pure. */
export function withSharedServers(list: ServerList, nodes: readonly ClusterNode[]): ServerList {
  const servers = [...list.servers];
  for (const { name, destination, isControlPlane } of nodes) {
    if (!isControlPlane || destination === undefined || hostOf(destination) === undefined) continue;
    if (!servers.some((one) => one.name === name || one.destination === destination))
      servers.push({ destination, name });
  }
  return { ...list, servers };
}
