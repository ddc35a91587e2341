/** Names of a pod (the kubelet's GeneratePodHostNameAndDomain). */
import type { Stored } from "@sagong/api";
import { annotatedHostname } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { NodeContext } from "./node-context.ts";

/** Maximum length of a host name in Linux and of a label in DNS. */
const MAX_LENGTH = 63;

/**
 * Returns the pod's host name, which is also its containers' HOSTNAME. The name comes from the
 * spec, an annotation, or the pod's name. A pod on the host network gets the machine's name.
 */
export function podHostname(
  pod: Stored<Pod>,
  { hostname: machine, names }: Pick<NodeContext, "hostname" | "names">,
): string {
  const { metadata, spec } = pod;
  if (spec?.hostnameOverride) return truncateHostname(spec.hostnameOverride);
  if (spec?.hostNetwork) return machine;
  const annotated = annotatedHostname(pod);
  if (annotated !== undefined) return annotated;
  const name = spec?.hostname || truncateHostname(metadata.name);
  const domain = spec?.setHostnameAsFQDN === true ? podDomain(pod, names.domain) : undefined;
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
