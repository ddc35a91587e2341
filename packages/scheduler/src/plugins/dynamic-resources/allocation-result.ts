/**
 * Builds the allocation for a claim's status: the devices, their configuration, and the nodes that
 * can access them. Pure.
 */
import type { Stored } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { Node, NodeSelector, NodeSelectorTerm } from "@sagong/api/gen/core-v1";
import type {
  AllocationResult,
  DeviceAllocationConfiguration,
  ResourceClaim,
} from "@sagong/api/gen/resource-v1";
import type { OfferedDevice } from "./device-pools.ts";
import type { DeviceRequirement } from "./device-request.ts";

export interface ChosenDevice {
  /** Index of the claim among the pod's claims. */
  readonly claim: number;
  readonly wish: DeviceRequirement;
  readonly device: OfferedDevice;
}

export function allocationOf(
  { spec }: ResourceClaim,
  chosen: readonly ChosenDevice[],
  node: Stored<Node>,
): AllocationResult {
  const results = chosen.map(({ wish, device: { driver, pool, device } }) => ({
    request: wish.name,
    driver,
    pool,
    device: device.name,
    ...(wish.isAdmin ? { adminAccess: true } : {}),
    ...(wish.tolerations.length > 0 ? { tolerations: wish.tolerations } : {}),
  }));
  const wishes = new Set(chosen.map(({ wish }) => wish));
  const ofClasses = Array.from(wishes, ({ name, deviceClass }) =>
    (deviceClass.spec.config ?? []).map((one): DeviceAllocationConfiguration => ({
      ...one,
      source: "FromClass",
      requests: [name],
    })),
  ).flat();
  const names = Array.from(wishes, ({ name }) => [name, name.split("/")[0] ?? ""]).flat();
  const ofClaim = (spec.devices?.config ?? [])
    .filter(
      ({ requests = [] }) => requests.length === 0 || requests.some((one) => names.includes(one)),
    )
    .map((one): DeviceAllocationConfiguration => ({ ...one, source: "FromClaim" }));
  const config = [...ofClasses, ...ofClaim];
  const nodeSelector = selectorOf(chosen, node);
  return {
    devices: { results, ...(config.length > 0 ? { config } : {}) },
    ...(nodeSelector ? { nodeSelector } : {}),
  };
}

/** Selector for the nodes that can access all of the devices. Undefined if every node can. */
function selectorOf(
  chosen: readonly ChosenDevice[],
  { metadata }: Stored<Node>,
): NodeSelector | undefined {
  const places = chosen.map(({ device }) => device.place);
  if (places.some(({ nodeName }) => nodeName)) {
    const matchFields = [{ key: "metadata.name", operator: "In", values: [metadata.name] }];
    return { nodeSelectorTerms: [{ matchFields }] };
  }
  const terms = places.flatMap(({ nodeSelector }) => nodeSelector?.nodeSelectorTerms ?? []);
  if (terms.length === 0) return undefined;
  const all = (part: keyof NodeSelectorTerm): object => {
    const parts = new Map(
      terms.flatMap((term) => term[part] ?? []).map((one) => [writeJson(one), one]),
    );
    return parts.size > 0 ? { [part]: [...parts.values()] } : {};
  };
  return { nodeSelectorTerms: [{ ...all("matchExpressions"), ...all("matchFields") }] };
}
