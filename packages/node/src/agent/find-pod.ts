/** Finds the pod that a request to the agent's server names. */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodSandbox } from "./runtime/model/pod-sandbox.ts";
import type { ContainerRuntime } from "./runtime/runtime.ts";

export interface PodRequest {
  readonly namespace: string;
  readonly pod: string;
  /** Default: the newest pod with this name. */
  readonly uid?: string | undefined;
}

export interface PodLookup {
  readonly runtime: ContainerRuntime;
  /** Returns the pods that are on this node now, the newest last. */
  readonly pods: () => readonly Pod[];
}

/** Returns undefined if the pod is not on this node. */
export async function findPod(
  { namespace, pod: name, uid }: PodRequest,
  { runtime, pods }: PodLookup,
): Promise<{ readonly pod: Pod; readonly sandbox: PodSandbox | undefined } | undefined> {
  const pod = pods().findLast(
    ({ metadata }) =>
      metadata.name === name &&
      metadata.namespace === namespace &&
      (uid === undefined || metadata.uid === uid),
  );
  if (!pod) return undefined;
  const sandboxes = await runtime.listPodSandboxes();
  return { pod, sandbox: sandboxes.find(({ config }) => config.uid === pod.metadata.uid) };
}
