import { type Shortage, SHORTAGE_TEXTS } from "../errors/space-shortage.ts";
import type { StatusResponse } from "../gen/rpc.ts";
import { hasReachedQuota } from "./has-reached-quota.ts";

/**
 * Returns the resource that has run out while the alarm NOSPACE is on. "other-files" means that
 * other files fill the disk, so compaction does not help. Undefined if the member does not report
 * it (etcd before 3.6).
 */
export function findShortage(
  status: Pick<StatusResponse, "dbSize" | "dbSizeQuota" | "errors">,
): Shortage | "quota" | "other-files" | undefined {
  if (status.errors.includes(SHORTAGE_TEXTS.heap)) return "heap";
  const isAtQuota = hasReachedQuota(status);
  if (isAtQuota) return "quota";
  if (status.errors.includes(SHORTAGE_TEXTS.disk)) return "disk";
  return isAtQuota === undefined ? undefined : "other-files";
}
