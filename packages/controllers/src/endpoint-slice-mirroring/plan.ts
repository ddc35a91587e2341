/**
 * Builds the EndpointSlices for Endpoints that users write for a service without a selector
 * (pkg/controller/endpointslicemirroring). Clients that only watch slices then find these
 * addresses, too. Pure.
 */
import type { Stored } from "@sagong/api";
import type { EndpointAddress, Endpoints, Service } from "@sagong/api/gen/core-v1";
import type { EndpointPort, EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { MANAGED_BY_LABEL, SERVICE_LABEL } from "@sagong/api/kinds";
import { type IpFamily, ipFamilyOf, sliceSuffix } from "@sagong/api/meta";
import { TRIGGER_TIME } from "@sagong/api/types";
import { hashText } from "@sagong/base";
import { controllerRef } from "@sagong/client/controller";
import { repackSubsets } from "../endpoint-slice/subsets.ts";

export const MIRRORED_BY = "endpointslicemirroring-controller.k8s.io";
/**
 * Maximum number of addresses per subset: default of kube-controller-manager's
 * --mirroring-max-endpoints-per-subset.
 */
export const MAX_PER_SUBSET = 1_000;

/** Markers on Endpoints that must not be mirrored. */
const SKIP_MIRROR = "endpointslice.kubernetes.io/skip-mirror";
const LEADER = "control-plane.alpha.kubernetes.io/leader";
/** Annotations that only concern the Endpoints object and are not copied. */
const OWN_ANNOTATIONS = [TRIGGER_TIME, "kubectl.kubernetes.io/last-applied-configuration"];

export interface MirrorPlan {
  readonly slices: readonly EndpointSlice[];
  /** Number of addresses above the limit, which were not copied. */
  readonly skipped: number;
}

const NOTHING: MirrorPlan = { slices: [], skipped: 0 };

export function planMirror(
  endpoints: Stored<Endpoints> | undefined,
  service: Service | undefined,
): MirrorPlan {
  if (!endpoints || !service || service.spec?.selector !== undefined) return NOTHING;
  const { labels, annotations } = endpoints.metadata;
  if (labels?.[SKIP_MIRROR] === "true" || annotations?.[LEADER] !== undefined) return NOTHING;
  const slices: EndpointSlice[] = [];
  let skipped = 0;
  for (const { addresses = [], notReadyAddresses = [], ports = [] } of repackSubsets(
    endpoints.subsets ?? [],
  )) {
    const all = [
      ...addresses.map((address) => ({ address, ready: true })),
      ...notReadyAddresses.map((address) => ({ address, ready: false })),
    ];
    skipped += Math.max(0, all.length - MAX_PER_SUBSET);
    const kept = all.slice(0, MAX_PER_SUBSET);
    for (const family of ["IPv4", "IPv6"] as const) {
      const own = kept.filter(({ address }) => ipFamilyOf(address.ip) === family);
      if (own.length === 0) continue;
      const slicePorts = ports.map(({ name = "", ...port }) => ({ name, ...port }));
      const head = sliceWithoutEndpoints(endpoints, family, slicePorts);
      slices.push({ ...head, endpoints: own.map(endpointOf) });
    }
  }
  return { slices, skipped };
}

function sliceWithoutEndpoints(
  endpoints: Stored<Endpoints>,
  addressType: IpFamily,
  ports: readonly EndpointPort[],
): Omit<EndpointSlice, "endpoints"> {
  const { name, namespace, uid, labels, annotations = {} } = endpoints.metadata;
  const suffix = sliceSuffix(hashText(JSON.stringify([uid, addressType, ports])));
  return {
    metadata: {
      name: `${name}-${suffix}`,
      namespace,
      labels: { ...labels, [SERVICE_LABEL]: name, [MANAGED_BY_LABEL]: MIRRORED_BY },
      annotations: Object.fromEntries(
        Object.entries(annotations).filter(([key]) => !OWN_ANNOTATIONS.includes(key)),
      ),
      ownerReferences: [controllerRef(endpoints, { apiVersion: "v1", kind: "Endpoints" })],
    },
    addressType,
    ports,
  };
}

function endpointOf({
  address: { ip, hostname, nodeName, targetRef },
  ready,
}: {
  readonly address: EndpointAddress;
  readonly ready: boolean;
}): EndpointSlice["endpoints"][number] {
  return {
    addresses: [ip],
    conditions: { ready },
    ...(hostname ? { hostname } : {}),
    ...(nodeName ? { nodeName } : {}),
    ...(targetRef ? { targetRef } : {}),
  };
}
