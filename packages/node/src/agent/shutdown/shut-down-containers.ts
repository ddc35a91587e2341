/** Stops all containers of a node that shuts down (KEP-2000), in the order of shutdown-waves.ts. */
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText, type Logger } from "@sagong/base";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { planShutdownGroups } from "./shutdown-waves.ts";
import { saveStoppedContainers } from "../pods/stopped-containers.ts";

export interface ShutdownOptions {
  /** Total time for all containers. */
  readonly graceMs: number;
  /** Part of the time for critical pods. Default: a quarter. */
  readonly criticalMs: number | undefined;
  readonly dataDir: string;
}

/** Default share of the shutdown grace period for critical pods. */
const CRITICAL_SHARE = 1 / 4;

export async function shutDownContainers(
  pods: readonly Pod[],
  { graceMs, criticalMs = graceMs * CRITICAL_SHARE, dataDir }: ShutdownOptions,
  { runtime, logger }: { readonly runtime: ContainerRuntime; readonly logger: Logger },
): Promise<void> {
  const all = await runtime.listContainers();
  try {
    saveStoppedContainers(dataDir, all);
  } catch (error) {
    // A full disk must not keep the containers running.
    logger.warn("stopped containers could not be recorded", { error: errorText(error) });
  }
  // Includes containers that are just starting: nothing else would stop them.
  const left = all.filter(({ phase }) => phase !== "exited");
  logger.info("shutting containers down", { count: left.length, graceMs });
  const sandboxes = await runtime.listPodSandboxes();
  const running = left.map(({ id: containerId, sandboxId }) => {
    const uid = sandboxes.find(({ id }) => id === sandboxId)?.config.uid;
    return { containerId, pod: pods.find(({ metadata }) => metadata.uid === uid) };
  });
  for (const wave of planShutdownGroups(running, { graceMs, criticalMs })) {
    await Promise.all(wave.map((one) => runtime.stopContainer(one.containerId, one.graceMs)));
  }
}
