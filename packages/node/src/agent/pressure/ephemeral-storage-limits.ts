/**
 * Finds pods that exceed their own disk limits, in the kubelet's order and with its texts
 * (localStorageEviction in eviction_manager.go). This applies even if the node has enough space.
 * Pure.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import { toWholeUnits } from "@sagong/api/meta";
import { podTotals } from "@sagong/api/types";
import type { LocalLimit, PodDisk } from "../stats/pod-disks.ts";

export interface ExceededLimit {
  readonly limit: LocalLimit;
  readonly message: string;
}

const STORAGE = "ephemeral-storage";

/** Whether the pod has any disk limit. Otherwise its folders need not be measured. */
export function hasStorageLimit({ spec }: Pod): boolean {
  if (!spec) return false;
  const isSized = spec.volumes?.some(({ emptyDir }) => emptyDir?.sizeLimit !== undefined) ?? false;
  return isSized || podTotals(spec, "limits")[STORAGE] !== undefined;
}

export function findExceededLimit(
  { spec }: Pod,
  { volumes, roots, logs }: PodDisk,
): ExceededLimit | undefined {
  if (!spec) return undefined;
  for (const { name, emptyDir } of spec.volumes ?? []) {
    const size = emptyDir?.sizeLimit;
    if (!exceedsLimit(volumes.get(name)?.bytes, size)) continue;
    const message = `Usage of EmptyDir volume "${name}" exceeds the limit "${size}". `;
    return { limit: "emptydirfs.limit", message };
  }
  const inMemory = new Set(
    spec.volumes?.filter(({ emptyDir }) => emptyDir?.medium === "Memory").map(({ name }) => name),
  );
  const onDisk = [...volumes].filter(([name]) => !inMemory.has(name));
  const all = [...onDisk, ...roots, ...logs].reduce((sum, [, { bytes }]) => sum + bytes, 0);
  const total = podTotals(spec, "limits")[STORAGE];
  if (exceedsLimit(all, total)) {
    const message = `Pod ephemeral local storage usage exceeds the total limit of containers ${total}. `;
    return { limit: "ephemeralpodfs.limit", message };
  }
  const sidecars = spec.initContainers?.filter((one) => one.restartPolicy === "Always") ?? [];
  for (const { name, resources } of [...spec.containers, ...sidecars]) {
    const most = resources?.limits?.[STORAGE];
    const used = (roots.get(name)?.bytes ?? 0) + (logs.get(name)?.bytes ?? 0);
    if (!exceedsLimit(used, most)) continue;
    const message = `Container ${name} exceeded its local ephemeral storage limit "${most}". `;
    return { limit: "ephemeralcontainerfs.limit", message };
  }
  return undefined;
}

/** A limit of 0 means no limit. */
function exceedsLimit(bytes = 0, limit = "0"): boolean {
  const most = toWholeUnits(limit);
  return most > 0 && bytes > most;
}
