/** The pods that simulated nodes watch, and the fields that they keep of them. Pure. */
import type { Stored } from "@sagong/api";
import type { Pod, PodSpec, PodStatus } from "@sagong/api/gen/core-v1";
import { type Projection, refuseWrite, trimmed } from "@sagong/client/informer";

export const WATCHED_PODS: {
  readonly fieldSelector: string;
  readonly projection: Projection<Pod>;
} = {
  fieldSelector: "spec.nodeName!=",
  projection: {
    name: "simulated-nodes",
    project: (pod) => (isSummarized(pod) ? summaryOf(pod) : pod),
  },
};

/** Whether the informer keeps only a summary. Such a pod rarely needs another status. */
export function isSummarized({ metadata, spec, status }: Pod): boolean {
  return (
    status?.phase === "Running" &&
    metadata.deletionTimestamp === undefined &&
    !spec?.readinessGates?.length
  );
}

/** The fields that show whether the pod needs another status. */
function summaryOf({ metadata, spec, status }: Stored<Pod>): Stored<Pod> {
  const { name, namespace, uid, resourceVersion, deletionTimestamp } = metadata;
  const { generation, annotations, ownerReferences } = metadata;
  const { phase, podIP, observedGeneration } = status ?? {};
  const toJSON = refuseWrite;
  return {
    metadata: trimmed({
      name,
      namespace,
      uid,
      resourceVersion,
      deletionTimestamp,
      generation,
      annotations,
      ownerReferences,
      toJSON,
    }),
    spec: trimmed<PodSpec>({ nodeName: spec?.nodeName, readinessGates: undefined, toJSON }),
    status: trimmed<PodStatus>({ phase, podIP, observedGeneration, toJSON }),
  };
}
