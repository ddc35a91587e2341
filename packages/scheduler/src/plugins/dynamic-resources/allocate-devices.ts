/**
 * Allocates devices of a node for all claims of a pod that have none yet
 * (k8s.io/dynamic-resource-allocation/structured). Takes the first solution of a search in the
 * order of claims, requests and devices. Pure.
 *
 * AD1 Either all claims get what they request, or none of them gets anything.
 * AD2 A device is allocated only once, except for requests with adminAccess.
 */
import type { Stored } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { Node } from "@sagong/api/gen/core-v1";
import type {
  AllocationResult,
  DeviceAttribute,
  DeviceClass,
  DeviceConstraint,
  DeviceTaintRule,
  ResourceClaim,
} from "@sagong/api/gen/resource-v1";
import { allocationOf, type ChosenDevice } from "./allocation-result.ts";
import type { OfferedDevice, PoolsOfNode } from "./device-pools.ts";
import {
  satisfiesRequest,
  ClaimError,
  type DeviceRequirement,
  requestAlternativesOf,
} from "./device-request.ts";

export interface DeviceInventory {
  readonly poolsOf: PoolsOfNode;
  readonly classOf: (name: string) => DeviceClass | undefined;
  readonly taintRules?: readonly DeviceTaintRule[];
  /** Keys of the devices that are already allocated. */
  readonly taken: ReadonlySet<string>;
  /**
   * Remaining search steps for the pod, over all nodes. Without this limit, a search with
   * constraints might try all permutations.
   */
  readonly budget: { steps: number };
}

/**
 * Maximum number of search steps for one pod. This many steps take less than a second. Finding one
 * device among thousands of nodes needs two steps per node.
 */
export const MAX_STEPS = 20_000;
/** Maximum number of steps for one node. */
const MAX_NODE_STEPS = 5_000;

export type Allocation =
  /** One result per claim, in the order of the claims. */
  | { readonly kind: "allocated"; readonly results: readonly AllocationResult[] }
  | { readonly kind: "refused"; readonly reason: string };

/** The same limit as AllocationResultsMaxSize in the API. */
const MAX_DEVICES = 32;

