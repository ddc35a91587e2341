import type { DeviceRequest, ResourceClaim } from "../gen/resource-v1.ts";
import type { ResourceList } from "../types/pod-totals.ts";
import type { QuotaCounter } from "./counter.ts";
import { largestOf, sumOf } from "./resource-list.ts";

const COUNT = "count/resourceclaims.resource.k8s.io";
/** Suffix of the names for a single device class: `gpu.deviceclass.resource.k8s.io/devices`. */
const OF_CLASS = ".deviceclass.resource.k8s.io/devices";
/** Maximum number of devices in a claim (AllocationResultsMaxSize). Used for the allocation mode `All`. */
const MAX_DEVICES = 32;

export const RESOURCE_CLAIM_COUNTER: QuotaCounter<ResourceClaim> = {
  counts: (name) => name === COUNT || name.endsWith(OF_CLASS),
  usageOf: ({ spec }) =>
    sumOf([{ [COUNT]: "1" }, ...(spec.devices?.requests ?? []).map(countDevicesByClass)]),
  isInScope: () => false,
};

/**
 * Counts the devices per class. If a request has alternatives, each class counts with its largest
 * number.
 */
function countDevicesByClass({ exactly, firstAvailable = [] }: DeviceRequest): ResourceList {
  const choices = exactly ? [exactly] : firstAvailable;
  return largestOf(
    choices.map(({ deviceClassName, allocationMode, count = 1 }) => ({
      [`${deviceClassName}${OF_CLASS}`]: `${allocationMode === "All" ? MAX_DEVICES : count}`,
    })),
  );
}
