/** The firewall of a control plane machine: its ports, and the store's members as its peers. */
import { ClusterService, type EtcdClient } from "@sagong/kv/client";
import type { ClusterLayout } from "../layout/layout.ts";
import { hostOfUrl, urlOf } from "../layout/machine-layout.ts";
import { CLIENT_PORT, portsOf, STORE_METRICS_PORT } from "../layout/ports.ts";
import { type StoreAccess, withStoreAdmin } from "../layout/store-administrator.ts";
import { Firewall, type FirewallDependencies } from "./firewall.ts";

const ANSWER_MS = 2_000;

/** Undefined if the machine has no firewall. `servers` are the URLs of the known API servers. */
export async function startControlPlaneFirewall(
  layout: ClusterLayout,
  servers: readonly string[],
  dependencies: FirewallDependencies,
): Promise<Firewall | undefined> {
  if (!layout.protection?.firewall) return undefined;
  const access = { storePkiDir: layout.storePkiDir, clock: dependencies.clock };
  const endpoints = layout.members.map(({ secureClientUrl }) => secureClientUrl);
  const peerUrls = layout.initialCluster.split(",").map((pair) => pair.replace(/^[^=]*=/, ""));
  return Firewall.start(
    {
      ...layout,
      nodeName: layout.machine ?? "",
      allowed: layout.protection.firewallAllow ?? [],
      firstPeers: [...peerUrls, ...servers].map(hostOfUrl),
      tcpPorts: [
        ...portsOf(layout).map(({ port }) => port),
        ...Object.values(layout.ingressPorts),
        layout.dnsMetricsPort,
        STORE_METRICS_PORT,
      ],
      udpPorts: [layout.dnsPort],
    },
    {
      ...dependencies,
      // Each call connects again, because certificates are renewed.
      listMembers: (known, signal) =>
        withStoreAdmin(endpoints, access, (own) => listMembers(own, known, { ...access, signal })),
    },
  );
}

/**
 * Asks this machine's member. Without a leader it also asks the other members: the leader may have
 * joined while this machine was off, and is then still a stranger.
 */
async function listMembers(
  own: EtcdClient,
  known: readonly string[],
  { signal, ...access }: StoreAccess & { readonly signal: AbortSignal },
): Promise<readonly string[]> {
  const options = { timeoutMs: ANSWER_MS, signal };
  const ask = async (store: EtcdClient): Promise<readonly string[]> => {
    const { members } = await store.call(
      ClusterService.methods.memberList,
      { linearizable: false },
      options,
    );
    return members.flatMap(({ peerUrls }) => peerUrls.map(hostOfUrl));
  };
  const { leader, isLearner } = await own.status(options);
  if (leader !== 0n && !isLearner) return ask(own);
  const answers = await Promise.allSettled(
    known.map((address) => withStoreAdmin([urlOf(address, CLIENT_PORT)], access, ask)),
  );
  // watchQuorum() reports the members that do not answer.
  const found = answers.flatMap((answer) => (answer.status === "fulfilled" ? answer.value : []));
  return [...new Set([...known, ...found])];
}
