/** Runs a cluster's simulated nodes, in the process that has started the cluster. */
import { join } from "node:path";
import { SIMULATED_TAINT } from "@sagong/api/extensions";
import { errorText, type Logger } from "@sagong/base";
import { streamLogger } from "@sagong/base/real";
import type { ObjectClient } from "@sagong/client";
import type { RunningComponent } from "@sagong/client/controller";
import { startSimulatedNodes } from "@sagong/controllers/simulated-nodes";
import { recordSimulatedNodes } from "../layout/cluster-record.ts";
import { componentKubeconfig } from "../layout/component-commands.ts";
import type { ClusterLayout } from "../layout/layout.ts";
import { ClusterError } from "../layout/options.ts";
import { connectAsAdmin } from "../layout/write-kubeconfigs.ts";
import type { WaitDependencies } from "../step-dependencies.ts";
import { LogFile } from "./log-file.ts";
import type { ProgressReporter } from "./progress.ts";

/** Resolves when the nodes are registered. Rejects with `ClusterError`. */
export async function runSimulatedNodes(
  { simulatedNodes: settings = { count: 0 }, nodes, isKept, dataDir }: ClusterLayout,
  dependencies: WaitDependencies & { readonly client: ObjectClient; readonly logger: Logger },
): Promise<RunningComponent> {
  // Beside real nodes, only pods that ask for it are simulated.
  const taints = [...(nodes.length > 0 ? [SIMULATED_TAINT] : []), ...(settings.taints ?? [])];
  let running: RunningComponent | undefined;
  try {
    running = await startSimulatedNodes({ ...settings, ...dependencies, taints });
    if (isKept) recordSimulatedNodes(dataDir, settings.count > 0 ? settings : undefined);
    return running;
  } catch (cause) {
    await running?.close();
    throw new ClusterError(`Cannot start the simulated nodes: ${errorText(cause)}`, { cause });
  }
}

/** The same for a cluster of processes, with a connection and a log file of their own. */
export async function connectSimulatedNodes(
  layout: ClusterLayout,
  { clock, signal, progress }: WaitDependencies & { readonly progress: ProgressReporter },
): Promise<RunningComponent> {
  const log = new LogFile(join(layout.logDir, "simulated-nodes.log"), progress);
  const logger = streamLogger({ level: "info", clock, write: (text) => log.write(text) });
  const { client } = connectAsAdmin(componentKubeconfig(layout, "simulated-nodes"), clock);
  let running: RunningComponent | undefined;
  const close = async (): Promise<void> => {
    await running?.close();
    await client.close();
    await log.close();
  };
  try {
    running = await runSimulatedNodes(layout, { client, clock, logger, signal });
  } catch (error) {
    await close();
    throw error;
  }
  return { close };
}
