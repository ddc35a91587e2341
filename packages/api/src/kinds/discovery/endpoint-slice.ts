import type { EndpointSlice } from "../../gen/discovery-v1.js";
import { ENDPOINT_SLICES } from "../../resources.js";
import { AGE, column, abbreviatedListText, NAME } from "../columns.js";
import type { KindDefinition } from "../kind-definition.js";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.js";
import { COLLECTION_VERBS } from "../verbs.js";
import { validateEndpointSlice, validateEndpointSliceUpdate } from "./endpoint-slice-rules.js";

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
  warnings: NO_WARNINGS,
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
