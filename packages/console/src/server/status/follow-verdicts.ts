/** Gives the rows of a table the states that `why` finds, so that all pages agree. */
import { qualifiedResource } from "@sagong/api";
import { sleep } from "@sagong/base";
import type { ServerResource } from "@sagong/client/objects";
import { type ClusterAccess, MAX_CHECKED_PODS } from "../cluster-access.ts";
import type { TableReflector } from "../tables/table-reflector.ts";

/** Every page has a table of namespaces, and events have no state of their own. */
const SKIPPED: ReadonlySet<string> = new Set(["namespaces", "events"]);
const PAUSE_MS = 3_000;

interface FollowedTable {
  readonly source: TableReflector;
  readonly resource: ServerResource;
  readonly namespace: string | undefined;
  readonly signal: AbortSignal;
}

/** Ends with the signal, or if there are too many pods to explain. Never rejects. */
export async function followVerdicts(
  cluster: ClusterAccess,
  { source, resource, namespace, signal }: FollowedTable,
): Promise<void> {
  if (SKIPPED.has(resource.resource)) return;
  await source.waitUntilLoaded();
  // With so many pods, a reading has no verdicts, and it would only slow down the table.
  if (qualifiedResource(resource) === "pods" && source.rows.size > MAX_CHECKED_PODS) return;
  while (!signal.aborted) {
    // After an error, the rows show their own states. The overview shows the error.
    const reading = await cluster.statuses.read(namespace, signal).catch(() => undefined);
    if (signal.aborted) return;
    source.setVerdicts(reading?.verdicts?.get(qualifiedResource(resource)) ?? new Map());
    if (reading && (cluster.isPast || !reading.verdicts)) return;
    await sleep(cluster.clock, PAUSE_MS, signal);
  }
}
