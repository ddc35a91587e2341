/** Chooses the old replica sets that exceed a deployment's `revisionHistoryLimit`. Pure. */
import { compareIntegers } from "@sagong/api/codec";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import { revisionOf } from "@sagong/api/types";
import { isBehind, podsOf, sizeOf } from "./replica-set-sizes.ts";

const DEFAULT_HISTORY = 10;

/**
 * The oldest replica sets beyond the limit. A replica set is kept while it has pods or its
 * controller is not up to date. Such replica sets do not count towards the limit, as in Kubernetes.
 */
export function surplusReplicaSets(
  { spec }: Deployment,
  old: readonly ReplicaSet[],
): readonly ReplicaSet[] {
  const idle = old
    .filter(
      (replicaSet) =>
        sizeOf(replicaSet) === 0 &&
        podsOf(replicaSet) === 0 &&
        replicaSet.metadata.deletionTimestamp === undefined &&
        !isBehind(replicaSet),
    )
    .toSorted((a, b) => compareIntegers(revisionOf(a), revisionOf(b)));
  const surplus = idle.length - (spec?.revisionHistoryLimit ?? DEFAULT_HISTORY);
  return idle.slice(0, Math.max(0, surplus));
}
