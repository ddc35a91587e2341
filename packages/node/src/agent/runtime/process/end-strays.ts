/** Ends containers of this runtime whose folders were removed. Nothing else would end them. */
import { basename, dirname } from "node:path";
import { type Clock, delay, type Logger } from "@sagong/base";
import { identifyProcess, isSameProcess, signalProcess } from "@sagong/base/real";
import { findWrappers } from "./container-processes.ts";

/** Grace period for stray containers: the kubelet's minimum. */
const STRAY_GRACE_MS = 2_000;
const STRAY_POLL_MS = 20;

export interface KnownContainers {
  /** The folder that holds one subfolder per container. */
  readonly containersDir: string;
  readonly isKnown: (containerId: string) => boolean;
}

export async function killOrphanedContainers(
  { containersDir, isKnown }: KnownContainers,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): Promise<void> {
  const strays = [...findWrappers()].flatMap(([pid, folder]) => {
    const isOurs = dirname(folder) === containersDir;
    return isOurs && !isKnown(basename(folder)) ? (identifyProcess(pid) ?? []) : [];
  });
  for (const { pid } of strays) {
    logger.warn("ending a container whose folder was removed", { pid });
    signalProcess(-pid, "SIGTERM");
  }
  const killAtMs = clock.monotonicMs() + STRAY_GRACE_MS;
  while (strays.some(isSameProcess) && clock.monotonicMs() < killAtMs) {
    await delay(clock, STRAY_POLL_MS);
  }
  for (const stray of strays) if (isSameProcess(stray)) signalProcess(-stray.pid, "SIGKILL");
}
