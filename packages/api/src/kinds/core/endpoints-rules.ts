/** Validation of Endpoints, the older form of endpoint slices (k8s.io/kubernetes ValidateEndpoints). */
import type {
  EndpointAddress,
  EndpointPort,
  Endpoints,
  EndpointSubset,
} from "../../gen/core-v1.ts";
import { ipFamilyOf } from "../../meta/ip-address.ts";
import { dnsLabelErrors, dnsSubdomainErrors, qualifiedNameErrors } from "../../meta/names.ts";
import { checkEndpointIp, checkIp } from "../../types/address.ts";
import { checkPortReference, PROTOCOLS } from "../../types/container-port.ts";
import {
  combineChecks,
  type Check,
  checkEach,
  checkFields,
  checkFormat,
  isEmpty,
  oneOf,
  checkEvenIfMissing,
} from "../../validation/checks.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

const ADDRESSES = checkEach(
  checkFields<EndpointAddress>({
    ip: checkEvenIfMissing((ip = "", at, errors) => {
      checkIp(ip, at, errors);
      if (ipFamilyOf(ip) === undefined) errors.invalid(at, ip, "must be a valid IP address");
      else checkEndpointIp(ip, at, errors);
    }),
    hostname: checkFormat(dnsLabelErrors),
    nodeName: checkFormat(dnsSubdomainErrors),
  }),
);

const PORTS: Check<readonly EndpointPort[]> = combineChecks(
  (ports, at, errors) => {
    for (const [i, { name }] of ports.entries())
      if (ports.length > 1 && isEmpty(name)) errors.required(`${at}[${i}].name`);
  },
  checkEach(
    checkFields<EndpointPort>({
      name: (name, ...to) => {
        if (name !== "") checkFormat(dnsLabelErrors)(name, ...to);
      },
      port: checkEvenIfMissing(checkPortReference),
      protocol: oneOf(...PROTOCOLS),
      appProtocol: checkFormat(qualifiedNameErrors),
    }),
  ),
);

const SUBSETS: Check<readonly EndpointSubset[]> = checkEach(
  combineChecks(
    ({ addresses, notReadyAddresses }, at, errors) => {
      if (isEmpty(addresses ?? []) && isEmpty(notReadyAddresses ?? []))
        errors.required(at, "must specify `addresses` or `notReadyAddresses`");
    },
    checkFields<EndpointSubset>({
      addresses: ADDRESSES,
      notReadyAddresses: ADDRESSES,
      ports: PORTS,
    }),
  ),
);

export function validateEndpoints({ subsets }: Endpoints, errors: FieldErrors): void {
  if (subsets) SUBSETS(subsets, "subsets", errors);
}
