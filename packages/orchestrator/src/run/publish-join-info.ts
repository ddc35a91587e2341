/** Publishes the cluster's address, CA and network settings, which other machines need to join. */
import type { Clock } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { publishLiveServer } from "../joining/live-server.ts";
import { publishCaCertificate, publishCluster } from "../joining/publish-cluster.ts";
import { localKubeconfig } from "../layout/component-commands.ts";
import type { ClusterLayout } from "../layout/layout.ts";
import { joinServerOf } from "../layout/machine-layout.ts";
import { connectAsAdmin } from "../layout/write-kubeconfigs.ts";

const DNS_DOMAIN = "cluster.local";

export async function publishJoinInfo(
  layout: ClusterLayout,
  { client, ca }: { readonly client: ObjectClient; readonly ca: string },
): Promise<void> {
  const { podIps, serviceIps, podDns, loadBalancerIps, certSans } = layout;
  // The first machine has already published this. Its address works for all machines while it runs.
  if (layout.machine !== undefined && layout.hasRun) {
    await publishCaCertificate(ca, client);
    return publishLiveServer(client);
  }
  const clusterDns = podDns === undefined ? [] : [podDns];
  const network = { podIps, serviceIps, clusterDns, dnsDomain: DNS_DOMAIN, loadBalancerIps };
  await publishCluster({ server: joinServerOf(layout), ca }, { ...network, certSans }, client);
}

/** Publishes a renewed CA through this machine's API server. */
export async function publishCa(
  layout: ClusterLayout,
  { clock, ca }: { readonly clock: Clock; readonly ca: string },
): Promise<void> {
  await using admin = connectAsAdmin(localKubeconfig(layout), clock);
  await publishCaCertificate(ca, admin.client);
}
