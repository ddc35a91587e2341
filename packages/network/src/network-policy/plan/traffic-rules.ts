/**
 * Rules of a network policy in terms of connections. This is the interface between policies and
 * packet filters.
 */
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import type { IpRange } from "@sagong/api/meta";

export const DIRECTIONS = ["ingress", "egress"] as const;
export type Direction = (typeof DIRECTIONS)[number];
export type Protocol = "TCP" | "UDP" | "SCTP";

export interface PolicyRules {
  /** Key of the policy: `namespace/name`. */
  readonly policy: string;
  readonly subjects: PodSelection;
  /**
   * Allowed connections. Undefined: the policy does not apply to this direction. Empty: nothing is
   * allowed.
   */
  readonly ingress: readonly TrafficRule[] | undefined;
  readonly egress: readonly TrafficRule[] | undefined;
}

/** Allows connections whose other end is one of the peers and whose port is in the list. */
export interface TrafficRule {
  /** Undefined means all peers. */
  readonly peers: readonly Peer[] | undefined;
  /** Undefined: all ports of all protocols. */
  readonly ports: readonly PortMatch[] | undefined;
}

export type Peer =
  | { readonly kind: "pods"; readonly selection: PodSelection }
  | { readonly kind: "block"; readonly range: IpRange; readonly except: readonly IpRange[] };

export type PortMatch =
  | { readonly kind: "all"; readonly protocol: Protocol }
  | PortRange
  /** Name of a port in the destination pod. */
  | { readonly kind: "name"; readonly protocol: Protocol; readonly name: string };

export interface PortRange {
  readonly kind: "range";
  readonly protocol: Protocol;
  readonly first: number;
  readonly last: number;
}

export interface PodSelection {
  /** Selections with the same meaning have the same key. */
  readonly key: string;
  readonly namespaces: { readonly name: string } | { readonly selector: LabelSelector };
  readonly pods: LabelSelector;
}
