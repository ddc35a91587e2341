/** Removes the job finalizer from a pod. The pod may already be gone. */
import { ifFound, isApiError, keyOf, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ObjectClient } from "@sagong/client";
import { TRACKING } from "./job-pod.ts";

export async function removeTrackingFinalizer(client: ObjectClient, pod: Pod): Promise<void> {
  const { uid } = pod.metadata;
  const metadata = { uid, "$deleteFromPrimitiveList/finalizers": [TRACKING] };
  try {
    await client.patch(PODS, keyOf(pod), { metadata }, { type: "strategic-merge" });
  } catch (error) {
    if (isApiError(error, "NotFound")) return;
    // Conflict: another pod may have the same name now.
    if (!isApiError(error, "Conflict") || (await podExists(client, pod))) throw error;
  }
}

async function podExists(client: ObjectClient, pod: Pod): Promise<boolean> {
  const found = await ifFound(client.get(PODS, keyOf(pod)));
  return found !== undefined && found.metadata.uid === pod.metadata.uid;
}
