/** Finds the objects for DNS records in informers. */
import { ENDPOINT_SLICES, PODS, SERVICES, type Stored } from "@sagong/api";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import {
  BY_NAMESPACE,
  BY_SERVICE,
  type ControllerContext,
  ROUTED_SLICES,
} from "@sagong/client/controller";
import type { IndexDefinition, Informer } from "@sagong/client/informer";
import type { DnsAddOns } from "./add-ons.ts";
import { addressFieldsOf, hasAddress } from "./address-fields.ts";
import { BY_SENDER_ADDRESS } from "./is-stranger.ts";
import { addressesOf } from "./zone/cluster-zone.ts";
import type { Directory } from "./zone/directory.ts";
import { reverseName } from "./zone/reverse-name.ts";

const SERVICES_BY_ADDRESS: IndexDefinition<Service> = {
  keysOf: (service) => reverseNames(addressesOf(service)),
};
const SLICES_BY_ADDRESS: IndexDefinition<EndpointSlice> = {
  keysOf: ({ endpoints }) => reverseNames((endpoints ?? []).flatMap(({ addresses }) => addresses)),
};

/**
 * Selects pods with an address, because only these have a DNS name. Watching the other pods would
 * waste time.
 */
export function podsWithAddress(context: ControllerContext, addOns?: DnsAddOns): Informer<Pod> {
  const project = (pod: Stored<Pod>): Stored<Pod> =>
    addOns?.needsWholePod(pod) ? pod : addressFieldsOf(pod);
  return context.informer(PODS, {
    fieldSelector: "status.podIP!=",
    projection: { name: "dns", project },
  });
}

export function informerDirectory(context: ControllerContext, pods: Informer<Pod>): Directory {
  const [services, slices] = [
    context.informer(SERVICES),
    context.informer(ENDPOINT_SLICES, ROUTED_SLICES),
  ];
  const servicesByNamespace = services.index(BY_NAMESPACE);
  const servicesByAddress = services.index(SERVICES_BY_ADDRESS);
  const slicesByService = slices.index(BY_SERVICE);
  const slicesByAddress = slices.index(SLICES_BY_ADDRESS);
  const podsByNamespace = pods.index(BY_NAMESPACE);
  const podsByAddress = pods.index(BY_SENDER_ADDRESS);
  return {
    service: (namespace, name) => services.get(`${namespace}/${name}`),
    slicesOf: (namespace, service) => slicesByService.get(`${namespace}/${service}`),
    hasService: (namespace) => servicesByNamespace.has(namespace),
    hasPod: (namespace, address) =>
      address === undefined
        ? podsByNamespace.has(namespace)
        : podsByAddress
            .get(address)
            .some((pod) => pod.metadata.namespace === namespace && hasAddress(pod, address)),
    servicesAt: (name) => servicesByAddress.get(name),
    slicesAt: (name) => slicesByAddress.get(name),
  };
}

function reverseNames(addresses: readonly string[]): readonly string[] {
  return addresses.flatMap((address) => reverseName(address) ?? []);
}
