import type { ConfigMap } from "../../gen/core-v1.ts";
import { CONFIG_MAPS } from "../../resources.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateConfigMap, validateConfigMapUpdate } from "./config-map-and-secret-rules.ts";

export const CONFIG_MAP: KindDefinition<ConfigMap> = {
  ...CONFIG_MAPS,
  singular: "configmap",
  shortNames: ["cm"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "configmaps" },
  defaults: (map) => map,
  strategy: clientOwnedStrategy<ConfigMap>(),
  rules: { ...METADATA_ONLY, always: validateConfigMap, update: validateConfigMapUpdate },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column(
      "Data",
      ({ data = {}, binaryData = {} }) => Object.keys(data).length + Object.keys(binaryData).length,
    ),
    AGE,
  ],
  selectableFields: [],
};
