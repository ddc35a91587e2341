import { EVENTS, type KubeObject } from "@sagong/api";
import type { Event } from "@sagong/api/gen/core-v1";
import type { ApiCalls } from "./api-calls.ts";

/** Events of an object, oldest first. */
export async function objectEvents(
  { calls }: { readonly calls: Pick<ApiCalls, "list"> },
  { kind, metadata }: KubeObject,
): Promise<readonly Event[]> {
  const { name = "", namespace, uid } = metadata;
  // A node's agent may give the node's name as the UID.
  const isNamedByUid = uid !== undefined && kind !== "Node";
  const fields = [
    `involvedObject.name=${name}`,
    ...(namespace === undefined ? [] : [`involvedObject.namespace=${namespace}`]),
    ...(kind === "Node" ? ["involvedObject.kind=Node"] : []),
    ...(isNamedByUid ? [`involvedObject.uid=${uid}`] : []),
  ];
  const { items } = await calls.list(EVENTS, { namespace, fieldSelector: fields.join(",") });
  const events = items as readonly Event[]; // The resource determines the type.
  const time = (event: Event): string =>
    event.lastTimestamp ?? event.eventTime ?? event.metadata.creationTimestamp ?? "";
  return events.toSorted((a, b) => (time(a) < time(b) ? -1 : time(a) > time(b) ? 1 : 0));
}
