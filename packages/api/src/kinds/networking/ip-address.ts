/**
 * IP addresses in use. Each object is named after its address and refers to the address's owner.
 */
import { equalTrees } from "../../codec/json-tree.ts";
import type { IPAddress, ParentReference } from "../../gen/networking-v1.ts";
import { dnsSubdomainError, pathSegmentErrors } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateSegment } from "./typed-reference.ts";

export const IP_ADDRESS: KindDefinition<IPAddress> = {
  group: "networking.k8s.io",
  version: "v1",
  resource: "ipaddresses",
  kind: "IPAddress",
  namespaced: false,
  singular: "ipaddress",
  shortNames: ["ip"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  unattended: "addresses of services are taken and given back without them",
  storage: { folder: "ipaddresses" },
  defaults: (address) => address,
  strategy: clientOwnedStrategy<IPAddress>(),
  rules: {
    ...METADATA_ONLY,
    nameForm: "ip-address",
    always: ({ spec }, errors) => validateParent(spec?.parentRef, errors),
    update: ({ spec }, before, errors) => {
      if (!equalTrees(spec?.parentRef, before.spec?.parentRef))
        errors.invalid("spec.parentRef", spec?.parentRef, "field is immutable");
    },
  },
  warnings: NO_WARNINGS,
  columns: [NAME, column("ParentRef", ({ spec }) => parentText(spec?.parentRef))],
  selectableFields: [],
};

function parentText(parent: ParentReference | undefined): string {
  if (!parent) return "<none>";
  const { group, resource, namespace, name } = parent;
  const what = (group ? `${resource}.${group}` : resource).toLowerCase();
  return [what, ...(namespace ? [namespace] : []), name].join("/");
}

function validateParent(parent: Given<ParentReference> | undefined, errors: FieldErrors): void {
  const at = "spec.parentRef";
  if (!parent) return errors.required(at);
  const { group, namespace } = parent;
  const error = group ? dnsSubdomainError(group) : undefined;
  if (error !== undefined) errors.invalid(`${at}.group`, group, error);
  for (const field of ["resource", "name"] as const)
    validateSegment(parent[field], `${at}.${field}`, errors);
  for (const why of pathSegmentErrors(namespace ?? ""))
    errors.invalid(`${at}.namespace`, namespace, why);
}
