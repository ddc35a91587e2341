/** Creates, updates and removes Node objects until they match the settings. */
import { ifFound, isApiError, keyOf, NODES, PODS, type Stored } from "@sagong/api";
import { isSimulatedNode, SIMULATED } from "@sagong/api/extensions";
import type { Node } from "@sagong/api/gen/core-v1";
import { BY_NODE, type ControllerContext } from "@sagong/client/controller";
import {
  hasTemplate,
  newNode,
  nodeNameOf,
  nodeNumberOf,
  type SimulatedNodeSettings,
  withTemplate,
} from "./node-object.ts";
import { WATCHED_PODS } from "./watched-pods.ts";

const PARALLEL_REQUESTS = 64;
/** Maximum attempts to update a node that controllers are changing. */
const MAX_TRIES = 10;

/** Rejects with `ApiError` if the API server refuses a label, a taint or a quantity. */
export async function registerNodes(
  settings: SimulatedNodeSettings,
  context: ControllerContext,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { items } = await context.client.list(NODES, { signal });
  const existing = new Map(items.map((node) => [node.metadata.name, node]));
  const numbers = Array.from({ length: settings.count }, (_, i) => i + 1);
  await inBatches(numbers, signal, async (number) => {
    const name = nodeNameOf(number);
    const node = existing.get(name);
    if (!node) await context.client.create(NODES, newNode(number, settings, context.nowText()));
    else if (!isSimulatedNode(node))
      throw new Error(`node ${name} exists, and does not have the label ${SIMULATED}=true`);
    else if (!hasTemplate(node, settings)) await updateNode(name, settings, context);
  });
  const surplus = items.filter(
    (node) => isSimulatedNode(node) && (nodeNumberOf(node.metadata.name) ?? 0) > settings.count,
  );
  await inBatches(surplus, signal, (node) => removeNode(node, context));
}

async function updateNode(
  name: string,
  settings: SimulatedNodeSettings,
  { client }: ControllerContext,
): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      // The status comes first, because the second write marks the settings as applied.
      const node = await client.get(NODES, { name });
      const { status } = withTemplate(node, settings);
      const resized = await client.update(NODES, { ...node, status }, { subresource: "status" });
      await client.update(NODES, withTemplate(resized, settings));
      return;
    } catch (error) {
      if (!isApiError(error, "Conflict") || tries === MAX_TRIES) throw error;
    }
  }
}

/** Deletes the node's pods, too. The pod garbage collector would wait a minute. */
async function removeNode({ metadata }: Stored<Node>, context: ControllerContext): Promise<void> {
  const { client } = context;
  await ifFound(client.delete(NODES, { name: metadata.name }));
  const pods = [...context.informer(PODS, WATCHED_PODS).index(BY_NODE).get(metadata.name)];
  for (const pod of pods) await ifFound(client.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0 }));
}

async function inBatches<T>(
  items: readonly T[],
  signal: AbortSignal | undefined,
  work: (item: T) => Promise<void>,
): Promise<void> {
  for (let i = 0; i < items.length; i += PARALLEL_REQUESTS) {
    signal?.throwIfAborted();
    await Promise.all(items.slice(i, i + PARALLEL_REQUESTS).map(work));
  }
}
