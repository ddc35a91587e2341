/** All faults for runs with real processes. */
import { CLOCK_FAULTS } from "./clock-faults.ts";
import { DISK_FAULTS } from "./disk-faults.ts";
import type { ChaosFault } from "./fault.ts";
import { faultName } from "./fault.ts";
import { NETWORK_FAULTS } from "./network-faults.ts";
import { NOT_COVERED } from "./not-covered.ts";
import { PROCESS_FAULTS } from "./process-faults.ts";
import { PROGRESS_FAULTS } from "./progress-faults.ts";
import { SERVICE_FAULTS } from "./service-faults.ts";
import { VERSION_FAULTS } from "./version-faults.ts";

export const CATALOGUE: readonly ChaosFault[] = [
  ...PROCESS_FAULTS,
  ...NETWORK_FAULTS,
  ...CLOCK_FAULTS,
  ...DISK_FAULTS,
  ...PROGRESS_FAULTS,
  ...SERVICE_FAULTS,
  ...VERSION_FAULTS,
];

/** Selects faults by `group/name`, `name` or `group`. Throws if a word matches nothing. */
export function selectFaults(words: readonly string[]): readonly ChaosFault[] {
  const bearable = CATALOGUE.filter(({ isFatal }) => isFatal !== true);
  if (words.length === 0) return bearable;
  return words.flatMap((word) => {
    const found = [
      ...CATALOGUE.filter((fault) => [faultName(fault), fault.name].includes(word)),
      ...bearable.filter(({ group }) => group === word),
    ];
    if (found.length > 0) return found;
    const names = CATALOGUE.map(faultName).join(", ");
    throw new Error(`Cannot select the fault "${word}": expected a group or one of ${names}`);
  });
}

/** Lists all faults, and the faults that are not covered, with one line each. */
export function describeCatalogue(): string {
  return [
    ...CATALOGUE.map((fault) => {
      const notes = [
        ...(fault.membersMin === undefined ? [] : [`needs ${fault.membersMin} members`]),
        ...(fault.needsMemoryLimits === true ? ["needs memory cgroups"] : []),
        ...(fault.isFatal === true ? ["more than a store can bear: only where it is named"] : []),
      ];
      return notes.length === 0 ? faultName(fault) : `${faultName(fault)} (${notes.join(", ")})`;
    }),
    "",
    "Not covered:",
    ...NOT_COVERED.map(({ group, what, reason }) => `${group}: ${what}: ${reason}`),
  ].join("\n");
}
