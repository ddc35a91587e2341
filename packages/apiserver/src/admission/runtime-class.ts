/**
 * RuntimeClass: applies the pod's runtime class, which defines additional resource usage and
 * suitable nodes. Sets `spec.overhead`, `spec.nodeSelector` and `spec.tolerations`.
 */
import { mergeTolerations, RUNTIME_CLASSES } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { RuntimeClass } from "@sagong/api/gen/node-v1";
import { amountOf } from "@sagong/api/types";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";

export const RUNTIME_CLASS: AdmissionPlugin = {
  name: "RuntimeClass",
  operations: ["create"],
  resources: ["pods"],
  admit: (request, reader) => {
    const pod = request.object as Pod; // The plug-in runs only for this resource.
    const { runtimeClassName: name, overhead } = pod.spec ?? {};
    if (name) return applyRuntimeClass(request, name, reader);
    if (overhead === undefined) return pod;
    const why =
      "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead";
    throw admissionForbidden(request, why);
  },
};

async function applyRuntimeClass(
  request: AdmissionRequest,
  name: string,
  reader: AdmissionReader,
): Promise<Pod> {
  const pod = request.object as Pod; // The plug-in runs only for pods.
  const found = await reader.read(RUNTIME_CLASSES, { name });
  if (!found)
    throw admissionForbidden(
      request,
      `pod rejected: RuntimeClass ${JSON.stringify(name)} not found`,
    );
  const overhead = found.overhead?.podFixed;
  if (pod.spec?.overhead && !isSameOverhead(pod.spec.overhead, overhead ?? {})) {
    const why = overhead
      ? "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead"
      : "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead";
    throw admissionForbidden(request, why);
  }
  const spec = { containers: [], ...pod.spec, ...mergeScheduling(request, found) };
  return { ...pod, spec: overhead ? { ...spec, overhead } : spec };
}

type Amounts = Readonly<Record<string, string>>;

function isSameOverhead(a: Amounts, b: Amounts): boolean {
  const names = [...new Set([...Object.keys(a), ...Object.keys(b)])];
  return names.every((name) => name in a && name in b && amountOf(a[name]) === amountOf(b[name]));
}

function mergeScheduling(
  request: AdmissionRequest,
  { scheduling }: RuntimeClass,
): Pick<NonNullable<Pod["spec"]>, "nodeSelector" | "tolerations"> {
  if (!scheduling) return {};
  const { spec } = request.object as Pod; // The plug-in runs only for pods.
  const { nodeSelector = {}, tolerations = [] } = scheduling;
  const own = spec?.nodeSelector ?? {};
  for (const [key, value] of Object.entries(nodeSelector)) {
    if (own[key] === undefined || own[key] === value) continue;
    const why = `conflict: runtimeClass.scheduling.nodeSelector[${key}] = ${value}; pod.spec.nodeSelector[${key}] = ${own[key]}`;
    throw admissionForbidden(request, why);
  }
  return {
    nodeSelector: { ...own, ...nodeSelector },
    tolerations: mergeTolerations(spec?.tolerations ?? [], tolerations),
  };
}
