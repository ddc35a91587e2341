/** Validation of Endpoints, the older form of endpoint slices (k8s.io/kubernetes ValidateEndpoints). */
import type {
  EndpointAddress,
  EndpointPort,
  Endpoints,
  EndpointSubset,
} from "../../gen/core-v1.js";
import { ipFamilyOf } from "../../meta/ip-address.js";
import { dnsLabelErrors, dnsSubdomainErrors, qualifiedNameErrors } from "../../meta/names.js";
import { checkEndpointIp, checkIp } from "../../types/address.js";
import { checkPortReference, PROTOCOLS } from "../../types/container-port.js";
import {
  all,
  type Check,
  each,
  fields,
  formed,
  isEmpty,
  oneOf,
  whole,
} from "../../validation/checks.js";
import type { FieldErrors } from "../../validation/field-errors.js";

const ADDRESSES = each(
  fields<EndpointAddress>({
    ip: whole((ip = "", at, errors) => {
      checkIp(ip, at, errors);
      if (ipFamilyOf(ip) === undefined) errors.invalid(at, ip, "must be a valid IP address");
      else checkEndpointIp(ip, at, errors);
    }),
    hostname: formed(dnsLabelErrors),
    nodeName: formed(dnsSubdomainErrors),
  }),
);

const PORTS: Check<readonly EndpointPort[]> = all(
  (ports, at, errors) => {
    for (const [i, { name }] of ports.entries())
      if (ports.length > 1 && isEmpty(name)) errors.required(`${at}[${i}].name`);
  },
  each(
    fields<EndpointPort>({
      name: (name, ...to) => {
        if (name !== "") formed(dnsLabelErrors)(name, ...to);
      },
      port: whole(checkPortReference),
      protocol: oneOf(...PROTOCOLS),
      appProtocol: formed(qualifiedNameErrors),
    }),
  ),
);

const SUBSETS: Check<readonly EndpointSubset[]> = each(
  all(
    ({ addresses, notReadyAddresses }, at, errors) => {
      if (isEmpty(addresses ?? []) && isEmpty(notReadyAddresses ?? []))
        errors.required(at, "must specify `addresses` or `notReadyAddresses`");
    },
    fields<EndpointSubset>({ addresses: ADDRESSES, notReadyAddresses: ADDRESSES, ports: PORTS }),
  ),
);

export function validateEndpoints({ subsets }: Endpoints, errors: FieldErrors): void {
  if (subsets) SUBSETS(subsets, "subsets", errors);
}
