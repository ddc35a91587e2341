/** The command `sagong wait --for=cluster`. */
import { resolve } from "node:path";
import { delay } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { withTimeout } from "@sagong/client/session";
import { isContainerRunning, readContainerRecord } from "@sagong/orchestrator/in-container";
import { clusterProcess } from "@sagong/orchestrator/parts";

const POLL_MS = 50;

/**
 * A missing data folder is not an error, because a script may have only just started the cluster.
 */
export async function waitForClusterReady(
  { dataDir, timeoutMs }: { readonly dataDir: string; readonly timeoutMs: number },
  io: Pick<Io, "out" | "env" | "signal">,
): Promise<void> {
  const folder = resolve(dataDir);
  const clock = realClock();
  const message = (): string => {
    const state = clusterProcess(folder) ? "is not ready yet" : "does not run (sagong start)";
    return `timed out waiting for the condition on cluster: the cluster in ${folder} ${state}`;
  };
  const limit = { ms: Math.max(1, timeoutMs), message };
  await withTimeout({ clock, signal: io.signal }, limit, async (signal) => {
    while (!clusterProcess(folder)?.isReady && !(await isReadyInContainer(folder, io.env)))
      await delay(clock, POLL_MS, signal);
    io.out("cluster condition met\n");
  });
}

async function isReadyInContainer(folder: string, env: Io["env"]): Promise<boolean> {
  return readContainerRecord(folder)?.wasReady === true && isContainerRunning(folder, env);
}
