/**
 * Chooses a pod's DNS servers and search domains (the kubelet's GetPodDNS). They come from the
 * cluster, the machine, or the pod's spec. Pure.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { DnsConfig } from "../../runtime/model/pod-sandbox.ts";

export interface ClusterDnsSettings {
  /** DNS servers of the cluster. If empty, pods use those of the machine. */
  readonly servers: readonly string[];
  readonly domain: string;
  /** Search domains that come before those of the services. */
  readonly searches?: readonly string[] | undefined;
}

export interface PodDns {
  readonly config: DnsConfig;
  /** Messages for the pod's events about settings that exceed the resolvers' limits. */
  readonly omissions: readonly string[];
}

/** Names with fewer than five dots are first searched inside the cluster. */
const CLUSTER_OPTIONS: readonly string[] = ["ndots:5"];

/** Limits of glibc and Kubernetes. */
const MAX_SERVERS = 3;
const MAX_SEARCHES = 32;
const MAX_SEARCH_CHARACTERS = 2048;

export function podDns(
  pod: Pod,
  { cluster, machine }: { readonly cluster: ClusterDnsSettings; readonly machine: DnsConfig },
): PodDns {
  const base = baseDnsConfig(pod, cluster, machine);
  const { nameservers = [], searches = [], options = [] } = pod.spec?.dnsConfig ?? {};
  return applyDnsLimits({
    servers: [...new Set([...base.servers, ...nameservers])],
    searches: [...new Set([...base.searches, ...searches])],
    options: mergeOptions(base.options, options),
  });
}

function baseDnsConfig(
  { metadata, spec }: Pod,
  cluster: ClusterDnsSettings,
  machine: DnsConfig,
): DnsConfig {
  const policy = spec?.dnsPolicy ?? "ClusterFirst";
  if (policy === "None") return { servers: [], searches: [], options: [] };
  const asksCluster =
    policy === "ClusterFirstWithHostNet" || (policy === "ClusterFirst" && !spec?.hostNetwork);
  if (!asksCluster || cluster.servers.length === 0) return machine;
  const services = `svc.${cluster.domain}`;
  return {
    servers: cluster.servers,
    searches: [
      ...(cluster.searches ?? []),
      `${metadata.namespace}.${services}`,
      services,
      cluster.domain,
      ...machine.searches,
    ],
    options: CLUSTER_OPTIONS,
  };
}

/** Merges options. An option in the spec replaces one with the same name. */
function mergeOptions(
  base: readonly string[],
  own: readonly { readonly name?: string | undefined; readonly value?: string | undefined }[],
): readonly string[] {
  const values = new Map<string, string>();
  for (const text of base) {
    const [name = "", ...value] = text.split(":");
    values.set(name, value.join(":"));
  }
  for (const { name = "", value = "" } of own) values.set(name, value);
  return [...values].map(([name, value]) => (value === "" ? name : `${name}:${value}`));
}

function applyDnsLimits(config: DnsConfig): PodDns {
  const servers = config.servers.slice(0, MAX_SERVERS);
  let searches = config.searches.slice(0, MAX_SEARCHES);
  while (searches.join(" ").length > MAX_SEARCH_CHARACTERS) searches = searches.slice(0, -1);
  const omissions: string[] = [];
  if (servers.length < config.servers.length) {
    omissions.push(
      `Nameserver limits were exceeded, some nameservers have been omitted, the applied nameserver line is: ${servers.join(" ")}`,
    );
  }
  if (searches.length < config.searches.length) {
    omissions.push(
      `Search Line limits were exceeded, some search paths have been omitted, the applied search line is: ${searches.join(" ")}`,
    );
  }
  return { config: { ...config, servers, searches }, omissions };
}
