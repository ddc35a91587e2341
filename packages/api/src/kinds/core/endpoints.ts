import { hostAndPort } from "@sagong/base";
import type { Endpoints } from "../../gen/core-v1.ts";
import { ENDPOINTS as RESOURCE } from "../../resources.ts";
import { ipWarnings } from "../../types/address-warnings.ts";
import { AGE, column, abbreviatedListText, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateEndpoints } from "./endpoints-rules.ts";

export const ENDPOINTS: KindDefinition<Endpoints> = {
  ...RESOURCE,
  singular: "endpoints",
  shortNames: ["ep"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  deprecation: "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice",
  storage: { folder: "services/endpoints" },
  defaults: (endpoints) => endpoints,
  strategy: { ...clientOwnedStrategy<Endpoints>(), createsOnUpdate: true },
  rules: { ...METADATA_ONLY, always: validateEndpoints },
  warnings: ({ subsets = [] }) =>
    subsets.flatMap((subset, i) =>
      (["addresses", "notReadyAddresses"] as const).flatMap((list) =>
        (subset[list] ?? []).flatMap(({ ip }, j) =>
          ipWarnings(ip, `subsets[${i}].${list}[${j}].ip`),
        ),
      ),
    ),
  columns: [
    NAME,
    column("Endpoints", (endpoints) => abbreviatedListText(addressTextsOf(endpoints), "<none>")),
    AGE,
  ],
  selectableFields: [],
};

function addressTextsOf({ subsets = [] }: Endpoints): string[] {
  return subsets.flatMap(({ addresses = [], ports = [] }) =>
    ports.length === 0
      ? addresses.map(({ ip }) => ip)
      : ports.flatMap(({ port }) => addresses.map(({ ip }) => hostAndPort(ip, port))),
  );
}
