/**
 * Turns a pod's extended resources, such as `example.com/gpu: 1`, into a claim for devices of a
 * class (KEP-5004). A node that has the resource from a device plug-in needs no claim. Pure.
 */
import { allContainers, type Stored } from "@sagong/api";
import type { ContainerExtendedResourceRequest, Node, Pod } from "@sagong/api/gen/core-v1";
import type { ResourceClaim } from "@sagong/api/gen/resource-v1";
import { amountsOf } from "../../framework/amounts.ts";
import type { DeviceView } from "../../framework/cluster-view.ts";

/** Every class can be requested with this prefix and its name. */
const CLASS_PREFIX = "deviceclass.resource.kubernetes.io/";
/** Leaves room for the suffix in a name of 253 characters. */
const MAX_NAME_PREFIX = 220;

export interface ExtendedClaim {
  /** Not stored yet. Until then, it has the pod's UID. */
  readonly claim: Stored<ResourceClaim>;
  readonly requestMappings: readonly ContainerExtendedResourceRequest[];
}

/** Names of the pod's resources that a device class could provide. */
export function extendedResourcesOf(pod: Pod): readonly string[] {
  return allContainers(pod).flatMap(({ resources }) =>
    Object.keys(resources?.requests ?? {}).filter((name) => name.includes("/")),
  );
}

/** Name of the class that provides a resource. The newest class wins, then the first by name. */
export function classOfResource(resource: string, devices: DeviceView): string | undefined {
  return devices
    .classes()
    .filter(({ metadata, spec }) =>
      [spec.extendedResourceName, CLASS_PREFIX + metadata.name].includes(resource),
    )
    .map(({ metadata: { name, creationTimestamp = "" } }) => ({
      name,
      atMs: Date.parse(creationTimestamp),
    }))
    .toSorted((a, b) => b.atMs - a.atMs || (a.name < b.name ? -1 : 1))[0]?.name;
}

/** The name is fixed, so that a scheduler finds the claim of an interrupted attempt. */
export function extendedClaimName({ metadata: { name = "", uid = "" } }: Pod): string {
  return `${name.slice(0, MAX_NAME_PREFIX).replace(/\.$/, "")}-extended-resources-${uid.slice(-5)}`;
}

/** Undefined if the pod needs no claim on this node. */
export function planExtendedClaim(
  pod: Pod,
  node: Node,
  devices: DeviceView,
): ExtendedClaim | undefined {
  const planned = [...new Set(extendedResourcesOf(pod))].flatMap((resource) => {
    const deviceClassName = classOfResource(resource, devices);
    if (!deviceClassName || amountsOf(node.status?.allocatable)[resource]) return [];
    return planRequests(pod, resource).map((request) => ({
      ...request,
      resource,
      deviceClassName,
    }));
  });
  if (planned.length === 0) return undefined;
  const { namespace, name = "", uid = "" } = pod.metadata;
  const metadata = {
    namespace,
    name: extendedClaimName(pod),
    uid,
    resourceVersion: "",
    annotations: { "resource.kubernetes.io/extended-resource-claim": "true" },
    ownerReferences: [{ apiVersion: "v1", kind: "Pod", name, uid, controller: true }],
  };
  const requests = planned.map(({ requestName, deviceClassName, count }) => ({
    name: requestName,
    exactly: { deviceClassName, count },
  }));
  const requestMappings = planned.flatMap(({ requestName, resource, containers }) =>
    containers.map((containerName) => ({ containerName, resourceName: resource, requestName })),
  );
  return { claim: { metadata, spec: { devices: { requests } } }, requestMappings };
}

interface PlannedRequest {
  readonly requestName: string;
  readonly count: number;
  readonly containers: string[];
}

/** An init container that ends before later containers start reuses their devices. */
function planRequests({ spec }: Pod, resource: string): readonly PlannedRequest[] {
  const { initContainers = [], containers = [] } = spec ?? {};
  const requests: PlannedRequest[] = [];
  for (const [i, container] of [...[...initContainers, ...containers].entries()].toReversed()) {
    const amounts = amountsOf(container.resources?.requests);
    const endsFirst = i < initContainers.length && container.restartPolicy !== "Always";
    let count = amounts[resource] ?? 0;
    for (const later of endsFirst ? requests : []) {
      if (count > 0) later.containers.push(container.name);
      count -= later.count;
    }
    const requestName = `container-${i}-request-${Object.keys(amounts).toSorted().indexOf(resource)}`;
    if (count > 0) requests.unshift({ requestName, count, containers: [container.name] });
  }
  return requests;
}
