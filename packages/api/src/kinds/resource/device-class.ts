/** A device class selects devices and configures them. Claims refer to a class. */
import { loadDeviceSelectors } from "../../cel/load-device-selectors.ts";
import { equalTrees } from "../../codec/json-tree.ts";
import type { DeviceClass } from "../../gen/resource-v1.ts";
import { qualifiedNameError } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { AGE, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import {
  validateSelectorExpressions,
  validateMaxItems,
  validateOpaqueConfig,
  validateSelectors,
} from "./device-request-rules.ts";

const MAX_CONFIGURATIONS = 32;

export const DEVICE_CLASS: KindDefinition<DeviceClass> = {
  group: "resource.k8s.io",
  version: "v1",
  resource: "deviceclasses",
  kind: "DeviceClass",
  namespaced: false,
  singular: "deviceclass",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "deviceclasses" },
  defaults: (deviceClass) => (deviceClass.spec ? deviceClass : { ...deviceClass, spec: {} }),
  strategy: { ...clientOwnedStrategy<DeviceClass>(), generationOf: ({ spec }) => spec },
  rules: {
    ...METADATA_ONLY,
    load: loadDeviceSelectors,
    always: validateClass,
    create: ({ spec }, errors) =>
      validateSelectorExpressions(spec?.selectors, "spec.selectors", errors),
    update: ({ spec }, before, errors) => {
      if (!equalTrees(spec?.selectors, before.spec.selectors))
        validateSelectorExpressions(spec?.selectors, "spec.selectors", errors);
    },
  },
  warnings: NO_WARNINGS,
  columns: [NAME, AGE],
  selectableFields: [],
};

function validateClass({ spec = {} }: Given<DeviceClass>, errors: FieldErrors): void {
  const { selectors, config = [], extendedResourceName: name } = spec;
  validateSelectors(selectors, "spec.selectors", errors);
  validateMaxItems(config, MAX_CONFIGURATIONS, "spec.config", errors);
  for (const [i, { opaque }] of config.entries())
    validateOpaqueConfig(opaque, `spec.config[${i}].opaque`, errors);
  if (name !== undefined && !isExtendedResource(name))
    errors.invalid("spec.extendedResourceName", name, "must be a valid extended resource name");
}

/**
 * Whether the name is an extended resource, such as `example.com/gpu`. The domain must not belong
 * to Kubernetes, and the name must be valid in a quota.
 */
function isExtendedResource(name: string): boolean {
  const [domain = "", last] = name.split("/");
  const isNative =
    last === undefined || domain === "kubernetes.io" || domain.endsWith(".kubernetes.io");
  return (
    !isNative &&
    !name.startsWith("requests.") &&
    qualifiedNameError(`requests.${name}`) === undefined
  );
}
