import type { StatusResponse } from "../gen/rpc.ts";

/** The alarm NOSPACE is raised by the first request that does not fit, before the quota is used up. */
const FULL_SHARE = 0.9;
/** Maximum size of a request, unless --max-request-bytes is set. */
const REQUEST_BYTES = 1.5 * 1024 * 1024;

/**
 * Whether a member with the alarm NOSPACE has reached its quota. `findShortage` identifies the
 * other causes. Undefined if the member does not report its quota (etcd before 3.6).
 */
export function hasReachedQuota({
  dbSize,
  dbSizeQuota,
}: Pick<StatusResponse, "dbSize" | "dbSizeQuota">): boolean | undefined {
  if (dbSizeQuota <= 0) return undefined;
  return dbSize >= Math.min(FULL_SHARE * dbSizeQuota, dbSizeQuota - REQUEST_BYTES);
}
