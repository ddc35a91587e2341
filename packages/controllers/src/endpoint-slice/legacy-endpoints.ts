/**
 * Builds the older Endpoints object from a service's EndpointSlices (pkg/controller/endpoint).
 * Pure.
 */
import type { EndpointAddress, Endpoints, EndpointSubset, Service } from "@sagong/api/gen/core-v1";
import type { Endpoint, EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { familiesOf } from "./families.ts";
import { repackSubsets, truncateSubsets } from "./subsets.ts";

export const HEADLESS_LABEL = "service.kubernetes.io/headless";
const MANAGED_BY_LABEL = "endpoints.kubernetes.io/managed-by";
const MANAGED_BY = "endpoint-controller";
/** Annotation: the service has more addresses than the object contains. */
export const OVER_CAPACITY = "endpoints.kubernetes.io/over-capacity";

export function isManaged({ metadata }: Endpoints): boolean {
  return metadata.labels?.[MANAGED_BY_LABEL] === MANAGED_BY;
}

export function planEndpoints(service: Service, slices: readonly EndpointSlice[]): Endpoints {
  const { name = "", namespace, labels } = service.metadata;
  // An Endpoints object supports one address family only.
  const [family] = familiesOf(service);
  const own = slices.filter(({ addressType }) => addressType === family);
  const all = repackSubsets(own.map(toSubset));
  const some = truncateSubsets(all);
  const subsets = some ?? all;
  return {
    metadata: {
      name,
      namespace,
      labels: {
        ...labels,
        ...(service.spec?.clusterIP === "None" ? { [HEADLESS_LABEL]: "" } : {}),
        [MANAGED_BY_LABEL]: MANAGED_BY,
      },
      ...(some ? { annotations: { [OVER_CAPACITY]: "truncated" } } : {}),
    },
    ...(subsets.length > 0 ? { subsets } : {}),
  };
}

function toSubset({ endpoints, ports }: EndpointSlice): EndpointSubset {
  // Endpoints have no "terminating" condition. Terminating pods are therefore omitted, as before
  // EndpointSlices existed.
  const lasting = endpoints.filter(
    ({ conditions }) => !conditions?.terminating || conditions.ready === true,
  );
  return {
    addresses: lasting
      .filter(({ conditions }) => conditions?.ready === true)
      .map(toEndpointAddress),
    notReadyAddresses: lasting
      .filter(({ conditions }) => conditions?.ready !== true)
      .map(toEndpointAddress),
    ports: (ports ?? []).map(({ name, port = 0, protocol, appProtocol }) => ({
      ...(name ? { name } : {}),
      port,
      protocol,
      ...(appProtocol === undefined ? {} : { appProtocol }),
    })),
  };
}

function toEndpointAddress(one: Endpoint): EndpointAddress {
  const { hostname, nodeName, targetRef } = one;
  return {
    ip: one.addresses[0] ?? "",
    ...(hostname === undefined ? {} : { hostname }),
    nodeName,
    targetRef,
  };
}
