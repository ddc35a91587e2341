/**
 * Finds a working address at which other machines can join. Without a load balancer, the cluster
 * publishes the address of one machine. That machine may since have been turned off, removed, or
 * given another address.
 */
import { isIP } from "node:net";
import { CONFIG_MAPS, ENDPOINT_SLICES, ifFound } from "@sagong/api";
import type { ObjectClient } from "@sagong/client";
import { API_SERVERS, serversOf } from "@sagong/network/balancer";
import { CLUSTER_INFO, type ClusterInfo, readClusterInfo } from "./cluster-info.ts";
import { KUBEADM_CONFIG, KUBELET_CONFIG, readSettings } from "./cluster-settings.ts";
import { publishCluster } from "./publish-cluster.ts";

/**
 * Returns the published server. If the published server is a machine missing from `live`, returns a
 * server from `live` instead.
 */
export function chooseLiveServer(
  {
    server,
    loadBalancer,
  }: Pick<ClusterInfo, "server"> & { readonly loadBalancer?: string | undefined },
  live: readonly string[],
): string {
  const isMachine = isIP(hostOf(server)) !== 0;
  if (!isMachine || loadBalancer !== undefined || live.includes(server)) return server;
  return live[0] ?? server;
}

/**
 * Publishes another server if the published one is gone. `removed` is the address of a machine that
 * is leaving.
 */
export async function publishLiveServer(
  client: ObjectClient,
  { removed }: { readonly removed?: string | undefined } = {},
): Promise<void> {
  const [map, kubeadm, kubelet] = await Promise.all(
    [CLUSTER_INFO, KUBEADM_CONFIG, KUBELET_CONFIG].map((key) =>
      ifFound(client.get(CONFIG_MAPS, key)),
    ),
  );
  const info = map && readClusterInfo(map);
  if (!info || !kubeadm || !kubelet) return;
  const settings = readSettings(kubeadm, kubelet);
  const { loadBalancer } = settings;
  const live = serversOf(await client.get(ENDPOINT_SLICES, API_SERVERS)).filter(
    (url) => hostOf(url) !== removed,
  );
  const server = chooseLiveServer({ ...info, loadBalancer }, live);
  if (server !== info.server) await publishCluster({ ...info, server }, settings, client);
}

/** The host of a URL, without the brackets of an IPv6 address. */
function hostOf(url: string): string {
  return new URL(url).hostname.replaceAll(/[[\]]/g, "");
}
