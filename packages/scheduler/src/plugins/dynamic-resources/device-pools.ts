/** Devices that a node can access, according to their drivers' ResourceSlices. Pure. */
import type { Stored } from "@sagong/api";
import type { Node, NodeSelector } from "@sagong/api/gen/core-v1";
import type { AllocationResult, Device, ResourceSlice } from "@sagong/api/gen/resource-v1";
import { matchesTerm } from "@sagong/api/selectors";

export interface NodeSelection {
  readonly nodeName?: string | undefined;
  readonly nodeSelector?: NodeSelector | undefined;
  readonly allNodes?: boolean | undefined;
}

export interface OfferedDevice {
  /** Unique key in the form `DRIVER/POOL/NAME`. */
  readonly key: string;
  readonly driver: string;
  readonly pool: string;
  readonly device: Device;
  /** The nodes that can access the device. */
  readonly place: NodeSelection;
}

export interface DevicePool {
  readonly name: string;
  readonly devices: readonly OfferedDevice[];
  /**
   * Whether all devices are known. "being updated": the driver has not written all slices yet.
   * "invalid": two devices have the same name.
   */
  readonly state: "complete" | "being updated" | "invalid";
}

function deviceKey(one: {
  readonly driver: string;
  readonly pool: string;
  readonly device: string;
}): string {
  return `${one.driver}/${one.pool}/${one.device}`;
}

/** Returns the pools that a node can access. */
export type PoolsOfNode = (node: Stored<Node>) => readonly DevicePool[];

/**
 * Prepares the pools for lookups by node. Only the newest generation of each pool counts. The
 * slices are sorted once for all nodes, because a large cluster has thousands of slices and most of
 * them belong to a single node.
 */
export function indexPoolsByNode(slices: readonly ResourceSlice[]): PoolsOfNode {
  const pools = new Map<string, ResourceSlice[]>();
  for (const slice of slices) {
    const { driver, pool } = slice.spec;
    const name = `${driver}/${pool.name}`;
    const known = pools.get(name);
    const newest = known?.[0]?.spec.pool.generation ?? -1;
    if (pool.generation > newest) pools.set(name, [slice]);
    else if (pool.generation === newest) known?.push(slice);
  }
  /**
   * Pool names, keyed by the one node that can access the pool's slice. Slices that several nodes
   * can access use the empty key.
   */
  const near = new Map<string, Set<string>>();
  for (const [name, parts] of pools) {
    for (const { spec } of parts) {
      near.getOrInsertComputed(spec.nodeName ?? "", () => new Set()).add(name);
    }
  }
  return (node) => {
    const names = new Set([...(near.get(node.metadata.name) ?? []), ...(near.get("") ?? [])]);
    return Array.from(names, (name) => poolOf(name, pools.get(name) ?? [], node)).filter(
      ({ devices }) => devices.length > 0,
    );
  };
}

function poolOf(name: string, parts: readonly ResourceSlice[], node: Node): DevicePool {
  const devices = parts.flatMap((slice) => devicesOf(slice, node));
  const isWhole = parts.length === parts[0]?.spec.pool.resourceSliceCount;
  const isUnique = new Set(devices.map(({ key }) => key)).size === devices.length;
  const state = !isUnique ? "invalid" : isWhole ? "complete" : "being updated";
  return { name, devices, state };
}

function devicesOf({ spec }: ResourceSlice, node: Node): readonly OfferedDevice[] {
  const { driver, pool, perDeviceNodeSelection: isEachPlaced, devices = [] } = spec;
  if (!isEachPlaced && !isAccessibleFrom(spec, node)) return [];
  return devices.flatMap((device) => {
    const place = isEachPlaced ? device : spec;
    if (isEachPlaced && !isAccessibleFrom(device, node)) return [];
    const key = deviceKey({ driver, pool: pool.name, device: device.name });
    return [{ key, driver, pool: pool.name, device, place }];
  });
}

function isAccessibleFrom(
  { nodeName, nodeSelector, allNodes }: NodeSelection,
  node: Node,
): boolean {
  if (nodeName) return nodeName === node.metadata.name;
  if (allNodes) return true;
  return (nodeSelector?.nodeSelectorTerms ?? []).some((term) => matchesTerm(term, node));
}

/**
 * Keys of the devices that an allocation makes unavailable to other claims. Devices with
 * adminAccess stay available.
 */
export function devicesIn(allocation: AllocationResult | undefined): readonly string[] {
  const results = allocation?.devices?.results ?? [];
  return results.filter(({ adminAccess }) => !adminAccess).map(deviceKey);
}
