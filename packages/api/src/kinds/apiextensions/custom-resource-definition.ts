/**
 * CustomResourceDefinitions. The folder `custom-resources` acts on them: it accepts their names,
 * serves their kinds, and deletes their objects.
 */
import type {
  CustomResourceDefinition,
  CustomResourceDefinitionSpec,
} from "../../gen/apiextensions-v1.ts";
import type { Resource } from "../../resource.ts";
import { column, CREATED_AT, NAME, wideColumn } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, specAndStatusStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { definitionCondition, isConditionTrue, withConditions } from "./definition-conditions.ts";
import { formatWarnings } from "./format-warnings.ts";
import { prepareSchemaChecks } from "./prepare-schema-checks.ts";
import { checkChangedDefinition, checkDefinition, checkNewDefinition } from "./definition-rules.ts";

export const CUSTOM_RESOURCE_DEFINITIONS: Resource<CustomResourceDefinition> = {
  group: "apiextensions.k8s.io",
  version: "v1",
  resource: "customresourcedefinitions",
  kind: "CustomResourceDefinition",
  namespaced: false,
};

/** Keeps a deleted definition until all its objects are gone. */
export const CLEANUP_FINALIZER = "customresourcecleanup.apiextensions.k8s.io";

export const CUSTOM_RESOURCE_DEFINITION: KindDefinition<CustomResourceDefinition> = {
  ...CUSTOM_RESOURCE_DEFINITIONS,
  singular: "customresourcedefinition",
  shortNames: ["crd", "crds"],
  categories: ["api-extensions"],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(CUSTOM_RESOURCE_DEFINITIONS)],
  storage: { folder: "apiextensions.k8s.io/customresourcedefinitions" },
  defaults: (definition) => ({ ...definition, spec: withDefaults(definition.spec) }),
  strategy: {
    ...specAndStatusStrategy<CustomResourceDefinition>(),
    updatesUnconditionally: false,
    generationOf: ({ spec }) => spec,
    prepareCreate: (definition) => withStoredVersion({ ...definition, status: {} }),
    prepareUpdate: (now, before) => withStoredVersion({ ...now, status: before.status }),
    prepareDelete: markForDeletion,
  },
  rules: {
    ...METADATA_ONLY,
    load: prepareSchemaChecks,
    always: checkDefinition,
    create: checkNewDefinition,
    update: checkChangedDefinition,
  },
  warnings: formatWarnings,
  columns: [
    NAME,
    column("Scope", ({ spec }) => spec.scope),
    column("Versions", ({ spec }) =>
      spec.versions
        .filter(({ served }) => served)
        .map(({ name, storage }) => (storage ? `${name}(storage)` : name))
        .toSorted()
        .join(","),
    ),
    CREATED_AT,
    wideColumn("Group", ({ spec }) => spec.group),
    wideColumn("Kind", ({ spec }) => spec.names.kind),
    wideColumn("ShortNames", ({ spec }) => (spec.names.shortNames ?? []).join(",")),
    { ...wideColumn("Established", (one) => isConditionTrue(one, "Established")), type: "boolean" },
  ],
  selectableFields: [],
};

function withDefaults(
  spec: CustomResourceDefinitionSpec | undefined,
): CustomResourceDefinitionSpec {
  const { names, conversion = { strategy: "None" } } = spec ?? {};
  const kind = names?.kind ?? "";
  const service = conversion.webhook?.clientConfig?.service;
  const { webhook } = conversion;
  return {
    ...(spec as CustomResourceDefinitionSpec), // Rules report missing fields.
    ...(kind === "" || !names
      ? {}
      : {
          names: {
            ...names,
            singular: names.singular || kind.toLowerCase(),
            listKind: names.listKind || `${kind}List`,
          },
        }),
    conversion:
      webhook && service && service.port === undefined
        ? {
            ...conversion,
            webhook: {
              ...webhook,
              clientConfig: { ...webhook.clientConfig, service: { ...service, port: 443 } },
            },
          }
        : conversion,
  };
}

/**
 * Adds the current storage version to `storedVersions`. Objects may still be stored in any version
 * that was ever the storage version.
 */
function withStoredVersion(definition: CustomResourceDefinition): CustomResourceDefinition {
  const { storedVersions = [] } = definition.status ?? {};
  const name = definition.spec?.versions?.find(({ storage }) => storage)?.name;
  if (name === undefined || storedVersions.includes(name)) return definition;
  const versions = [...storedVersions, name];
  return { ...definition, status: { ...definition.status, storedVersions: versions } };
}

function markForDeletion(definition: CustomResourceDefinition): CustomResourceDefinition {
  const { metadata } = definition;
  const { finalizers = [], deletionTimestamp = "" } = metadata;
  const held = finalizers.includes(CLEANUP_FINALIZER)
    ? finalizers
    : [...finalizers, CLEANUP_FINALIZER];
  const ending = { ...definition, metadata: { ...metadata, finalizers: held } };
  if (definitionCondition(definition, "Terminating")) return ending;
  const message =
    "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon";
  const reason = "InstanceDeletionPending";
  const terminating = { type: "Terminating", status: "True", reason, message } as const;
  return withConditions(ending, [terminating], deletionTimestamp);
}
