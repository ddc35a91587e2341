/**
 * Lets commands that need a folder's cluster take turns, so that only the first one starts it. The
 * folder's lock cannot do that: it is free between a command's checks and the start of the
 * cluster's own process.
 */
import { linkSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { delay, hasCode } from "@sagong/base";
import { identifyProcess, isSameProcess, type ProcessIdentity } from "@sagong/base/real";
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
  await waitUntil(() => tryTakeTurn(dataDir, path));
  try {
    // `sagong start` takes no turn, and a cluster outlives a command that was killed in its turn.
    await waitUntil(() => clusterProcess(dataDir)?.isReady !== false);
    return await action();
  } finally {
    rmSync(path, { force: true });
  }
}

/** Removes the turn of a dead process, so that the next try succeeds. */
function tryTakeTurn(dataDir: string, path: string): boolean {
  const own = join(dataDir, `${LOCK}.${process.pid}`);
  writeFileSync(own, JSON.stringify(identifyProcess(process.pid)));
  try {
    linkSync(own, path);
    return true;
  } catch (error) {
    if (!hasCode(error, "EEXIST")) throw error;
    if (isAbandoned(path)) rmSync(path, { force: true });
    return false;
  } finally {
    rmSync(own, { force: true });
  }
}

function isAbandoned(path: string): boolean {
  try {
    return !isSameProcess(JSON.parse(readFileSync(path, "utf8")) as ProcessIdentity); // Written by this module.
  } catch (error) {
    if (hasCode(error, "ENOENT")) return false; // The turn has just ended.
    if (error instanceof SyntaxError) return true; // A power failure has left an empty file.
    throw error;
  }
}
