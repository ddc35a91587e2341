/** Names of a pod (the kubelet's GeneratePodHostNameAndDomain). */
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { NodeContext } from "./node-context.ts";

/** Maximum length of a host name in Linux and of a label in DNS. */
const MAX_LENGTH = 63;

/**
 * Returns the pod's host name, which is also its containers' HOSTNAME. The name comes from the
 * spec, an add-on, or the pod's name. A pod on the host network gets the machine's name.
 */
export function podHostname(
  pod: Stored<Pod>,
  node: Pick<NodeContext, "hostIp" | "hostname" | "names" | "rules">,
): string {
  const { metadata, spec } = pod;
  if (spec?.hostnameOverride) return truncateHostname(spec.hostnameOverride);
  if (spec?.hostNetwork) return node.hostname;
  const given = node.rules?.namesOf(pod, node).hostname;
  if (given !== undefined) return given;
  const name = spec?.hostname || truncateHostname(metadata.name);
  const domain = spec?.setHostnameAsFQDN === true ? podDomain(pod, node.names.domain) : undefined;
  return domain === undefined ? name : `${name}.${domain}`;
}

/**
 * Returns the DNS domain of the pod's host name. Undefined without a subdomain, and with
 * `hostnameOverride`, which is the whole name.
 */
export function podDomain({ metadata, spec }: Pod, clusterDomain: string): string | undefined {
  if (!spec?.subdomain || spec.hostNetwork || spec.hostnameOverride) return undefined;
  return `${spec.subdomain}.${metadata.namespace}.svc.${clusterDomain}`;
}

function truncateHostname(name: string): string {
  return name.slice(0, MAX_LENGTH).replace(/[-.]+$/, "");
}
