import { objectEvents } from "@sagong/client/objects";
import type { ObjectEvent, ObjectLocation } from "../../protocol/objects.ts";
import type { ClusterAccess } from "../cluster-access.ts";

export async function listEvents(
  place: ObjectLocation,
  cluster: ClusterAccess,
): Promise<readonly ObjectEvent[]> {
  const { session } = cluster;
  const { resource, key } = await cluster.locate(place);
  const events = await objectEvents(session, await session.calls.get(resource, key));
  const listed = events.toReversed().map((event) => {
    const time =
      event.series?.lastObservedTime ??
      event.lastTimestamp ??
      event.eventTime ??
      event.metadata.creationTimestamp ??
      "";
    return {
      atMs: Date.parse(time),
      isWarning: event.type === "Warning",
      reason: event.reason ?? "",
      message: event.message ?? "",
      count: event.series?.count ?? event.count ?? 1,
    };
  });
  return mergeRepeats(listed);
}

/** Adds the count of each repeat to the first event that says the same. */
function mergeRepeats(events: readonly ObjectEvent[]): readonly ObjectEvent[] {
  const merged = new Map<string, ObjectEvent>();
  for (const event of events) {
    const key = JSON.stringify([event.isWarning, event.reason, event.message]);
    const first = merged.get(key);
    merged.set(key, first ? { ...first, count: first.count + event.count } : event);
  }
  return [...merged.values()];
}
