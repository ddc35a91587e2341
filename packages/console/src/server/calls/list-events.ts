import { objectEvents } from "@sagong/client/objects";
import type { ObjectEvent, ObjectLocation } from "../../protocol/objects.js";
import type { ClusterAccess } from "../cluster-access.js";

export async function listEvents(
  place: ObjectLocation,
  cluster: ClusterAccess,
): Promise<readonly ObjectEvent[]> {
  const { session } = cluster;
  const { resource, key } = await cluster.locate(place);
  const events = await objectEvents(session, await session.calls.get(resource, key));
  return events.toReversed().map((event) => {
    const time = event.lastTimestamp ?? event.eventTime ?? event.metadata.creationTimestamp ?? "";
    return {
      atMs: Date.parse(time),
      isWarning: event.type === "Warning",
      reason: event.reason ?? "",
      message: event.message ?? "",
      count: event.series?.count ?? event.count ?? 1,
    };
  });
}
