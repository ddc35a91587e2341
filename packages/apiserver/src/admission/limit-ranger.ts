/**
 * LimitRanger limits the resources of individual pods and claims in a namespace. It also sets
 * default requests and limits in the containers' `resources`, and records these defaults in an
 * annotation.
 */
import { LIMIT_RANGES } from "@sagong/api";
import type { Container, LimitRange, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import type { ResourceList } from "@sagong/api/types";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";
import { validateClaimLimits, validatePodLimits } from "./limit-range-rules.ts";

const ANNOTATION = "kubernetes.io/limit-ranger";

export const LIMIT_RANGER: AdmissionPlugin = {
  name: "LimitRanger",
  operations: ["create", "update"],
  resources: ["pods", "persistentvolumeclaims"],
  subresources: ["resize"],
  admit: async (request, reader) => {
    if (!isPod(request)) return request.object;
    const ranges = await rangesFor(request, reader);
    return ranges.reduce(withDefaults, request.object as Pod); // The resource determines the type.
  },
  validate: async (request, reader) => {
    for (const range of await rangesFor(request, reader)) {
      const errors = isPod(request)
        ? validatePodLimits(request.object as Pod, range) // The resource determines the type, also below.
        : validateClaimLimits(request.object as PersistentVolumeClaim, range);
      if (errors.length > 0) throw admissionForbidden(request, joinErrors(errors));
    }
  },
};

function isPod({ kind }: AdmissionRequest): boolean {
  return kind.resource === "pods";
}

/**
 * The limit ranges that apply to the write. Existing pods are checked only on a resize. Terminating
 * objects are not checked.
 */
async function rangesFor(
  request: AdmissionRequest,
  reader: AdmissionReader,
): Promise<readonly LimitRange[]> {
  const { operation, context, before, object } = request;
  const isKept = isPod(request) && operation === "update" && context.subresource === undefined;
  if (isKept || before?.metadata.deletionTimestamp !== undefined) return [];
  return reader.list(LIMIT_RANGES, object.metadata.namespace);
}

/** Joins several errors like Kubernetes. */
function joinErrors(errors: readonly string[]): string {
  const different = [...new Set(errors)];
  return different.length === 1 ? (different[0] ?? "") : `[${different.join(", ")}]`;
}

function withDefaults(pod: Pod, range: LimitRange): Pod {
  if (!pod.spec) return pod;
  const ofContainers = (range.spec?.limits ?? []).filter(({ type }) => type === "Container");
  const requests: ResourceList = Object.assign(
    {},
    ...ofContainers.map((one) => one.defaultRequest),
  );
  const most: ResourceList = Object.assign({}, ...ofContainers.map((one) => one.default));
  const defaults: string[] = [];
  const completed = (container: Container, what: string): Container => {
    const { resources = {}, name } = container;
    const added = {
      requests: missingDefaults(resources.requests, requests),
      limits: missingDefaults(resources.limits, most),
    };
    for (const list of ["requests", "limits"] as const) {
      const names = Object.keys(added[list]).toSorted();
      const noun = list === "requests" ? "request" : "limit";
      if (names.length > 0) defaults.push(`${names.join(", ")} ${noun} for ${what} ${name}`);
    }
    return { ...container, resources: { ...resources, ...mergeResources(resources, added) } };
  };
  const containers = pod.spec.containers.map((one) => completed(one, "container"));
  const initContainers = pod.spec.initContainers?.map((one) => completed(one, "init container"));
  if (defaults.length === 0) return pod;
  const annotations = {
    ...pod.metadata.annotations,
    [ANNOTATION]: `LimitRanger plugin set: ${defaults.join("; ")}`,
  };
  return {
    ...pod,
    metadata: { ...pod.metadata, annotations },
    spec: { ...pod.spec, containers, ...(initContainers && { initContainers }) },
  };
}

function missingDefaults(list: ResourceList = {}, defaults: ResourceList): ResourceList {
  return Object.fromEntries(Object.entries(defaults).filter(([name]) => list[name] === undefined));
}

interface RequestsAndLimits {
  readonly requests?: ResourceList | undefined;
  readonly limits?: ResourceList | undefined;
}

function mergeResources(given: RequestsAndLimits, added: RequestsAndLimits): RequestsAndLimits {
  const both = (["requests", "limits"] as const).map((list) => [
    list,
    { ...given[list], ...added[list] },
  ]);
  return Object.fromEntries(both.filter(([, list]) => Object.keys(list ?? {}).length > 0));
}
