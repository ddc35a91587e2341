/**
 * Builds a pod's /etc/hosts (the kubelet's managedHostsFileContent) with the pod's own name and the
 * hostAliases of its spec.
 */
import type { HostAlias, Pod } from "@sagong/api/gen/core-v1";

export interface HostsFileInput {
  readonly hostname: string;
  /** `<subdomain>.<namespace>.svc.<cluster domain>`, if the spec sets a subdomain. */
  readonly domain: string | undefined;
  readonly podIps: readonly string[];
  /** Follow those of the spec. */
  readonly hostAliases?: readonly HostAlias[] | undefined;
  /** The machine's own file. Pods on the machine's network start with its content. */
  readonly machineHosts: string;
}

const LOOPBACK = `127.0.0.1\tlocalhost
::1\tlocalhost ip6-localhost ip6-loopback
fe00::\tip6-localnet
ff00::\tip6-mcastprefix
ff02::1\tip6-allnodes
ff02::2\tip6-allrouters
`;

export function hostsFile({ spec }: Pod, place: HostsFileInput): string {
  const base = spec?.hostNetwork
    ? `# Kubernetes-managed hosts file (host network).\n${place.machineHosts}`
    : `# Kubernetes-managed hosts file.\n${LOOPBACK}${podHostLines(place)}`;
  const aliases = [...(spec?.hostAliases ?? []), ...(place.hostAliases ?? [])].map(
    ({ ip, hostnames = [] }) => `${ip}\t${hostnames.join("\t")}\n`,
  );
  if (aliases.length === 0) return base;
  return `${base.endsWith("\n") ? base : `${base}\n`}\n# Entries added by HostAliases.\n${aliases.join("")}`;
}

function podHostLines({ hostname, domain, podIps }: HostsFileInput): string {
  const names = domain === undefined ? hostname : `${hostname}.${domain}\t${hostname}`;
  return podIps.map((ip) => `${ip}\t${names}\n`).join("");
}
