/**
 * Checks requests for a downgrade of the cluster, like etcd. A downgrade is possible only to the
 * previous minor version, and only one at a time.
 */
import { StoreError } from "../errors/store-error.ts";
import { DowngradeAction, type DowngradeRequest } from "../gen/rpc.ts";

export interface ClusterVersion {
  readonly major: number;
  readonly minor: number;
}

/**
 * Returns the target version to store, or an empty text to end a downgrade. Throws `StoreError` if
 * etcd would refuse the request. `current` is the target of the current downgrade, or empty.
 */
export function downgradeTarget(
  { action, version }: DowngradeRequest,
  { cluster, current }: { readonly cluster: ClusterVersion; readonly current: string },
): string {
  if (action === DowngradeAction.CANCEL) return ""; // Succeeds without a downgrade since etcd 3.6.
  const target = /^(\d+)\.(\d+)(?:\.\d+(?:[-+][\w.+-]+)?)?$/.exec(version);
  if (!target) throw new StoreError("wrongDowngradeVersionFormat");
  const [major, minor] = [Number(target[1]), Number(target[2])];
  if (major !== cluster.major || minor !== cluster.minor - 1) {
    throw new StoreError("invalidDowngradeTarget");
  }
  if (current !== "") throw new StoreError("downgradeInProgress");
  return `${major}.${minor}.0`;
}
