/**
 * Tells the cluster that this node shuts down (KEP-2000), before its containers end:
 *
 * 1. The node becomes unready, and gets no new pods.
 * 2. Its pods become unready.
 * 3. Their endpoints leave the services, so that requests go to other nodes.
 *
 * A shutdown never depends on the API server: the time for all this is limited.
 */
import { ENDPOINT_SLICES, keyOf, keyText, NODES } from "@sagong/api";
import { REAL_NODES } from "@sagong/api/extensions";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { type Clock, errorText, type Logger, untilAborted } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { Heartbeat } from "../node-status/heartbeat.ts";
import type { StatusManager } from "../pods/status-manager.ts";

export interface AnnouncementOptions {
  readonly nodeName: string;
  /** Address of this node. */
  readonly address: string;
  readonly limitMs: number;
}

export interface AnnouncementDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly heartbeat: Pick<Heartbeat, "reportShutdown"> | undefined;
  readonly statuses: Pick<StatusManager, "markAllUnready">;
}

export async function announceShutdown(
  options: AnnouncementOptions,
  dependencies: AnnouncementDependencies,
): Promise<void> {
  const { clock, logger } = dependencies;
  const limit = new AbortController();
  const { signal } = limit;
  const timer = clock.schedule(options.limitMs, () => limit.abort(new Error("timeout")));
  try {
    await untilAborted(announce(options, dependencies, signal), signal);
  } catch (error) {
    logger.warn("containers end before the cluster knows it", { error: errorText(error) });
  } finally {
    timer.cancel();
    limit.abort(new Error("closed")); // Ends what still runs after a timeout.
  }
}

async function announce(
  { nodeName, address }: AnnouncementOptions,
  { client, heartbeat, statuses }: AnnouncementDependencies,
  signal: AbortSignal,
): Promise<void> {
  await heartbeat?.reportShutdown(signal);
  await statuses.markAllUnready(signal);
  if (await hasOtherMachines(client, address, signal)) {
    await waitForEndpointRemoval(client, nodeName, signal);
  }
}

/**
 * Whether the cluster has nodes on other machines. Nodes with the same address share a machine, and
 * usually stop together.
 */
async function hasOtherMachines(
  client: ObjectClient,
  address: string,
  signal: AbortSignal,
): Promise<boolean> {
  const { items } = await client.list(NODES, {
    labelSelector: REAL_NODES,
    resourceVersion: "0",
    signal,
  });
  return items.some(({ status }) => {
    const { addresses = [], conditions = [] } = status ?? {};
    const isReady = conditions.some((one) => one.type === "Ready" && one.status === "True");
    return isReady && !addresses.some((one) => one.address === address);
  });
}

/** Resolves when no service sends requests to this node's pods any more. */
async function waitForEndpointRemoval(
  client: ObjectClient,
  nodeName: string,
  signal: AbortSignal,
): Promise<void> {
  const serving = new Set<string>();
  let isComplete = false;
  const options = { sendInitialEvents: true, allowWatchBookmarks: true, signal };
  for await (const { type, object } of client.watch(ENDPOINT_SLICES, options)) {
    if (type === "BOOKMARK") isComplete = true;
    else if (type !== "DELETED" && hasEndpointOnNode(object, nodeName))
      serving.add(keyText(keyOf(object)));
    else serving.delete(keyText(keyOf(object)));
    if (isComplete && serving.size === 0) return;
  }
}

const MANAGED_BY = "endpointslice.kubernetes.io/managed-by";

/**
 * Whether the slice has a serving endpoint on this node. Slices of other controllers are ignored,
 * because they do not follow the readiness of pods.
 */
function hasEndpointOnNode({ metadata, endpoints }: EndpointSlice, nodeName: string): boolean {
  if (metadata.labels?.[MANAGED_BY] !== "endpointslice-controller.k8s.io") return false;
  return (endpoints ?? []).some(
    (endpoint) => endpoint.nodeName === nodeName && endpoint.conditions?.serving !== false,
  );
}
