import type { EndpointSlice } from "../../gen/discovery-v1.ts";
import { ENDPOINT_SLICES } from "../../resources.ts";
import { ipWarnings } from "../../types/address-warnings.ts";
import { AGE, column, abbreviatedListText, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateEndpointSlice, validateEndpointSliceUpdate } from "./endpoint-slice-rules.ts";

/** These labels name the slice's service and the slice's manager. */
export const SERVICE_LABEL = "kubernetes.io/service-name";
export const MANAGED_BY_LABEL = "endpointslice.kubernetes.io/managed-by";

export const ENDPOINT_SLICE: KindDefinition<EndpointSlice> = {
  ...ENDPOINT_SLICES,
  singular: "endpointslice",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "endpointslices" },
  defaults: (slice) => slice,
  strategy: {
    ...clientOwnedStrategy<EndpointSlice>(),
    generationOf: ({ metadata: { labels }, ...slice }) => ({ ...slice, labels }),
  },
  rules: {
    ...METADATA_ONLY,
    always: validateEndpointSlice,
    update: validateEndpointSliceUpdate,
  },
  warnings: ({ addressType, endpoints }, before) => [
    ...(addressType === "FQDN" && !before
      ? ["spec.addressType: FQDN endpoints are deprecated"]
      : []),
    ...(addressType === "IPv6" ? endpoints : []).flatMap(({ addresses }, i) =>
      addresses.flatMap((ip, j) => ipWarnings(ip, `endpoints[${i}].addresses[${j}]`)),
    ),
  ],
  columns: [
    NAME,
    column("AddressType", ({ addressType }) => addressType),
    column("Ports", ({ ports }) =>
      abbreviatedListText(
        (ports ?? []).map(({ port, name = "*" }) => String(port ?? name)),
        "<unset>",
      ),
    ),
    column("Endpoints", ({ endpoints }) =>
      abbreviatedListText(
        (endpoints ?? []).flatMap(({ addresses }) => addresses),
        "<unset>",
      ),
    ),
    AGE,
  ],
  selectableFields: [],
};
