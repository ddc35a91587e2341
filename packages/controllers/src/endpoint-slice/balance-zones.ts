/**
 * Hints for services with the topology mode `Auto` (KEP-2433). Each zone gets a share of the
 * endpoints that matches its share of the cluster's CPU. Pure.
 */
import type { Node, Service } from "@sagong/api/gen/core-v1";
import type { Endpoint, EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { parseQuantity } from "@sagong/api/meta";
import { isReady } from "@sagong/api/types";
import { compareText } from "@sagong/base";
import { zoneOf } from "./plan.ts";

/** An endpoint may get this many times the average load. */
const LOAD_MAX = 1.2;
const CONTROL_PLANE = ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"];

export interface BalancedSlices {
  readonly slices: readonly EndpointSlice[];
  /** The reasons why the endpoints of an address family have no hints. */
  readonly faults: readonly string[];
}

interface ZoneShare {
  readonly name: string;
  readonly ideal: number;
  readonly minimum: number;
  readonly endpoints: Endpoint[];
}

export function isBalancedByZone({ metadata: { annotations = {} } }: Service): boolean {
  const mode =
    annotations["service.kubernetes.io/topology-aware-hints"] ??
    annotations["service.kubernetes.io/topology-mode"];
  return mode === "Auto" || mode === "auto";
}

/** The allocatable CPU of a node whose pods count as clients. Undefined for other nodes. */
export function clientCpuOf(node: Node | undefined): number | undefined {
  if (!node || !isReady(node)) return undefined;
  if (CONTROL_PLANE.some((label) => node.metadata.labels?.[label] !== undefined)) return undefined;
  return Number(parseQuantity(node.status?.allocatable?.["cpu"] ?? "0") ?? 0n);
}

/** Replaces all hints of the slices. */
export function balanceZones(
  slices: readonly EndpointSlice[],
  nodes: readonly Node[],
): BalancedSlices {
  const zones = new Map<Endpoint, string>();
  const faults: string[] = [];
  for (const [family, own] of Map.groupBy(slices, ({ addressType }) => addressType)) {
    const ready = own.flatMap(({ endpoints }) => endpoints).filter((one) => one.conditions?.ready);
    const shares = assignEndpoints(ready, nodes);
    if (typeof shares === "string") faults.push(`${shares}, addressType: ${family}`);
    else
      for (const { name, endpoints } of shares) for (const one of endpoints) zones.set(one, name);
  }
  const withHint = (endpoint: Endpoint): Endpoint => {
    const { hints: _replaced, ...rest } = endpoint;
    const name = zones.get(endpoint);
    return name === undefined ? rest : { ...rest, hints: { forZones: [{ name }] } };
  };
  return {
    slices: slices.map((slice) => ({ ...slice, endpoints: slice.endpoints.map(withHint) })),
    faults,
  };
}

/** Returns the zones with their endpoints, or the reason why no fair assignment exists. */
function assignEndpoints(
  ready: readonly Endpoint[],
  nodes: readonly Node[],
): readonly ZoneShare[] | string {
  const clients = nodes.filter((node) => clientCpuOf(node) !== undefined);
  const unknown = clients.find((node) => !zoneOf(node) || clientCpuOf(node) === 0);
  if (unknown) return `The node ${unknown.metadata.name} has no zone or no allocatable CPU`;
  const byZone = Map.groupBy(clients, (node) => zoneOf(node) ?? "");
  if (byZone.size < 2) return "Fewer than two zones have ready nodes outside the control plane";
  if (ready.some(({ zone }) => !zone)) return "An endpoint has no zone";
  const cpuOf = (some: readonly Node[]): number =>
    some.reduce((sum, node) => sum + (clientCpuOf(node) ?? 0), 0);
  // The fixed order keeps the hints the same from one run to the next.
  const sorted = ready.toSorted((a, b) => compareText(a.addresses.join(), b.addresses.join()));
  const names = new Set([...byZone.keys(), ...ready.flatMap(({ zone }) => zone ?? [])]);
  const shares = [...names].toSorted().map((name): ZoneShare => {
    const ideal = (ready.length * cpuOf(byZone.get(name) ?? [])) / cpuOf(clients);
    const endpoints = sorted.filter(({ zone }) => zone === name);
    return { name, ideal, minimum: Math.ceil(ideal / LOAD_MAX), endpoints };
  });
  const needed = shares.reduce((sum, { minimum }) => sum + minimum, 0);
  if (ready.length === 0 || needed > ready.length)
    return `${ready.length} ready endpoints cannot be shared fairly among ${byZone.size} zones`;
  lendEndpoints(shares);
  return shares;
}

/** Moves endpoints until each zone has its minimum, and no move would be closer to the ideal. */
function lendEndpoints(shares: readonly ZoneShare[]): void {
  const surplusOf = ({ endpoints, ideal }: ZoneShare): number => endpoints.length - ideal;
  for (;;) {
    const ranked = shares.toSorted((a, b) => surplusOf(a) - surplusOf(b));
    const giver = ranked.findLast(({ endpoints, minimum }) => endpoints.length > minimum);
    if (!giver) return;
    const receiver =
      ranked.find(({ endpoints, minimum }) => endpoints.length < minimum) ??
      ranked.find((share) => surplusOf(share) <= -1 && surplusOf(giver) >= 1);
    if (!receiver) return;
    receiver.endpoints.push(...giver.endpoints.splice(-1));
  }
}
