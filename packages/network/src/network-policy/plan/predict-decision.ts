/**
 * Predicts whether policies allow a new connection, and which policies refuse it. The result is
 * only used for explanations. The actual blocking is done by nftables/enforce-policies.ts, with the
 * same results. Prediction and enforcement both ignore connections between a pod and its own node.
 */
import { type IpAddress, parseIp, rangeHolds } from "@sagong/api/meta";
import type { PodPolicies } from "./pod-policies.ts";
import {
  type Direction,
  type Peer,
  type PolicyRules,
  type PortMatch,
  type Protocol,
  type TrafficRule,
} from "./traffic-rules.ts";

export interface Connection {
  readonly source: string;
  /** The pod's own address, not a service address. */
  readonly destination: string;
  readonly protocol: Protocol;
  readonly port: number;
}

export type PolicyDecision =
  | { readonly isAllowed: true }
  | {
      readonly isAllowed: false;
      readonly direction: Direction;
      /** `namespace/name` of the pod whose policies refuse the connection. */
      readonly pod: string;
      /** The pod's policies, none of which allows the connection. */
      readonly policies: readonly string[];
    };

/** Information about addresses and policies. `TrafficPlan` implements it. */
export interface PolicyLookup {
  standingOf(address: string): PodPolicies | undefined;
  rulesOf(policy: string): PolicyRules | undefined;
}

export function evaluatePolicies(connection: Connection, known: PolicyLookup): PolicyDecision {
  const { source, destination } = connection;
  if (source === destination) return { isAllowed: true }; // A pod can always connect to itself.
  const [sender, receiver] = [known.standingOf(source), known.standingOf(destination)];
  const sides = [
    { direction: "egress", own: sender, other: receiver, address: parseIp(destination) },
    { direction: "ingress", own: receiver, other: sender, address: parseIp(source) },
  ] as const;
  for (const { direction, own, other, address } of sides) {
    const policies = own?.[direction];
    if (!own || !policies) continue;
    const isMet = policies
      .flatMap((policy) => known.rulesOf(policy)?.[direction] ?? [])
      .some((rule) => matchesRule(rule, { connection, receiver, other, address }));
    if (!isMet) return { isAllowed: false, direction, pod: own.pod, policies };
  }
  return { isAllowed: true };
}

interface ConnectionSide {
  readonly connection: Connection;
  readonly receiver: PodPolicies | undefined;
  readonly other: PodPolicies | undefined;
  /** Address of the other side. */
  readonly address: IpAddress | undefined;
}

function matchesRule({ peers, ports }: TrafficRule, side: ConnectionSide): boolean {
  return (
    (peers === undefined || peers.some((peer) => matchesPeer(peer, side))) &&
    (ports === undefined || ports.some((port) => matchesPort(port, side)))
  );
}

function matchesPeer(peer: Peer, { other, address }: ConnectionSide): boolean {
  if (peer.kind === "pods") return other?.selections.includes(peer.selection.key) ?? false;
  if (!address) return false;
  return (
    rangeHolds(peer.range, address) && !peer.except.some((range) => rangeHolds(range, address))
  );
}

function matchesPort(
  match: PortMatch,
  { connection: { protocol, port }, receiver }: ConnectionSide,
): boolean {
  if (match.protocol !== protocol) return false;
  switch (match.kind) {
    case "all":
      return true;
    case "range":
      return match.first <= port && port <= match.last;
    case "name":
      return (receiver?.namedPorts ?? []).some(
        (known) => known.name === match.name && known.protocol === protocol && known.port === port,
      );
  }
}
