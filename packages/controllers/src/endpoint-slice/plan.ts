/** Builds the EndpointSlices of a service from its pods and their nodes. Pure. */
import type { Stored } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Node, Pod, Service } from "@sagong/api/gen/core-v1";
import type { Endpoint, EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { MANAGED_BY_LABEL, SERVICE_LABEL } from "@sagong/api/kinds";
import { type IpFamily, ipFamilyOf, sliceSuffix } from "@sagong/api/meta";
import { isReady, portsOf, withTriggerTime } from "@sagong/api/types";
import { hashText } from "@sagong/base";
import { controllerRef } from "@sagong/client/controller";
import type { ControllerAddOns } from "../add-ons.ts";
import { familiesOf } from "./families.ts";
import { hintsOf } from "./hints.ts";
import { HEADLESS_LABEL } from "./legacy-endpoints.ts";
import { packPods } from "./slice-packing.ts";

export const MANAGED_BY = "endpointslice-controller.k8s.io";

export interface EndpointSources {
  readonly pods: readonly Stored<Pod>[];
  /** Finds a node by name. Undefined if the node does not exist. */
  readonly nodeOf: (name: string) => Node | undefined;
  /** Existing slices. Pods stay in their slice. */
  readonly present?: readonly EndpointSlice[];
  readonly isWithheld?: ControllerAddOns["isWithheld"];
}

/**
 * The desired slices. Undefined if this controller does not manage the service's endpoints. That
 * applies to services without a selector, whose endpoints other clients write, and to ExternalName
 * services, which have no endpoints.
 */
export function planEndpointSlices(
  service: Stored<Service>,
  sources: EndpointSources,
): EndpointSlice[] | undefined {
  const { pods, nodeOf, present = [] } = sources;
  const selector = Object.entries(service.spec?.selector ?? {});
  if (
    selector.length === 0 ||
    service.spec?.type === "ExternalName" ||
    service.metadata.deletionTimestamp !== undefined
  )
    return undefined;
  const chosen = pods
    .filter((pod) => selector.every(([key, value]) => pod.metadata.labels?.[key] === value))
    .filter(({ status }) => status?.podIP && !["Succeeded", "Failed"].includes(status.phase ?? ""))
    .filter((pod) => service.spec?.publishNotReadyAddresses || isOnNode(pod, nodeOf));
  return familiesOf(service).flatMap((family) =>
    slicesOfFamily(service, family, {
      ...sources,
      pods: chosen.filter((pod) => addressOf(pod, family) !== undefined),
      present: present.filter(({ addressType }) => addressType === family),
    }),
  );
}

function addressOf({ status }: Pod, family: IpFamily): string | undefined {
  const all = [status?.podIP, ...(status?.podIPs ?? []).map(({ ip }) => ip)];
  return all.find((ip) => ip !== undefined && ipFamilyOf(ip) === family);
}

function slicesOfFamily(
  service: Stored<Service>,
  family: IpFamily,
  { pods, nodeOf, present = [], isWithheld }: EndpointSources,
): readonly EndpointSlice[] {
  // Pods whose named ports have different numbers need separate slices.
  const byPorts = Map.groupBy(pods, (pod) => JSON.stringify(portsOf(service, pod)));
  if (byPorts.size === 0) byPorts.set(JSON.stringify(portsOf(service, undefined)), []);
  const places = [...byPorts.values()].flatMap((group) => {
    const ports = portsOf(service, group[0]);
    const alike = present.filter((one) => equalTrees(one.ports ?? [], ports));
    return packPods(group, alike).map((place) => ({ ...place, ports }));
  });
  const taken = new Set(places.map(({ name }) => name));
  let index = 0;
  const nextName = (): string => {
    const name = nameOf(service, family, index++);
    return taken.has(name) ? nextName() : name;
  };
  return places.map((place) => {
    const name = place.name ?? nextName();
    const planned = slice(service, {
      family,
      name,
      ports: place.ports,
      endpoints: place.pods.map((pod) => ({
        addresses: [addressOf(pod, family) ?? ""], // The pod was selected because it has an address of this family.
        ...buildEndpoint(service, pod, nodeOf(pod.spec?.nodeName ?? ""), isWithheld?.(pod)),
      })),
    });
    const old = present.find(({ metadata }) => metadata.name === name);
    return withTriggerTime(planned, old, { service, pods: place.pods });
  });
}

/**
 * Name of a slice. It depends on the address family, because the family of a slice can never
 * change.
 */
function nameOf({ metadata }: Service, family: IpFamily, index: number): string {
  const { name, uid } = metadata;
  const id = family === "IPv4" ? `${uid}/${index}` : `${uid}/${family}/${index}`;
  return `${name}-${sliceSuffix(hashText(id))}`;
}

export function zoneOf(node: Node | undefined): string | undefined {
  return node?.metadata.labels?.["topology.kubernetes.io/zone"];
}

/**
 * Whether the pod's node exists. Nobody updates the status of a pod whose node is gone: the status
 * may still say that the pod is ready, although another pod has its address now.
 */
function isOnNode({ spec }: Pod, nodeOf: EndpointSources["nodeOf"]): boolean {
  return nodeOf(spec?.nodeName ?? "") !== undefined;
}

function slice(
  service: Stored<Service>,
  {
    family,
    name: sliceName,
    ports,
    endpoints,
  }: {
    readonly family: IpFamily;
    readonly name: string;
    readonly ports: EndpointSlice["ports"];
    readonly endpoints: readonly Endpoint[];
  },
): EndpointSlice {
  const { name, namespace } = service.metadata;
  return {
    metadata: {
      name: sliceName,
      namespace,
      labels: {
        ...service.metadata.labels,
        ...(service.spec?.clusterIP === "None" ? { [HEADLESS_LABEL]: "" } : {}),
        [SERVICE_LABEL]: name,
        [MANAGED_BY_LABEL]: MANAGED_BY,
      },
      ownerReferences: [controllerRef(service, { apiVersion: "v1", kind: "Service" })],
    },
    addressType: family,
    endpoints: [...endpoints],
    ports,
  };
}

function buildEndpoint(
  service: Service,
  pod: Pod,
  node: Node | undefined,
  isWithheld = false,
): Omit<Endpoint, "addresses"> {
  const terminating = pod.metadata.deletionTimestamp !== undefined;
  const serving = isReady(pod);
  const isPublished = service.spec?.publishNotReadyAddresses === true && !isWithheld;
  // A terminating pod is never "ready", unless the service publishes all addresses (KEP-1672).
  const ready = isPublished || (serving && !terminating);
  const { name, namespace, uid } = pod.metadata;
  const { hostname, subdomain, nodeName } = pod.spec ?? {};
  const zone = zoneOf(node);
  const isNamed = hostname && subdomain === service.metadata.name;
  return {
    conditions: { ready, serving, terminating },
    ...(isNamed ? { hostname } : {}),
    ...(nodeName ? { nodeName } : {}),
    ...(zone ? { zone } : {}),
    ...(ready ? hintsOf(service, { nodeName, zone }) : {}),
    targetRef: { kind: "Pod", name, namespace, uid },
  };
}
