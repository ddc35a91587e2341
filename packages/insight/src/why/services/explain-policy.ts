/**
 * Explains a network policy: which pods it applies to, what it allows, and who can reach these pods
 * with all policies together. Pure.
 */
import {
  keyOf,
  keyText,
  NAMESPACES,
  NETWORK_POLICIES,
  NODES,
  PODS,
  type Stored,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { NetworkPolicy } from "@sagong/api/gen/networking-v1";
import { matchesLabels, selectorText } from "@sagong/api/selectors";
import { hasEnded } from "@sagong/api/types";
import { formatCount } from "@sagong/base";
import {
  evaluatePolicies,
  type PolicyLookup,
  policyRules,
  type PortRange,
  type Protocol,
  usesHostNetwork,
  TrafficPlan,
} from "@sagong/network/network-policy/plan";
import { type Answer, formatList, nameOf, problemAnswer, healthyAnswer } from "../answer.ts";
import { explainFinalizers } from "../explain-deletion.ts";
import type { Facts } from "../facts.ts";
import { policyText, portText } from "./policy-text.ts";

/** Maximum number of ports and groups of pods in an answer. More would hide the important ones. */
const SHOWN = 5;

export function explainPolicy(facts: Facts, policy: Stored<NetworkPolicy>): Answer {
  const about = nameOf("networkpolicy", policy);
  const stuck = explainFinalizers(facts, { about, object: policy });
  if (stuck) return stuck;
  const field = "spec.podSelector";
  const pods = (facts.list(PODS, policy.metadata.namespace) ?? []).filter((pod) =>
    selects(policy, pod),
  );
  const says = policyText(policyRules(policy));
  if (pods.length === 0) {
    const labels = selectorText(policy.spec?.podSelector ?? {});
    const none = `no pod of its namespace ${labels === "" ? "runs" : `has ${labels}`}`;
    return problemAnswer(about, `applies to no pod: ${none}; it ${says}`, { field });
  }
  const [held, free] = [true, false].map((isHeld) =>
    pods.filter((pod) => usesNodeNetwork(facts, pod) !== isHeld),
  ) as [Stored<Pod>[], Stored<Pod>[]]; // One list for each value.
  if (held.length === 0) {
    const text = `applies to no pod: no pod that it selects has its own network (${namesOf(free)})`;
    return problemAnswer(about, text, {
      field,
      help: ["use nodes that give each pod its own network: --network=pods"],
    });
  }
  const others = free.length === 0 ? "" : ` (not ${namesOf(free)}: no own network)`;
  return {
    ...healthyAnswer(about, `applies to ${namesOf(held)}${others}; it ${says}`),
    causes: explainAllowedPeers(facts, { policy, held }),
  };
}

/** The policies that apply to a pod, each with the connections that it allows. */
export function policiesOf(facts: Facts, pod: Pod): readonly Answer[] {
  if ((pod.status?.podIPs ?? []).length === 0 || hasEnded(pod) || usesHostNetwork(pod)) return [];
  return (facts.list(NETWORK_POLICIES, pod.metadata.namespace) ?? [])
    .filter((policy) => selects(policy, pod))
    .map((policy) =>
      healthyAnswer(
        nameOf("networkpolicy", policy),
        `applies to it, and ${policyText(policyRules(policy))}`,
      ),
    );
}

function selects({ spec }: NetworkPolicy, pod: Pod): boolean {
  return !hasEnded(pod) && matchesLabels(spec?.podSelector ?? {}, pod.metadata.labels);
}

/**
 * Whether the pod will use its node's network. If the pod has no address yet, the address ranges of
 * its candidate nodes decide.
 */
function usesNodeNetwork(facts: Facts, pod: Pod): boolean {
  if (usesHostNetwork(pod)) return true;
  if (addressOf(pod) !== "") return false;
  const { nodeName } = pod.spec ?? {};
  const nodes = (facts.list(NODES) ?? []).filter(
    ({ metadata }) => !nodeName || metadata.name === nodeName,
  );
  return nodes.length > 0 && nodes.every(({ spec }) => spec?.podCIDR?.startsWith("127."));
}

function namesOf(pods: readonly Stored<Pod>[]): string {
  return formatList(pods.map((pod) => nameOf("pod", pod)));
}

/**
 * Peers that can reach the pods. Pods that all policies treat alike are grouped, and the first one
 * represents its group.
 */
function explainAllowedPeers(
  facts: Facts,
  { policy, held }: { readonly policy: NetworkPolicy; readonly held: readonly Stored<Pod>[] },
): readonly Answer[] {
  const { ingress } = policyRules(policy);
  const all = facts.list(PODS)?.filter((pod) => !usesNodeNetwork(facts, pod));
  if (!all || !facts.list(NAMESPACES) || !facts.list(NETWORK_POLICIES)) return [];
  const known = buildPolicyLookup(facts, all);
  const named = (ingress ?? []).flatMap(({ ports = [] }) =>
    ports.filter((port) => port.kind === "range"),
  );
  const groups = Map.groupBy(held, (pod) => {
    const { pod: _pod, ...standing } = known.standingOf(addressOf(pod)) ?? {};
    return JSON.stringify([standing, portsOf(pod)]);
  });
  return [...groups.values()].slice(0, SHOWN).flatMap(([pod, ...alike]) => {
    const ports = pod ? distinct([...portsOf(pod), ...named]).slice(0, SHOWN) : [];
    if (!pod || ports.length === 0 || addressOf(pod) === "") return [];
    const senders = all.filter(
      (one) => keyText(keyOf(one)) !== keyText(keyOf(pod)) && !hasEnded(one),
    );
    const reached = ports.map((port) => {
      const reaching = senders.filter((from) => canReach(known, { from, to: pod, port }));
      return `at ${portText(port)} by ${allowedPeersText(reaching, { senders, pod })}`;
    });
    const answer = healthyAnswer(nameOf("pod", pod), `is reached ${reached.join("; ")}`);
    return alike.length === 0
      ? answer
      : { ...answer, alike: alike.map((one) => nameOf("pod", one)) };
  });
}

function allowedPeersText(
  reaching: readonly Stored<Pod>[],
  { senders, pod }: { readonly senders: readonly Pod[]; readonly pod: Pod },
): string {
  const others = formatCount(senders.length, "other pod");
  if (reaching.length === 0) return `none of ${others}`;
  if (reaching.length === senders.length) return `all of ${others}`;
  const names = reaching.map((one) => {
    const { namespace } = one.metadata;
    return `${nameOf("pod", one)}${namespace === pod.metadata.namespace ? "" : ` of namespace/${namespace}`}`;
  });
  return `${formatList(names)} (${reaching.length} of ${others})`;
}

function buildPolicyLookup(facts: Facts, pods: readonly Pod[]): PolicyLookup {
  const plan = new TrafficPlan();
  for (const one of facts.list(NAMESPACES) ?? []) plan.setNamespace(one.metadata.name, one);
  for (const one of facts.list(NETWORK_POLICIES) ?? []) plan.setPolicy(keyText(keyOf(one)), one);
  for (const one of pods) plan.setPod(keyText(keyOf(one)), one);
  const { standings, policies } = plan.takeChange();
  return {
    standingOf: (address) => standings.get(address),
    rulesOf: (policy) => policies.get(policy),
  };
}

function canReach(
  known: PolicyLookup,
  { from, to, port }: { readonly from: Pod; readonly to: Pod; readonly port: PortRange },
): boolean {
  const destination = addressOf(to);
  const isSix = destination.includes(":");
  const source = from.status?.podIPs?.find(({ ip }) => ip.includes(":") === isSix)?.ip;
  if (source === undefined) return false;
  const { protocol, first } = port;
  return evaluatePolicies({ source, destination, protocol, port: first }, known).isAllowed;
}

function addressOf({ status }: Pod): string {
  return status?.podIPs?.[0]?.ip ?? "";
}

function portsOf({ spec }: Pod): readonly PortRange[] {
  return (spec?.containers ?? []).flatMap(({ ports = [] }) =>
    ports.map(({ containerPort: number, protocol = "TCP" }) => ({
      kind: "range",
      protocol: protocol as Protocol, // The API server accepts no other protocols.
      first: number,
      last: number,
    })),
  );
}

function distinct(ports: readonly PortRange[]): readonly PortRange[] {
  return [...new Map(ports.map((port) => [portText(port), port])).values()];
}
