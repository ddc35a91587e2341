/** Calculates what the scheduler needs to know about many running pods. Pure. */
import type { Stored } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type PodInfo, podInfoOf } from "@sagong/scheduler/framework";

/** Replicas follow each other in a list, and share their values. No pod may be terminating. */
export function podInfosOf(pods: readonly Stored<Pod>[]): readonly PodInfo[] {
  let last: { readonly inputs: unknown; readonly info: PodInfo } | undefined;
  return pods.map((pod) => {
    const inputs = inputsOf(pod);
    if (!last || !equalTrees(last.inputs, inputs)) last = { inputs, info: podInfoOf(pod) };
    return { ...last.info, key: pod.metadata.uid, pod };
  });
}

function inputsOf({ metadata, spec, status }: Pod): unknown {
  const inputs: unknown[] = [metadata.namespace, metadata.labels, spec?.affinity, spec?.overhead];
  inputs.push(spec?.resources, status?.resources, spec?.containers.length);
  for (const one of [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])])
    inputs.push(one.resources, one.ports, one.restartPolicy);
  for (const one of [
    ...(status?.initContainerStatuses ?? []),
    ...(status?.containerStatuses ?? []),
  ])
    inputs.push(one.resources, one.allocatedResources);
  return inputs;
}
