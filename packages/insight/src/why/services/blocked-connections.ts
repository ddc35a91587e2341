/** Finds the network policies that refuse a connection on a request's way. Pure. */
import {
  keyOf,
  keyText,
  NAMESPACES,
  NETWORK_POLICIES,
  NODES,
  PODS,
  type Stored,
} from "@sagong/api";
import type { Pod, Service, ServicePort } from "@sagong/api/gen/core-v1";
import type { NetworkPolicy } from "@sagong/api/gen/networking-v1";
import { CONTROLLER_NAME } from "@sagong/api/kinds";
import { matchesLabels } from "@sagong/api/selectors";
import { isReady, portsOf } from "@sagong/api/types";
import {
  evaluatePolicies,
  policyRules,
  type PortMatch,
  type Protocol,
  TrafficPlan,
  usesHostNetwork,
} from "@sagong/network/network-policy/plan";
import { type Answer, formatList, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { subjectOf } from "../subjects.ts";
import { policyText } from "./policy-text.ts";
import { onePerOwner, readyPods, slicesOf } from "./service-pods.ts";

export interface Destination {
  readonly service: Service;
  readonly ports: readonly ServicePort[];
}

/** One end of a connection: a pod, or a program on a machine. */
interface Peer {
  readonly address: string;
  readonly node: string | undefined;
  readonly pod?: Stored<Pod> | undefined;
}

interface Connection {
  readonly from: Peer;
  readonly to: Peer;
  readonly protocol: Protocol;
  readonly port: number;
}

type Direction = "egress" | "ingress";

interface Refusal {
  readonly direction: Direction;
  /** The policies that apply. None of them allows the connection. */
  readonly policies: readonly Stored<NetworkPolicy>[];
  readonly connection: Connection;
}

/** Maximum number of pods of a service that are checked. */
const MAX_PODS = 8;
const DNS = { namespace: "kube-system", name: "kube-dns" };
export const SAGONG_INGRESS = { namespace: "kube-system", name: "sagong-ingress" } as const;

/** Undefined if the pod can reach the service at one of the ports, or if this is unknown. */
export function explainBlockedClient(
  facts: Facts,
  client: Stored<Pod>,
  destination: Destination,
): Answer | undefined {
  const servers = onePerOwner(readyPods(facts, destination.service));
  const refusal = findRefusalAtService(facts, [peerOf(client)], { ...destination, servers });
  if (!refusal) return undefined;
  const { direction, connection } = refusal;
  const [from, to] = [nameOf("pod", client), `service/${destination.service.metadata.name}`];
  const port = `${connection.protocol} port ${connection.port}`;
  return direction === "egress"
    ? explainRefusal(
        refusal,
        `does not let its pods out to ${to} at ${port}`,
        `an egress rule for the pods of ${to} at ${port}`,
      )
    : explainRefusal(
        refusal,
        `keeps ${from} out of ${to} at ${port}`,
        `an ingress rule for the client's labels and namespace at ${port}`,
      );
}

/** Explains a policy that keeps the proxy of an ingress or gateway away from a service. */
export function explainBlockedProxy(
  facts: Facts,
  controller: string | undefined,
  destination: Destination,
): Answer | undefined {
  const { service } = destination;
  const servers = readyPods(facts, service).filter(
    (pod) => policiesFor(facts, pod, "ingress").length > 0,
  );
  if (servers.length === 0) return undefined;
  const proxies = proxiesOf(facts, controller);
  if (proxies.length === 0) {
    const closed = explainClosedService(facts, destination);
    if (!closed)
      facts.noteUnchecked(
        `whether the network policies of ${service.metadata.namespace} let the ingress controller in: its addresses are unknown`,
      );
    return closed;
  }
  const refusal = findRefusalAtService(facts, proxies, { ...destination, servers });
  if (!refusal) return undefined;
  const { from, to, protocol, port } = refusal.connection;
  const source = from.pod
    ? `the pods of the ingress controller in namespace/${from.pod.metadata.namespace}`
    : `an ipBlock with ${formatList(proxies.map(({ address }) => `${address}/${address.includes(":") ? 128 : 32}`))}`;
  return explainRefusal(
    refusal,
    `keeps the ingress controller away from pod/${to.pod?.metadata.name} at ${protocol} port ${port}`,
    `an ${refusal.direction} rule for ${source}`,
  );
}

/** Explains policies that let nobody in at any of the ports. */
export function explainClosedService(
  facts: Facts,
  { service, ports }: Destination,
): Answer | undefined {
  const [pod] = readyPods(facts, service);
  const policies = pod ? policiesFor(facts, pod, "ingress") : [];
  if (!pod || policies.length === 0) return undefined;
  const targets = targetPortsOf({ service, ports }, pod);
  const isOpen = policies
    .flatMap((policy) => policyRules(policy).ingress ?? [])
    .some(
      (rule) =>
        !rule.ports || rule.ports.some((match) => targets.some((one) => mayMatch(match, one))),
    );
  if (isOpen || targets.length === 0) return undefined;
  const place = `port ${formatList(targets.map(({ port }) => String(port)))}`;
  return explainRefusal(
    { direction: "ingress", policies },
    `lets nobody reach the pods of service/${service.metadata.name} at ${place}`,
    `an ingress rule for ${place}: policies name the pod's port, not the service's`,
  );
}

/**
 * Explains policies that keep a pod from the cluster's DNS. Unless `usesNames`, a pod that may only
 * reach fixed addresses is assumed to need no DNS.
 */
export function explainBlockedDns(
  facts: Facts,
  pod: Stored<Pod>,
  usesNames: boolean,
): readonly Answer[] {
  const policies = policiesFor(facts, pod, "egress");
  const { dnsPolicy } = pod.spec ?? {};
  if (policies.length === 0 || dnsPolicy === "None" || dnsPolicy === "Default") return [];
  const reachesPods = policies
    .flatMap((policy) => policyRules(policy).egress ?? [])
    .some(({ peers }) => !peers || peers.some(({ kind }) => kind === "pods"));
  if (!usesNames && !reachesPods) return [];
  const refusals = endpointsOf(facts, DNS, "UDP").map(({ port, ...to }) =>
    findRefusal(facts, { from: peerOf(pod), to, protocol: "UDP", port }),
  );
  const [first] = refusals;
  if (!first || refusals.includes(undefined)) return [];
  const cause = explainRefusal(
    first,
    "blocks DNS",
    `an ${first.direction} rule for UDP and TCP port ${first.connection.port}`,
  );
  return [problemAnswer(nameOf("pod", pod), "cannot resolve names", { causes: [cause] })];
}

/** The policies that restrict one direction of a pod's connections. */
export function policiesFor(
  facts: Facts,
  pod: Pod,
  direction: Direction,
): readonly Stored<NetworkPolicy>[] {
  if ((pod.status?.podIPs ?? []).length === 0 || usesHostNetwork(pod)) return [];
  return (facts.list(NETWORK_POLICIES, pod.metadata.namespace) ?? []).filter(
    (policy) =>
      matchesLabels(policy.spec?.podSelector ?? {}, pod.metadata.labels) &&
      policyRules(policy)[direction] !== undefined,
  );
}

function explainRefusal(
  { direction, policies }: Omit<Refusal, "connection">,
  effect: string,
  rule: string,
): Answer {
  // A policy with rules is more likely to have the mistake than one that refuses everything.
  const count = (one: NetworkPolicy): number => policyRules(one)[direction]?.length ?? 0;
  const [policy, ...others] = policies.toSorted((a, b) => count(b) - count(a));
  if (!policy) throw new Error("expected a policy that refuses the connection");
  const about = nameOf("networkpolicy", policy);
  const opposite = direction === "egress" ? "ingress" : "egress";
  const says = policyText({ ...policyRules(policy), [opposite]: undefined });
  const rest = others.map((one) => nameOf("networkpolicy", one));
  const also =
    rest.length === 0
      ? ""
      : `; ${formatList(rest)} ${rest.length === 1 ? "does" : "do"} not allow it either`;
  return problemAnswer(about, `${effect}: it ${says}${also}`, {
    field: `spec.${direction}`,
    help: [`add to ${about} ${rule}`],
    subject: subjectOf(NETWORK_POLICIES, policy.metadata),
  });
}

/** Finds a pod that none of the clients can reach at any of the ports. */
function findRefusalAtService(
  facts: Facts,
  clients: readonly Peer[],
  { servers, ...destination }: Destination & { readonly servers: readonly Stored<Pod>[] },
): Refusal | undefined {
  for (const pod of servers.slice(0, MAX_PODS)) {
    const refusals = targetPortsOf(destination, pod).flatMap((target) =>
      clients.map((from) => findRefusal(facts, { from, to: peerOf(pod), ...target })),
    );
    if (refusals.length > 0 && !refusals.includes(undefined)) return refusals[0];
  }
  return undefined;
}

function findRefusal(facts: Facts, connection: Connection): Refusal | undefined {
  const { from, to, protocol, port } = connection;
  // Connections between a pod and its own node always pass.
  const isLocal = (machine: Peer, pod: Peer): boolean =>
    (!machine.pod || usesHostNetwork(machine.pod)) && (machine.node ?? pod.node) === pod.node;
  if (from.address === "" || to.address === "" || isLocal(from, to) || isLocal(to, from))
    return undefined;
  const applying = {
    egress: from.pod ? policiesFor(facts, from.pod, "egress") : [],
    ingress: to.pod ? policiesFor(facts, to.pod, "ingress") : [],
  };
  if (applying.egress.length + applying.ingress.length === 0) return undefined;
  const plan = new TrafficPlan();
  for (const pod of [from.pod, to.pod].filter((one) => one !== undefined)) {
    const { namespace: name = "" } = pod.metadata;
    const namespace = facts.find(NAMESPACES, { name });
    if (namespace === undefined) return undefined;
    const labels = { "kubernetes.io/metadata.name": name };
    plan.setNamespace(name, namespace === "absent" ? { metadata: { name, labels } } : namespace);
    plan.setPod(keyText(keyOf(pod)), pod);
  }
  for (const one of [...applying.egress, ...applying.ingress])
    plan.setPolicy(keyText(keyOf(one)), one);
  const { standings, policies } = plan.takeChange();
  const decision = evaluatePolicies(
    { source: from.address, destination: to.address, protocol, port },
    { standingOf: (address) => standings.get(address), rulesOf: (key) => policies.get(key) },
  );
  if (decision.isAllowed) return undefined;
  return { direction: decision.direction, policies: applying[decision.direction], connection };
}

type TargetPort = Pick<Connection, "port" | "protocol">;

function targetPortsOf({ service, ports }: Destination, pod: Pod): readonly TargetPort[] {
  return portsOf({ ...service, spec: { ports: [...ports] } }, pod).map(
    ({ port = 0, protocol }) => ({
      port,
      protocol: protocol as Protocol, // The API server accepts no other protocols.
    }),
  );
}

function mayMatch(match: PortMatch, { protocol, port }: TargetPort): boolean {
  if (match.protocol !== protocol) return false;
  return match.kind !== "range" || (match.first <= port && port <= match.last);
}

function peerOf(pod: Stored<Pod>): Peer {
  return { address: pod.status?.podIPs?.[0]?.ip ?? "", node: pod.spec?.nodeName, pod };
}

/** The programs that accept the requests of a controller's ingresses or gateways. */
function proxiesOf(facts: Facts, controller: string | undefined): readonly Peer[] {
  if (controller === undefined) return [];
  if (controller === CONTROLLER_NAME) return endpointsOf(facts, SAGONG_INGRESS, "TCP");
  // The name of a controller usually contains that of its program: `k8s.io/ingress-nginx`.
  const words = controller.split(/[./]/);
  const isProxy = (pod: Pod): boolean =>
    words.includes(pod.metadata.labels?.["app.kubernetes.io/name"] ?? "") && isReady(pod);
  return (facts.list(PODS) ?? []).filter(isProxy).slice(0, MAX_PODS).map(peerOf);
}

function endpointsOf(
  facts: Facts,
  service: { readonly namespace: string; readonly name: string },
  protocol: Protocol,
): readonly (Peer & { readonly port: number })[] {
  return (slicesOf(facts, service) ?? []).flatMap(({ endpoints, ports }) => {
    const port = ports?.find((one) => (one.protocol ?? "TCP") === protocol)?.port;
    if (port === undefined) return [];
    return (endpoints ?? []).map(({ addresses: [address = ""], nodeName, targetRef }) => {
      const key = { namespace: service.namespace, name: targetRef?.name ?? "" };
      const pod = targetRef?.kind === PODS.kind ? facts.get(PODS, key) : undefined;
      return { address, node: nodeName ?? nodeWithAddress(facts, address), pod, port };
    });
  });
}

function nodeWithAddress(facts: Facts, address: string): string | undefined {
  const has = ({ address: own }: { readonly address: string }): boolean => own === address;
  return facts.list(NODES)?.find(({ status }) => status?.addresses?.some(has))?.metadata.name;
}
