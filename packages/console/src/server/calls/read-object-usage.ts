/** Reads the last hour's usage of a node, of a pod, or of all pods that an object selects. */
import type { UsageReport } from "@sagong/client/agent";
import { podSelector, readUsage } from "@sagong/client/objects";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { ClusterAccess } from "../cluster-access.ts";

export async function readObjectUsage(
  place: ObjectLocation,
  cluster: ClusterAccess,
): Promise<UsageReport> {
  const { calls } = cluster.session;
  const { resource, key } = await cluster.locate(place);
  const { namespace = "", name } = key;
  if (place.type === "nodes") return readUsage(calls, { kind: "nodes", name });
  if (place.type === "pods") return readUsage(calls, { kind: "pod", namespace, name });
  const labelSelector = podSelector(await calls.get(resource, key));
  if (labelSelector === undefined) return { notes: ["This object selects no pods."] };
  return readUsage(calls, { kind: "pods", namespace, labelSelector });
}
