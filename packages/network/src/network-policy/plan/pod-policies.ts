/**
 * Finds the policies that apply to a pod. If a policy applies to a direction, connections in that
 * direction are refused unless a policy allows them. Pure.
 */
import type { NamedPort, PodNetworkInfo } from "./pod-facts.ts";
import type { Direction, PolicyRules } from "./traffic-rules.ts";

export type PodMatcher = (pod: PodNetworkInfo) => boolean;

/** Everything that policies say about a pod's address. */
export interface PodPolicies extends Readonly<Record<Direction, readonly string[] | undefined>> {
  /** Key of the pod: `namespace/name`. */
  readonly pod: string;
  /** Keys of the selections in policy rules that include this pod. */
  readonly selections: readonly string[];
  readonly namedPorts: readonly NamedPort[];
  /**
   * Names of the policies that apply to the pod. At least one must allow a connection. Undefined if
   * everything is allowed, or if another node is responsible.
   */
  readonly ingress: readonly string[] | undefined;
  readonly egress: readonly string[] | undefined;
}

export function podPolicies(
  pod: PodNetworkInfo,
  {
    policies,
    peers,
  }: {
    readonly policies: readonly { readonly rules: PolicyRules; readonly applies: PodMatcher }[];
    /** Pod selections in the rules of all policies. */
    readonly peers: readonly { readonly key: string; readonly includes: PodMatcher }[];
  },
): PodPolicies {
  const applying = policies.filter(({ applies }) => applies(pod)).map(({ rules }) => rules);
  return {
    pod: pod.key,
    selections: peers.filter(({ includes }) => includes(pod)).map(({ key }) => key),
    namedPorts: pod.namedPorts,
    ingress: policyNamesOf(applying, "ingress"),
    egress: policyNamesOf(applying, "egress"),
  };
}

function policyNamesOf(
  applying: readonly PolicyRules[],
  direction: Direction,
): readonly string[] | undefined {
  const names = applying.filter((rules) => rules[direction]).map(({ policy }) => policy);
  return names.length === 0 ? undefined : names.toSorted();
}
