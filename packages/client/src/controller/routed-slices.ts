/** The fields of endpoint slices that DNS, ingress and service proxy keep. Pure. */
import type { Endpoint, EndpointSlice } from "@sagong/api/gen/discovery-v1";
import type { Projection } from "../informer/informer.ts";
import { refuseWrite, trimmed } from "../informer/trimmed.ts";

export const ROUTED_SLICES: { readonly projection: Projection<EndpointSlice> } = {
  projection: {
    name: "routed",
    project: (slice) => ({ ...slice, endpoints: slice.endpoints?.map(trimEndpoint) }),
  },
};

function trimEndpoint({ addresses, conditions, hostname, nodeName, hints }: Endpoint): Endpoint {
  return trimmed({ addresses, conditions, hostname, nodeName, hints, toJSON: refuseWrite });
}
