/** Runs any number of simulated nodes, with five watches and one periodic timer. */
import { setMaxListeners } from "node:events";
import { NODES } from "@sagong/api";
import { SIMULATED } from "@sagong/api/extensions";
import { type Clock, type Logger, seededRandom } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { ControllerContext, type RunningComponent } from "@sagong/client/controller";
import { Heartbeats } from "./heartbeats.ts";
import type { SimulatedNodeSettings } from "./node-object.ts";
import { registerNodes } from "./register-nodes.ts";
import { SimulatedPods } from "./simulated-pods.ts";

export interface SimulatedNodesOptions extends SimulatedNodeSettings {
  /** A client with all rights. */
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Aborts the start. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Resolves when the nodes `simulated-1` to `simulated-<count>` are registered, and those of an
 * earlier start with higher numbers are removed. Closing leaves all objects as they are.
 */
export async function startSimulatedNodes(
  options: SimulatedNodesOptions,
): Promise<RunningComponent> {
  const { client, clock, logger, signal } = options;
  const context = new ControllerContext({ client, clock, logger, random: seededRandom(0) });
  const closing = new AbortController();
  setMaxListeners(0, closing.signal); // Each running request adds a listener.
  const nodes = context.informer(NODES, { labelSelector: `${SIMULATED}=true` });
  const controllers = [
    new Heartbeats(context, nodes, closing.signal),
    new SimulatedPods(context, nodes, closing.signal),
  ];
  const close = async (): Promise<void> => {
    const closed = Promise.all(controllers.map((one) => one.close()));
    closing.abort(new Error("closed"));
    await closed;
    await context.close();
  };
  try {
    await context.waitForSync(signal);
    // Registering thousands of nodes takes a while, and the first ones need heartbeats meanwhile.
    for (const controller of controllers) controller.start();
    await registerNodes(options, context, signal);
  } catch (error) {
    await close();
    throw error;
  }
  return { close };
}
