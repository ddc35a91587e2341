/**
 * Rotates the logs of running containers when they are full. A CRI runtime writes logs, but does
 * not rotate them.
 */
import { RuntimeService } from "@sagong/api/gen/grpc/cri";
import { type Clock, errorText, type Logger, sleep } from "@sagong/base";
import { rotateLog } from "../records/rotate-log.ts";
import { RuntimeError } from "../runtime.ts";
import type { ContainerStates } from "./container-states.ts";
import { type CriConnection, UNREACHABLE } from "./cri-connection.ts";

export interface LogRotationDependencies {
  readonly connection: CriConnection;
  readonly containers: ContainerStates;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The kubelet's interval (containerLogMonitorInterval). */
const ROTATE_MS = 10_000;

/** Runs until `signal` is aborted. Never rejects. */
export async function rotateLogs(
  dependencies: LogRotationDependencies,
  signal: AbortSignal,
): Promise<void> {
  const { clock, logger } = dependencies;
  for (;;) {
    await sleep(clock, ROTATE_MS, signal);
    if (signal.aborted) return;
    await rotateOnce(dependencies).catch((error: unknown) => {
      // runtime-watch.ts already reports an unreachable runtime.
      if (error instanceof RuntimeError && error.reason === UNREACHABLE) return;
      logger.warn("a container's log cannot be rotated", { error: errorText(error) });
    });
  }
}

async function rotateOnce({ connection, containers }: LogRotationDependencies): Promise<void> {
  const { reopenContainerLog } = RuntimeService.methods;
  for (const { state } of await containers.list()) {
    if (state.phase !== "running") continue;
    const { id: containerId, logPath } = state;
    await rotateLog(logPath, () => connection.callIfExists(reopenContainerLog, { containerId }));
  }
}
