/**
 * The catalogue of faults. Each item in the fault matrix (etcd failures known to its users and
 * testers) has at least one entry. Items that are not covered are listed with the reason.
 */
import { CLOCK_FAULTS } from "./clock-faults.ts";
import { DISK_ERROR_FAULTS } from "./disk-error-faults.ts";
import { DISK_LIE_FAULTS } from "./disk-lie-faults.ts";
import type { CoveredFault, Fault } from "./fault.ts";
import { MEMBERSHIP_FAULTS } from "./membership-faults.ts";
import { NETWORK_FAULTS } from "./network-faults.ts";
import { PROCESS_FAULTS } from "./process-faults.ts";
import { SERVICE_FAULTS } from "./service-faults.ts";
import { SNAPSHOT_FAULTS } from "./snapshot-faults.ts";
import { STORAGE_WORK_FAULTS } from "./storage-work-faults.ts";
import { VERSION_FAULTS } from "./version-faults.ts";

export const FAULTS: readonly Fault[] = [
  ...PROCESS_FAULTS,
  ...NETWORK_FAULTS,
  ...CLOCK_FAULTS,
  ...DISK_ERROR_FAULTS,
  ...DISK_LIE_FAULTS,
  ...MEMBERSHIP_FAULTS,
  ...SNAPSHOT_FAULTS,
  ...STORAGE_WORK_FAULTS,
  ...SERVICE_FAULTS,
  ...VERSION_FAULTS,
];

/**
 * Returns the faults with these names, or all faults by default. A name may also refer to a group.
 * Faults that are not covered cannot be selected.
 */
export function chooseFaults(names: readonly string[] = []): readonly CoveredFault[] {
  for (const name of names) {
    const found = FAULTS.filter(({ group, name: own }) => own === name || group === name);
    const [first] = found;
    if (!first)
      throw new Error(`Cannot choose the fault "${name}": no fault or group has this name`);
    if (found.length === 1 && first.isCovered !== true) {
      throw new Error(`Cannot choose the fault "${name}": it is not covered: ${first.isCovered}`);
    }
  }
  return FAULTS.filter((fault): fault is CoveredFault => {
    const isNamed = names.includes(fault.name) || names.includes(fault.group);
    return fault.isCovered === true && (names.length === 0 || isNamed);
  });
}

/** Finds a fault by its name in a schedule. */
export function findCoveredFault(name: string): CoveredFault {
  const fault = FAULTS.find((other) => other.name === name);
  if (fault?.isCovered === true) return fault;
  throw new Error(`Cannot apply the fault "${name}": the catalogue has none of this name`);
}
