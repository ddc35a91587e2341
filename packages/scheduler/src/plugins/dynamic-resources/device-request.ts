/** Parses the device requests of a claim, and checks which devices satisfy them. Pure. */
import { matchesTaint } from "@sagong/api";
import { deviceSelectors } from "@sagong/api/cel";
import type {
  Device,
  DeviceClass,
  DeviceSubRequest,
  DeviceTaintRule,
  DeviceToleration,
  ExactDeviceRequest,
  ResourceClaim,
} from "@sagong/api/gen/resource-v1";
import { taintsFromRules } from "@sagong/api/types";
import { errorText } from "@sagong/base";
import type { OfferedDevice } from "./device-pools.ts";

/** A problem of the claim itself, which does not depend on the node. */
export class ClaimError extends Error {}

export interface DeviceRequirement {
  /**
   * Name of the request, for example `gpu`. Alternatives have a second part, for example
   * `gpu/large`.
   */
  readonly name: string;
  readonly deviceClass: DeviceClass;
  readonly deviceSelectors: readonly string[];
  /** Number of devices. Undefined: all matching devices. */
  readonly count: number | undefined;
  readonly isAdmin: boolean;
  readonly tolerations: readonly DeviceToleration[];
}

/** Returns the alternatives for each of the claim's requests, best first. Throws `ClaimError`. */
export function requestAlternativesOf(
  claim: ResourceClaim,
  classOf: (name: string) => DeviceClass | undefined,
): readonly (readonly DeviceRequirement[])[] {
  const wish = (name: string, wanted: ExactDeviceRequest | DeviceSubRequest): DeviceRequirement => {
    const { deviceClassName, selectors = [], allocationMode, count = 1, tolerations = [] } = wanted;
    const deviceClass = classOf(deviceClassName);
    if (!deviceClass)
      throw new ClaimError(`request ${name}: device class ${deviceClassName} does not exist`);
    const all = [...(deviceClass.spec.selectors ?? []), ...selectors];
    return {
      name,
      deviceClass,
      deviceSelectors: all.map(({ cel }) => cel?.expression ?? ""),
      count: allocationMode === "All" ? undefined : Number(count),
      isAdmin: "adminAccess" in wanted && wanted.adminAccess === true,
      tolerations,
    };
  };
  return (claim.spec.devices?.requests ?? []).map(({ name, exactly, firstAvailable = [] }) =>
    exactly ? [wish(name, exactly)] : firstAvailable.map((one) => wish(`${name}/${one.name}`, one)),
  );
}

const CLOSING = ["NoSchedule", "NoExecute"];
/** Results of CEL selectors by device object. They are valid while the device does not change. */
const known = new WeakMap<Device, Map<string, boolean>>();

/**
 * Whether the device satisfies the request. Throws `ClaimError` if a condition cannot be evaluated.
 */
export function satisfiesRequest(
  { driver, pool, device }: OfferedDevice,
  wish: DeviceRequirement,
  rules: readonly DeviceTaintRule[],
): boolean {
  // Devices that use shared counters are not supported.
  if (device.consumesCounters?.length) return false;
  const added = taintsFromRules(rules, { driver, pool, device: device.name });
  const closing = [...(device.taints ?? []), ...added].filter(({ effect }) =>
    CLOSING.includes(effect),
  );
  const isOpen = closing.every((taint) => wish.tolerations.some((one) => matchesTaint(one, taint)));
  return (
    isOpen &&
    wish.deviceSelectors.every((condition) => matchesCondition(condition, { driver, device, wish }))
  );
}

function matchesCondition(
  condition: string,
  {
    driver,
    device,
    wish,
  }: Pick<OfferedDevice, "driver" | "device"> & { readonly wish: DeviceRequirement },
): boolean {
  const verdicts = known.get(device) ?? new Map<string, boolean>();
  known.set(device, verdicts);
  const before = verdicts.get(condition);
  if (before !== undefined) return before;
  const { compileDeviceSelector, deviceFacts } = deviceSelectors();
  const compiled = compileDeviceSelector(condition);
  if ("error" in compiled)
    throw new ClaimError(`request ${wish.name}: selector ${condition}: ${compiled.error}`);
  try {
    const verdict = compiled.evaluate({ device: deviceFacts(driver, device) });
    if (typeof verdict !== "boolean") throw new TypeError("the result is not a bool");
    verdicts.set(condition, verdict);
    return verdict;
  } catch (error) {
    const [why = ""] = errorText(error).split("\n");
    throw new ClaimError(`request ${wish.name}: selector ${condition}: CEL runtime error: ${why}`);
  }
}
