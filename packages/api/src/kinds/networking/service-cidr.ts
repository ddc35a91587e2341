/** Ranges for the cluster IPs of services. */
import type { ServiceCIDR } from "../../gen/networking-v1.ts";
import { type IpRange, parseRange, rangeError } from "../../meta/ip-range.ts";
import type { Resource } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import {
  METADATA_ONLY,
  NO_WARNINGS,
  specAndStatusStrategy,
  withMetadataOf,
} from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

export const SERVICE_CIDRS: Resource<ServiceCIDR> = {
  group: "networking.k8s.io",
  version: "v1",
  resource: "servicecidrs",
  kind: "ServiceCIDR",
  namespaced: false,
};

export const SERVICE_CIDR: KindDefinition<ServiceCIDR> = {
  ...SERVICE_CIDRS,
  singular: "servicecidr",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(SERVICE_CIDRS)],
  storage: { folder: "servicecidrs" },
  defaults: (range) => ({ ...range, status: range.status ?? {} }),
  strategy: { ...specAndStatusStrategy<ServiceCIDR>(), prepareStatus: withMetadataOf },
  rules: {
    ...METADATA_ONLY,
    create: ({ spec }, errors) => validateRanges(spec?.cidrs ?? [], errors),
    update: ({ spec }, before, errors) =>
      validateRangesUpdate(spec?.cidrs ?? [], before.spec?.cidrs ?? [], errors),
  },
  warnings: NO_WARNINGS,
  columns: [NAME, column("CIDRs", ({ spec }) => (spec?.cidrs ?? []).join(",")), AGE],
  selectableFields: [],
};

/** Name of the object that publishes the API server's own range. */
export const DEFAULT_SERVICE_CIDR = "kubernetes";

export function rangesOfServiceCidr({ spec }: ServiceCIDR): readonly IpRange[] {
  return (spec?.cidrs ?? []).flatMap((text) => parseRange(text) ?? []);
}

const AT = "spec.cidrs";

function validateRanges(ranges: readonly string[], errors: FieldErrors): void {
  if (ranges.length === 0) return errors.required(AT, "at least one CIDR required");
  if (ranges.length > 2)
    return errors.invalid(AT, { CIDRs: ranges }, "may only hold up to 2 values");
  for (const [i, range] of ranges.entries()) {
    const error = rangeError(range);
    if (error !== undefined) errors.invalid(`${AT}[${i}]`, range, error);
  }
  const [first, second] = ranges.map((range) => parseRange(range)?.address.family);
  if (first === undefined || first !== second) return;
  const why =
    "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64";
  errors.invalid(AT, ranges, why);
}

/** The only allowed change is to add a range of the other IP family. */
function validateRangesUpdate(
  now: readonly string[],
  before: readonly string[],
  errors: FieldErrors,
): void {
  const isAdded = before.length === 1 && now.length === 2;
  if (now.length !== before.length && !isAdded)
    return errors.invalid(AT, now, "field is immutable");
  for (const [i, range] of before.entries())
    if (now[i] !== range) errors.invalid(`${AT}[${i}]`, now[i], "field is immutable");
  if (isAdded) validateRanges(now, errors);
}
