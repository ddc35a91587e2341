/**
 * Stops host processes that are no longer allowed. They may have started before their namespace got
 * its label, or under an older or differently configured agent.
 */
import type { Stored } from "@sagong/api";
import { HOST_PROCESS_FORBIDDEN } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Clock, type Logger, sleep } from "@sagong/base";
import type { HostProcessVerdict } from "../pod/node-context.ts";
import type { PodTermination } from "../pod/pod-observation.ts";

export interface ForbiddenProcessesDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns the pods that have running host processes. */
  readonly pods: () => Promise<readonly Stored<Pod>[]>;
  readonly judge: (pod: Stored<Pod>) => Promise<HostProcessVerdict>;
  readonly evict: (pod: Stored<Pod>, end: PodTermination) => void;
}

export const RECHECK_MS = 60_000;

/** Checks now, and then periodically until `signal` is aborted. */
export async function stopForbiddenProcesses(
  dependencies: ForbiddenProcessesDependencies,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    await checkOnce(dependencies, signal);
    await sleep(dependencies.clock, RECHECK_MS, signal);
  }
}

async function checkOnce(
  { pods, judge, evict, logger }: ForbiddenProcessesDependencies,
  signal: AbortSignal,
): Promise<void> {
  /** The answer depends only on the parts of the key. */
  const verdicts = new Map<string, HostProcessVerdict>();
  for (const pod of await pods()) {
    const key = `${pod.metadata.namespace}/${pod.spec?.runtimeClassName ?? ""}`;
    const known = verdicts.get(key);
    const verdict = known ?? (await judge(pod));
    if (signal.aborted) return;
    verdicts.set(key, verdict);
    if (verdict.kind === "forbidden")
      evict(pod, { reason: HOST_PROCESS_FORBIDDEN, message: verdict.message });
    else if (verdict.kind === "unknown" && !known)
      logger.warn("host processes could not be checked", { error: verdict.message });
  }
}
