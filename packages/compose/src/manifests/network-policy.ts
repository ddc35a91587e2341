/**
 * Creates the NetworkPolicy that confines a workload to its Compose networks. Most projects have
 * one network and need no policy. Pure.
 */
import type { NetworkPolicy } from "@sagong/api/gen/networking-v1";
import type { Workload } from "../workload.ts";
import { SITE_PORT_NAME, sitePortOf } from "./site-port.ts";

type PolicySpec = NonNullable<NetworkPolicy["spec"]>;

/**
 * Policies match the DNS server's own port, not its Service's port. Sagong's DNS server listens on
 * 10053.
 */
const DNS_PORTS = [53, 10_053].flatMap((port) => [{ port, protocol: "UDP" }, { port }]);

/**
 * Policies select pods by a dedicated label, because pods started by `sagong dev run` have no `app`
 * label.
 */
const POLICY_LABEL = "sagong.dev/network-policy";

/** The labels that the workload's pods need for the policies. */
export function policyLabels(workload: Workload): Readonly<Record<string, string>> {
  return networkPolicyOf(workload).length > 0 ? { [POLICY_LABEL]: workload.name } : {};
}

export function networkPolicyOf(workload: Workload): readonly NetworkPolicy[] {
  const { name, network } = workload;
  if (!network) return [];
  const ingress = ingressRules(workload);
  const egress = egressRules(workload);
  if (!ingress && !egress) return [];
  return [
    {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name },
      spec: {
        podSelector: { matchLabels: { [POLICY_LABEL]: name } },
        policyTypes: [...(ingress ? ["Ingress"] : []), ...(egress ? ["Egress"] : [])],
        ...(ingress?.length ? { ingress } : {}),
        ...(egress?.length ? { egress } : {}),
      },
    },
  ];
}

/**
 * Blocks only the services in other networks, so that unrelated pods such as an ingress controller
 * can still connect. Published and routed ports are open to all.
 */
function ingressRules(workload: Workload): PolicySpec["ingress"] {
  const { network, ports, routes } = workload;
  if (network?.reach === "nothing") return [];
  if (!network?.separatedFrom.length) return undefined;
  const others = { key: POLICY_LABEL, operator: "NotIn", values: network.separatedFrom };
  const open = ports
    .filter((port) => port.servicePort === undefined)
    .filter(({ isPublic, number }) => isPublic || routes.some(({ port }) => port === number))
    .map(({ number, protocol }) => ({ port: number, ...(protocol === "TCP" ? {} : { protocol }) }));
  // The name covers old pods with another number.
  const site = sitePortOf(workload) === undefined ? [] : [{ port: SITE_PORT_NAME }];
  return [
    { from: [{ namespaceSelector: {}, podSelector: { matchExpressions: [others] } }] },
    ...(open.length > 0 ? [{ ports: [...open, ...site] }] : []),
  ];
}

function egressRules({ network }: Workload): PolicySpec["egress"] {
  if (network?.reach === "nothing") return [];
  if (network?.reach !== "namespace") return undefined;
  return [{ to: [{ podSelector: {} }] }, { ports: DNS_PORTS }];
}
