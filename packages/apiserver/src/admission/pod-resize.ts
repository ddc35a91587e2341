/**
 * PodResizeValidator and NodeDeclaredFeatureValidator: refuse a resize if the pod's node is too
 * small or its agent is too old. These plug-ins change nothing.
 */
import { NODES } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { toMilliUnits, toWholeUnits } from "@sagong/api/meta";
import { podTotals } from "@sagong/api/types";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";

const RESIZES: Pick<AdmissionPlugin, "operations" | "resources" | "subresources"> = {
  operations: ["update"],
  resources: ["pods"],
  subresources: ["resize"],
};

export const POD_RESIZE_VALIDATOR: AdmissionPlugin = {
  ...RESIZES,
  name: "PodResizeValidator",
  validate: async (request, reader) => {
    if (!isResize(request)) return;
    const pod = request.object as Pod; // The resource determines the type, also below.
    const node = await nodeOf(request, reader);
    const missing = missingResources(pod, node);
    if (missing.length === 0) return;
    const why = `node didn't have enough allocatable resources: ${missing.join("; ")}`;
    throw admissionForbidden(request, why);
  },
};

export const NODE_DECLARED_FEATURE_VALIDATOR: AdmissionPlugin = {
  ...RESIZES,
  name: "NodeDeclaredFeatureValidator",
  validate: async (request, reader) => {
    if (!isResize(request)) return;
    const needed = neededFeatures(request.object as Pod, request.before as Pod);
    if (needed.length === 0) return;
    const node = await nodeOf(request, reader);
    const declared = node.status?.declaredFeatures ?? [];
    const missing = needed.filter((feature) => !declared.includes(feature));
    if (missing.length === 0) return;
    const name = JSON.stringify(node.metadata.name);
    const why = `pod update requires features ${missing.join(", ")} which are not available on node ${name}`;
    throw admissionForbidden(request, why);
  },
};

/** Whether the write changes the resources of a pod that has a node. */
function isResize({ context, object, before }: AdmissionRequest): boolean {
  const [pod, old] = [object, before] as (Pod | undefined)[];
  return (
    context.subresource === "resize" &&
    pod?.spec?.nodeName !== undefined &&
    !equalTrees(pod.spec, old?.spec)
  );
}

async function nodeOf(request: AdmissionRequest, reader: AdmissionReader): Promise<Node> {
  const { nodeName: name = "" } = (request.object as Pod).spec ?? {};
  const recalled = await reader.getCachedWithVersion(NODES, { name });
  const node = recalled?.object ?? (await reader.read(NODES, { name }));
  if (node) return node;
  throw admissionForbidden(request, `node ${JSON.stringify(name)} not found`);
}

const MEASURES = { cpu: toMilliUnits, memory: toWholeUnits } as const;

function missingResources({ spec }: Pod, { status }: Node): readonly string[] {
  if (!spec) return [];
  const requests = podTotals(spec, "requests");
  return Object.entries(MEASURES).flatMap(([name, measure]) => {
    const requested = measure(requests[name]) + measure(spec.overhead?.[name]);
    const allocatable = measure(status?.allocatable?.[name]);
    if (requested <= allocatable) return [];
    return [`${name}, requested: ${requested}, allocatable: ${allocatable}`];
  });
}

/**
 * Returns the features that the node's agent needs for the change. They are named after Kubernetes'
 * feature gates.
 */
function neededFeatures({ spec: now }: Pod, { spec: before }: Pod): readonly string[] {
  const isInitResized = (now?.initContainers ?? []).some(
    ({ restartPolicy, resources }, i) =>
      restartPolicy !== "Always" && !equalTrees(resources, before?.initContainers?.[i]?.resources),
  );
  return [
    ...(equalTrees(now?.resources, before?.resources)
      ? []
      : ["InPlacePodLevelResourcesVerticalScaling"]),
    ...(isInitResized ? ["InPlacePodVerticalScalingInitContainers"] : []),
  ];
}
