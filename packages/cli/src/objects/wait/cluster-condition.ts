/** The command `sagong wait --for=cluster`. */
import { resolve } from "node:path";
import { type Clock, delay } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { withTimeout } from "@sagong/client/session";
import { readContainerRecord } from "@sagong/orchestrator/in-container";
import { clusterProcess, Progress } from "@sagong/orchestrator/parts";

const POLL_MS = 50;

/**
 * A missing data folder is not an error, because a script may have only just started the cluster.
 */
export async function waitForClusterReady(
  { dataDir, timeoutMs }: { readonly dataDir: string; readonly timeoutMs: number },
  io: Pick<Io, "out" | "err" | "env" | "signal">,
): Promise<void> {
  const folder = resolve(dataDir);
  const clock = realClock();
  const message = (): string => {
    const state = clusterProcess(folder) ? "is not ready yet" : "does not run (sagong start)";
    return `timed out waiting for the condition on cluster: the cluster in ${folder} ${state}`;
  };
  const limit = { ms: Math.max(1, timeoutMs), message };
  await withTimeout({ clock, signal: io.signal }, limit, async (signal) => {
    const context = { ...io, clock, signal };
    while (!clusterProcess(folder)?.isReady && !(await isReadyInContainer(folder, context)))
      await delay(clock, POLL_MS, signal);
    io.out("cluster condition met\n");
  });
}

async function isReadyInContainer(
  folder: string,
  io: Pick<Io, "err" | "env" | "signal"> & { readonly clock: Clock },
): Promise<boolean> {
  if (!readContainerRecord(folder)?.wasReady) return false;
  const { ContainerCluster } = await import("@sagong/orchestrator/in-container");
  const cluster = ContainerCluster.find(folder, { io, progress: new Progress(io, io.clock) });
  return (await cluster?.isRunning()) ?? false;
}
