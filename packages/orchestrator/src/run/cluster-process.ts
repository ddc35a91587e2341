/**
 * Waits for or stops a cluster that runs in another process. The process is identified through the
 * data folder.
 */
import { delay } from "@sagong/base";
import { isSameProcess, requestStop } from "@sagong/base/real";
import { type ClusterProcess, clusterProcess } from "../layout/data-dir-lock.ts";
import { ClusterError } from "../layout/options.ts";
import type { WaitDependencies } from "../step-dependencies.ts";

const POLL_MS = 20;
/** Maximum time of an orderly stop. Each component has 15 seconds before it is killed. */
const STOP_LIMIT_MS = 120_000;

/** Resolves when the cluster of the folder is ready. Its process may not have started yet. */
export async function waitForClusterReady(
  dataDir: string,
  { clock, signal }: WaitDependencies,
): Promise<ClusterProcess> {
  for (;;) {
    const found = clusterProcess(dataDir);
    if (found?.isReady) return found;
    await delay(clock, POLL_MS, signal);
  }
}

/**
 * Asks the process that runs the folder's cluster to stop, and waits for it to exit. Resolves with
 * false if the cluster is not running.
 */
export async function stopCluster(
  dataDir: string,
  { clock, signal }: WaitDependencies,
): Promise<boolean> {
  const identity = clusterProcess(dataDir);
  if (!identity) return false;
  const untilMs = clock.monotonicMs() + STOP_LIMIT_MS;
  let isAsked = false;
  while (isSameProcess(identity)) {
    isAsked ||= requestStop(identity);
    if (clock.monotonicMs() > untilMs) {
      throw new ClusterError(
        `process ${identity.pid} has not stopped the cluster on ${dataDir} within ${STOP_LIMIT_MS / 1_000} s`,
      );
    }
    await delay(clock, POLL_MS, signal);
  }
  return true;
}
