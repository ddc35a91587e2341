/**
 * Combines policies, pods and namespaces into the rules for each pod's address. Receives the
 * objects one by one, and returns the changes since the last call. The cost of a changed pod
 * depends on the number of selectors, but not on the number of pods. A changed policy needs a pass
 * over all pods.
 *
 * I1 An address belongs to one pod: the youngest of all pods that claim it.
 * I2 All results of `takeChange`, applied in order, give the current state.
 */
import type { Namespace, Pod } from "@sagong/api/gen/core-v1";
import type { NetworkPolicy } from "@sagong/api/gen/networking-v1";
import { labelMatcher, type Labels } from "@sagong/api/selectors";
import { type PodNetworkInfo, podNetworkInfoOf } from "./pod-facts.ts";
import { type PodMatcher, type PodPolicies, podPolicies } from "./pod-policies.ts";
import { policyRules } from "./policy-rules.ts";
import type { PodSelection, PolicyRules } from "./traffic-rules.ts";

export interface TrafficPlanOptions {
  /** Node whose pods must follow the policies. Default: all nodes. */
  readonly node?: string | undefined;
}

/** Changed policies and addresses. An undefined value means that the entry was removed. */
export interface TrafficChange {
  readonly policies: ReadonlyMap<string, PolicyRules | undefined>;
  readonly standings: ReadonlyMap<string, PodPolicies | undefined>;
}

export class TrafficPlan {
  readonly #node: string | undefined;
  readonly #policies = new Map<
    string,
    { readonly rules: PolicyRules; readonly applies: PodMatcher }
  >();
  readonly #namespaces = new Map<string, Labels>();
  readonly #pods = new Map<string, PodNetworkInfo>();
  readonly #claims = new Map<string, readonly PodNetworkInfo[]>();
  /** Pod selections in the rules of all policies, without duplicates. */
  #peers: readonly { readonly key: string; readonly includes: PodMatcher }[] = [];
  readonly #changedPolicies = new Set<string>();
  readonly #changedAddresses = new Set<string>();

  constructor({ node }: TrafficPlanOptions = {}) {
    this.#node = node;
  }

  setPolicy(key: string, policy: NetworkPolicy | undefined): void {
    if (policy) {
      const rules = policyRules(policy);
      this.#policies.set(key, { rules, applies: this.#matcher(rules.subjects) });
    } else this.#policies.delete(key);
    this.#changedPolicies.add(key);
  }

  setNamespace(name: string, namespace: Namespace | undefined): void {
    if (namespace) this.#namespaces.set(name, namespace.metadata.labels ?? {});
    else this.#namespaces.delete(name);
    for (const pod of this.#pods.values()) if (pod.namespace === name) this.#markChanged(pod);
  }

  setPod(key: string, pod: Pod | undefined): void {
    const before = this.#pods.get(key);
    const now = pod && podNetworkInfoOf(pod);
    if (before) {
      this.#pods.delete(key);
      for (const address of before.addresses) this.#removeAddressClaim(address, before);
      this.#markChanged(before);
    }
    if (!now) return;
    this.#pods.set(key, now);
    for (const address of now.addresses)
      this.#claims.set(address, [...(this.#claims.get(address) ?? []), now]);
    this.#markChanged(now);
  }

  /** The changes since the last call. The first call returns everything. */
  takeChange(): TrafficChange {
    const policies = new Map(
      [...this.#changedPolicies].map((key) => [key, this.#policies.get(key)?.rules]),
    );
    if (policies.size > 0) {
      this.#peers = distinctPeers([...this.#policies.values()].map(({ rules }) => rules)).map(
        (selection) => ({ key: selection.key, includes: this.#matcher(selection) }),
      );
      for (const address of this.#claims.keys()) this.#changedAddresses.add(address);
    }
    const standings = new Map<string, PodPolicies | undefined>();
    const byPod = new Map<PodNetworkInfo, PodPolicies>();
    for (const address of this.#changedAddresses) {
      const pod = this.#podAt(address);
      const standing = pod && (byPod.get(pod) ?? this.#policiesOf(pod));
      if (pod && standing) byPod.set(pod, standing);
      standings.set(address, standing);
    }
    this.#changedPolicies.clear();
    this.#changedAddresses.clear();
    return { policies, standings };
  }

  /** Makes the next `takeChange` return everything. Used when the packet filter is rebuilt. */
  markAllChanged(): void {
    for (const key of this.#policies.keys()) this.#changedPolicies.add(key);
    for (const address of this.#claims.keys()) this.#changedAddresses.add(address);
  }

  rulesOf(policy: string): PolicyRules | undefined {
    return this.#policies.get(policy)?.rules;
  }

  /** The state of an address. Undefined if it belongs to no pod. */
  standingOf(address: string): PodPolicies | undefined {
    const pod = this.#podAt(address);
    return pod && this.#policiesOf(pod);
  }

  #policiesOf(pod: PodNetworkInfo): PodPolicies {
    const isEnforcedHere = this.#node === undefined || pod.node === this.#node;
    return podPolicies(pod, {
      policies: isEnforcedHere ? [...this.#policies.values()] : [],
      peers: this.#peers,
    });
  }

  #matcher({ namespaces, pods }: PodSelection): PodMatcher {
    const isPod = labelMatcher(pods);
    if ("name" in namespaces)
      return ({ namespace, labels }) => namespace === namespaces.name && isPod(labels);
    const isPlace = labelMatcher(namespaces.selector);
    return ({ namespace, labels }) =>
      this.#namespaces.has(namespace) && isPlace(this.#namespaces.get(namespace)) && isPod(labels);
  }

  #podAt(address: string): PodNetworkInfo | undefined {
    return newestPod(this.#claims.get(address) ?? []);
  }

  #removeAddressClaim(address: string, pod: PodNetworkInfo): void {
    const others = (this.#claims.get(address) ?? []).filter((other) => other !== pod);
    if (others.length > 0) this.#claims.set(address, others);
    else this.#claims.delete(address);
  }

  #markChanged({ addresses }: PodNetworkInfo): void {
    for (const address of addresses) this.#changedAddresses.add(address);
  }
}

function newestPod(claims: readonly PodNetworkInfo[]): PodNetworkInfo | undefined {
  return claims.reduce<PodNetworkInfo | undefined>(
    (best, pod) => (best === undefined || pod.createdAt >= best.createdAt ? pod : best),
    undefined,
  );
}

function distinctPeers(policies: readonly PolicyRules[]): readonly PodSelection[] {
  const selections = policies
    .flatMap(({ ingress = [], egress = [] }) => [...ingress, ...egress])
    .flatMap(({ peers = [] }) => peers)
    .flatMap((peer) =>
      peer.kind === "pods" ? [[peer.selection.key, peer.selection] as const] : [],
    );
  return [...new Map(selections).values()];
}
