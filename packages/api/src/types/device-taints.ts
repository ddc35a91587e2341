/** Matches DeviceTaintRules with devices, for the scheduler and the eviction controller. Pure. */
import type { DeviceTaint, DeviceTaintRule, DeviceTaintSelector } from "../gen/resource-v1.ts";

const SELECTED_BY = ["driver", "pool", "device"] as const;

/** An empty selector matches all devices. A rule without a selector matches none. */
export function taintsFromRules(
  rules: readonly DeviceTaintRule[],
  device: Required<DeviceTaintSelector>,
): readonly DeviceTaint[] {
  const matches = (selector: DeviceTaintSelector): boolean =>
    SELECTED_BY.every((key) => selector[key] === undefined || selector[key] === device[key]);
  return rules
    .filter(({ spec }) => spec.deviceSelector && matches(spec.deviceSelector))
    .map(({ metadata, spec }) => ({ timeAdded: metadata.creationTimestamp, ...spec.taint }));
}