/** Allocates the devices. Throws `ClaimError` if the problem does not depend on the node. */
export function allocateDevices(
  claims: readonly ResourceClaim[],
  node: Stored<Node>,
  { poolsOf, classOf, taintRules = [], taken, budget }: DeviceInventory,
): Allocation {
  const pools = poolsOf(node);
  const offered = pools
    .filter(({ state }) => state !== "invalid")
    .flatMap(({ devices }) => devices);
  const wanted = claims.flatMap((claim, i) =>
    requestAlternativesOf(claim, classOf).map((wishes) => ({ claim: i, wishes })),
  );
  const chosen: (readonly ChosenDevice[])[] = [];
  const used = new Set<string>();
  // A selector that fails stops the pod. So selectors only see devices that the search could take.
  const fits = memoizeFits(taintRules);
  let steps = 0;
  const step = (): void => {
    if (++steps > MAX_NODE_STEPS || --budget.steps < 0)
      throw new PoolError("timed out trying to allocate devices");
  };

  /** Satisfies the request at `index` and all later ones. */
  const satisfy = (index: number): boolean => {
    const next = wanted[index];
    if (!next) return true;
    return next.wishes.some((wish) => {
      step();
      if (wish.count !== undefined)
        return take({ index, claim: next.claim, wish, from: 0, picked: [] });
      const open = pools.find(({ state }) => state !== "complete");
      if (open) {
        const why = `asks for all devices, but resource pool ${open.name} is currently ${open.state}`;
        throw new PoolError(`request ${wish.name}: ${why}`);
      }
      const devices = offered.filter((device) => fits(device, wish));
      // The mode "All" requires every device. It fails if one of them is already allocated.
      if (devices.length === 0 || !devices.every((device) => isFree(device, wish))) return false;
      return close({ index, claim: next.claim, wish, picked: devices });
    });
  };
  const isFree = ({ key }: OfferedDevice, { isAdmin }: DeviceRequirement): boolean =>
    isAdmin || (!taken.has(key) && !used.has(key));

  interface Step {
    readonly index: number;
    readonly claim: number;
    readonly wish: DeviceRequirement;
    readonly picked: readonly OfferedDevice[];
  }
  const take = (at: Step & { from: number }): boolean => {
    const { wish, picked } = at;
    if (picked.length === wish.count) return close(at);
    for (let i = at.from; i < offered.length; i++) {
      const device = offered[i];
      if (!device || !isFree(device, wish) || !fits(device, wish)) continue;
      step();
      const more = [...picked, device];
      if (!agrees(at, more)) continue;
      if (take({ ...at, picked: more, from: i + 1 })) return true;
    }
    return false;
  };
  const agrees = ({ claim, wish }: Step, picked: readonly OfferedDevice[]): boolean => {
    const mine = chosen.flat().filter((one) => one.claim === claim);
    const all = [...mine, ...picked.map((device) => ({ claim, wish, device }))];
    const constraints = claims[claim]?.spec.devices?.constraints ?? [];
    return all.length <= MAX_DEVICES && constraints.every((one) => satisfiesConstraint(one, all));
  };
  const close = (at: Step): boolean => {
    const { index, claim, wish, picked } = at;
    if (!agrees(at, picked)) return false;
    const keys = wish.isAdmin ? [] : picked.map(({ key }) => key);
    for (const key of keys) used.add(key);
    chosen.push(picked.map((device) => ({ claim, wish, device })));
    if (satisfy(index + 1)) return true;
    chosen.pop();
    for (const key of keys) used.delete(key);
    return false;
  };

  try {
    if (!satisfy(0)) return { kind: "refused", reason: "cannot allocate all claims" };
  } catch (error) {
    if (error instanceof PoolError) return { kind: "refused", reason: error.message };
    throw error;
  }
  const results = claims.map((claim, i) =>
    allocationOf(
      claim,
      chosen.flat().filter((one) => one.claim === i),
      node,
    ),
  );
  return { kind: "allocated", results };
}

/** `satisfiesRequest` for one search, which asks about the same devices many times. */
function memoizeFits(
  rules: readonly DeviceTaintRule[],
): (device: OfferedDevice, wish: DeviceRequirement) => boolean {
  const known = new Map<DeviceRequirement, Map<OfferedDevice, boolean>>();
  return (device, wish) => {
    const verdicts = known.get(wish) ?? new Map<OfferedDevice, boolean>();
    known.set(wish, verdicts);
    const verdict = verdicts.get(device) ?? satisfiesRequest(device, wish, rules);
    verdicts.set(device, verdict);
    return verdict;
  };
}

/** This node's devices cannot be used now, but another node's devices may be usable. */
class PoolError extends Error {}

/**
 * Whether the chosen devices satisfy a constraint. Every device chosen for the constrained requests
 * must have the attribute. The values must be equal (matchAttribute) or all different
 * (distinctAttribute).
 */
function satisfiesConstraint(
  { requests = [], matchAttribute, distinctAttribute }: DeviceConstraint,
  chosen: readonly ChosenDevice[],
): boolean {
  const name = matchAttribute ?? distinctAttribute;
  if (name === undefined) throw new ClaimError("empty constraint (unsupported constraint type?)");
  const concerned = chosen.filter(({ wish }) => {
    const [request = ""] = wish.name.split("/");
    return requests.length === 0 || requests.includes(request) || requests.includes(wish.name);
  });
  const values = concerned.map(({ device }) => attributeOf(device, name));
  if (values.includes(undefined)) return false;
  const different = new Set(values.map((value) => writeJson(value))).size;
  return matchAttribute === undefined ? different === values.length : different <= 1;
}

/** Finds an attribute. Drivers may omit their own domain in the name. */
function attributeOf({ driver, device }: OfferedDevice, name: string): DeviceAttribute | undefined {
  const { attributes = {} } = device;
  const own = name.startsWith(`${driver}/`) ? name.slice(driver.length + 1) : name;
  return attributes[name] ?? attributes[own];
}
