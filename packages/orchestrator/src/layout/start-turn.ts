/**
 * Lets commands that need a folder's cluster take turns, so that only the first one starts it. The
 * folder's lock cannot do that: it is free between a command's checks and the start of the
 * cluster's own process.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { delay } from "@sagong/base";
import { tryLockFile } from "@sagong/base/real";
import type { WaitDependencies } from "../step-dependencies.ts";
import { makeDataDir } from "./claim-data-dir.ts";
import { clusterProcess, LOCK } from "./data-dir-lock.ts";
import { ClusterError } from "./options.ts";

const POLL_MS = 50;
const WAIT_MS_MAX = 5 * 60_000;

/**
 * Runs `action` when no other command has its turn, and the folder's cluster is ready or absent.
 * Rejects with `ClusterError` after five minutes.
 */
export async function withStartTurn<T>(
  dataDir: string,
  { clock, signal }: WaitDependencies,
  action: () => Promise<T>,
): Promise<T> {
  const path = join(dataDir, `${LOCK}.start`);
  const untilMs = clock.monotonicMs() + WAIT_MS_MAX;
  const waitUntil = async (isDone: () => boolean): Promise<void> => {
    while (!isDone()) {
      if (clock.monotonicMs() > untilMs) {
        throw new ClusterError(
          `Cannot use data directory ${dataDir}: another process has been starting or stopping its cluster for five minutes; stop that process, or choose another --data-dir`,
        );
      }
      await delay(clock, POLL_MS, signal);
    }
  };
  await makeDataDir(dataDir);
  await waitUntil(() => tryLockFile(path) !== undefined);
  try {
    // `sagong start` takes no turn, and a cluster outlives a command that was killed in its turn.
    await waitUntil(() => clusterProcess(dataDir)?.isReady !== false);
    return await action();
  } finally {
    rmSync(path, { force: true });
  }
}
