/** Ports on which the processes of a pod listen. Helps to find out why a service does not answer. */
import { findPod, type PodLookup, type PodRequest } from "../find-pod.ts";
import type { Listener } from "../runtime/model/port-holders.ts";

export interface PodListeners {
  readonly podRef: { readonly name: string; readonly namespace: string; readonly uid: string };
  readonly listeners: readonly Listener[];
}

export type FoundListeners = PodListeners | { readonly error: string; readonly code: 404 | 501 };

/** Returns an error message if the ports are not known. */
export async function findPodListeners(
  request: PodRequest,
  lookup: PodLookup,
): Promise<FoundListeners> {
  const { namespace, pod: name } = request;
  const { runtime } = lookup;
  if (!runtime.findListeners) {
    return { code: 501, error: "this machine does not report the ports on which processes listen" };
  }
  const sandbox = (await findPod(request, lookup))?.sandbox;
  if (!sandbox) return { code: 404, error: `pod "${namespace}/${name}" does not run on this node` };
  const podRef = { name, namespace, uid: sandbox.config.uid };
  return { podRef, listeners: await runtime.findListeners(sandbox.id) };
}
