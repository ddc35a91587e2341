/** Volume attributes classes: attributes of a volume that can change while it is in use. */
import type { VolumeAttributesClass } from "../../gen/storage-v1.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { forbidChanges, validateDriverName, validateParameters } from "./driver-parameters.ts";

export const VOLUME_ATTRIBUTES_CLASS: KindDefinition<VolumeAttributesClass> = {
  group: "storage.k8s.io",
  version: "v1",
  resource: "volumeattributesclasses",
  kind: "VolumeAttributesClass",
  namespaced: false,
  singular: "volumeattributesclass",
  shortNames: ["vac"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  unattended: true,
  storage: { folder: "volumeattributesclasses" },
  defaults: (attributes) => attributes,
  strategy: clientOwnedStrategy<VolumeAttributesClass>(),
  rules: {
    ...METADATA_ONLY,
    always: ({ driverName, parameters = {} }, errors) => {
      validateDriverName(driverName, "driverName", errors);
      validateParameters(parameters, errors);
      if (Object.keys(parameters).length === 0)
        errors.required("parameters", "must contain at least one key/value pair");
    },
    update: (now, before, errors) =>
      forbidChanges(now, before, ["driverName", "parameters"], errors),
  },
  warnings: NO_WARNINGS,
  columns: [NAME, column("DriverName", ({ driverName }) => driverName), AGE],
  selectableFields: [],
};
