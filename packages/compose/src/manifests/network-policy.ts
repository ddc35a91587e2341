/**
 * Creates the NetworkPolicy that keeps a workload within its Compose networks. Most projects have one
 * network, and get none. Pure.
 */
import type { NetworkPolicy } from "@sagong/api/gen/networking-v1";
import type { Workload } from "../workload.js";

type PolicySpec = NonNullable<NetworkPolicy["spec"]>;

/** Policies see the port of the DNS server, not of its Service. Sagong's own server has 10053. */
const DNS_PORTS = [53, 10_053].flatMap((port) => [{ port, protocol: "UDP" }, { port }]);

/** Policies select by a label of their own, because the pods of `sagong dev run` have no label `app`. */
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
 * Excludes the services of other networks, so that other pods, such as an ingress controller, still
 * connect. Published and routed ports are open to all.
 */
function ingressRules({ network, ports, routes }: Workload): PolicySpec["ingress"] {
  if (network?.reach === "nothing") return [];
  if (!network?.separatedFrom.length) return undefined;
  const others = { key: POLICY_LABEL, operator: "NotIn", values: network.separatedFrom };
  const open = ports
    .filter((port) => port.servicePort === undefined)
    .filter(({ isPublic, number }) => isPublic || routes.some(({ port }) => port === number))
    .map(({ number, protocol }) => ({ port: number, ...(protocol === "TCP" ? {} : { protocol }) }));
  return [
    { from: [{ namespaceSelector: {}, podSelector: { matchExpressions: [others] } }] },
    ...(open.length > 0 ? [{ ports: open }] : []),
  ];
}

function egressRules({ network }: Workload): PolicySpec["egress"] {
  if (network?.reach === "nothing") return [];
  if (network?.reach !== "namespace") return undefined;
  return [{ to: [{ podSelector: {} }] }, { ports: DNS_PORTS }];
}
