/** Status of a claim while its volume is expanded. Pure. */
import type { PersistentVolumeClaimStatus } from "../gen/core-v1.ts";

const OF_RESIZE: readonly string[] = [
  "Resizing",
  "FileSystemResizePending",
  "ControllerResizeError",
  "NodeResizeError",
];

/** The status after the expansion has ended. */
export function withoutResizeStatus(
  status: PersistentVolumeClaimStatus,
): PersistentVolumeClaimStatus {
  const { allocatedResourceStatuses: _ended, conditions = [], ...rest } = status;
  const others = conditions.filter(({ type }) => !OF_RESIZE.includes(type));
  return { ...rest, ...(others.length > 0 ? { conditions: others } : {}) };
}
