/** Calculates how long a job waits before it replaces a failed pod. Pure. */
import type { Pod } from "@sagong/api/gen/core-v1";
import { backoffMs, type BackoffPolicy } from "@sagong/base";
import { endedAtMs } from "./job-pod.ts";

/** Consecutive failures since the last pod that succeeded. */
export interface Failures {
  readonly count: number;
  readonly lastMs: number;
  /** The failed pods of the last step. The status omits ignored failures, so they can appear again. */
  readonly uids?: ReadonlySet<string | undefined>;
}

const NONE: Failures = { count: 0, lastMs: 0 };
const RETRY: BackoffPolicy = { firstMs: 10_000, maxMs: 600_000 };

export function failuresAfter(
  before: Failures = NONE,
  { succeeded, failed }: { readonly succeeded: readonly Pod[]; readonly failed: readonly Pod[] },
): Failures {
  const successMs = Math.max(...succeeded.map(endedAtMs)); // -Infinity if no pod has succeeded.
  const known = succeeded.length > 0 ? NONE : before;
  const unseen = failed.filter(({ metadata }) => !known.uids?.has(metadata.uid));
  const later = unseen.map(endedAtMs).filter((atMs) => atMs > successMs);
  const uids = new Set(failed.map(({ metadata }) => metadata.uid));
  return { count: known.count + later.length, lastMs: Math.max(known.lastMs, ...later), uids };
}

/** Earliest time at which the next pod may be created. */
export function retryAtMs({ count, lastMs }: Failures): number {
  if (count === 0) return Number.NEGATIVE_INFINITY;
  return lastMs + backoffMs(RETRY, count);
}
