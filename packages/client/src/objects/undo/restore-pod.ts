/** Restores a pod. It is scheduled again, unless a user chose its node. */
import { NODES } from "@sagong/api";
import { isTree } from "@sagong/api/codec";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { CurrentObjects } from "./current-objects.js";
import type { RestoredObject } from "./restored-object.js";

/** Only the controller of the pod's job removes this finalizer. */
const JOB_TRACKING = "batch.kubernetes.io/job-tracking";

export async function restorePod(then: Pod, present: CurrentObjects): Promise<RestoredObject<Pod>> {
  const { nodeName, ephemeralContainers, ...rest } = then.spec ?? { containers: [] };
  const { ownerReferences = [], finalizers = [] } = then.metadata;
  const isOfJob = ownerReferences.some(({ kind }) => kind === "Job");
  const kept = isOfJob ? finalizers : finalizers.filter((one) => one !== JOB_TRACKING);
  const metadata = { ...then.metadata, finalizers: kept.length > 0 ? kept : undefined };
  const isChosen = nodeName !== undefined && isNodeChosen(then);
  const node = isChosen ? await present.get(NODES, { name: nodeName }) : undefined;
  const spec = node ? { ...rest, nodeName } : rest;
  const notes = [
    ...(isChosen && !node
      ? [`its node ${nodeName} no longer exists: the scheduler chooses another`]
      : []),
    ...(ephemeralContainers?.length ? ["its ephemeral containers are not created again"] : []),
  ];
  return { object: { ...then, metadata, spec }, notes };
}

/** The managed fields contain nodeName only if a user has set it, not after the scheduler's decision. */
function isNodeChosen({ metadata: { managedFields = [] } }: Pod): boolean {
  return managedFields.some(({ fieldsV1 }) => {
    const spec = isTree(fieldsV1) ? fieldsV1["f:spec"] : undefined;
    return isTree(spec) && "f:nodeName" in spec;
  });
}
