import type { ConfigMap } from "../../gen/core-v1.js";
import { CONFIG_MAPS } from "../../resources.js";
import { AGE, column, NAME } from "../columns.js";
import type { KindDefinition } from "../kind-definition.js";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.js";
import { COLLECTION_VERBS } from "../verbs.js";
import { validateConfigMap, validateConfigMapUpdate } from "./config-map-and-secret-rules.js";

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
