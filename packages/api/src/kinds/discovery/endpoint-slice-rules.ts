/** Validation of endpoint slices (k8s.io/kubernetes pkg/apis/discovery/validation). */
import type {
  Endpoint,
  EndpointHints,
  EndpointPort,
  EndpointSlice,
} from "../../gen/discovery-v1.ts";
import { ipFamilyOf } from "../../meta/ip-address.ts";
import {
  dnsLabelErrors,
  dnsSubdomainErrors,
  labelValueErrors,
  qualifiedNameErrors,
} from "../../meta/names.ts";
import { checkEndpointIp, checkIp } from "../../types/address.ts";
import { PROTOCOLS } from "../../types/container-port.ts";
import {
  combineChecks,
  type Check,
  checkDistinct,
  checkEach,
  checkFields,
  checkFormat,
  oneOf,
  required,
} from "../../validation/checks.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkLabels } from "../../validation/label-selector.ts";

const MAX_ENDPOINTS = 1_000;
const MAX_ADDRESSES = 100;
const MAX_PORTS = 20_000;
const MAX_TOPOLOGY_LABELS = 16;
const MAX_HINTS = 8;

/** Checks the length of a list. If the list is too long, its items are not checked. */
function checkMaxItems<T>(most: number, check: Check<readonly T[]>): Check<readonly T[]> {
  return (list, at, errors) => {
    if (list.length > most) errors.tooMany(at, list.length, most);
    else check(list, at, errors);
  };
}

const hints = (
  errorsOf: (name: string) => readonly string[],
): Check<readonly { readonly name: string }[]> =>
  checkMaxItems(
    MAX_HINTS,
    combineChecks(checkDistinct("name"), checkEach(checkFields({ name: checkFormat(errorsOf) }))),
  );

const ENDPOINT = checkFields<Endpoint>({
  nodeName: checkFormat(dnsSubdomainErrors),
  deprecatedTopology: (labels, at, errors) => {
    const { length } = Object.keys(labels);
    if (length > MAX_TOPOLOGY_LABELS) errors.tooMany(at, length, MAX_TOPOLOGY_LABELS);
    checkLabels(labels, at, errors);
  },
  hostname: checkFormat(dnsLabelErrors),
  hints: checkFields<EndpointHints>({
    forZones: hints(labelValueErrors),
    forNodes: hints(dnsSubdomainErrors),
  }),
});

const PORTS: Check<readonly EndpointPort[]> = checkMaxItems(
  MAX_PORTS,
  combineChecks(
    checkEach(
      checkFields<EndpointPort>({
        name: (name, ...to) => {
          if (name !== "") checkFormat(dnsLabelErrors)(name, ...to);
        },
        protocol: oneOf(...PROTOCOLS),
        appProtocol: checkFormat(qualifiedNameErrors),
      }),
    ),
    (ports, at, errors) => {
      const seen = new Set<string>();
      for (const [i, { name = "" }] of ports.entries()) {
        if (seen.has(name)) errors.duplicate(`${at}[${i}].name`, name);
        seen.add(name);
      }
    },
  ),
);

const SLICE = checkFields<EndpointSlice>({
  addressType: required(oneOf("FQDN", "IPv4", "IPv6")),
  ports: PORTS,
});

export function validateEndpointSlice(slice: EndpointSlice, errors: FieldErrors): void {
  SLICE(slice, "", errors);
  // The object is not validated yet, so required fields may be missing.
  const { addressType } = slice;
  const endpoints = slice.endpoints ?? [];
  const checkAll = checkEach<Endpoint>((endpoint, at, to) => {
    const addresses = endpoint.addresses ?? [];
    const field = `${at}.addresses`;
    if (addresses.length === 0) to.required(field, "must contain at least 1 address");
    if (addresses.length > MAX_ADDRESSES) to.tooMany(field, addresses.length, MAX_ADDRESSES);
    for (const [i, address] of addresses.entries())
      checkAddress({ address, addressType, list: field }, `${field}[${i}]`, to);
    ENDPOINT(endpoint, at, to);
  });
  checkMaxItems(MAX_ENDPOINTS, checkAll)(endpoints, "endpoints", errors);
}

interface Address {
  readonly address: string;
  readonly addressType: string;
  /** The path at which Kubernetes reports an address of the wrong type. */
  readonly list: string;
}

function checkAddress(
  { address, addressType, list }: Address,
  at: string,
  errors: FieldErrors,
): void {
  if (addressType === "FQDN") return checkDomain(address, at, errors);
  if (addressType !== "IPv4" && addressType !== "IPv6") return;
  checkIp(address, at, errors);
  const family = ipFamilyOf(address);
  if (family === undefined) return;
  if (family !== addressType) errors.invalid(list, address, `must be an ${addressType} address`);
  checkEndpointIp(address, at, errors);
}

function checkDomain(text: string, at: string, errors: FieldErrors): void {
  const name = text.replace(/\.$/, "");
  const wrong = dnsSubdomainErrors(name);
  if (text === "") errors.required(at);
  else if (wrong.length > 0) errors.invalid(at, name, wrong.join(","));
  else if (!name.includes(".")) {
    const why = "should be a domain with at least two segments separated by dots";
    errors.invalid(at, name, why);
  }
}

export function validateEndpointSliceUpdate(
  now: EndpointSlice,
  before: EndpointSlice,
  errors: FieldErrors,
): void {
  if (now.addressType !== before.addressType)
    errors.invalid("addressType", now.addressType, "field is immutable");
}
