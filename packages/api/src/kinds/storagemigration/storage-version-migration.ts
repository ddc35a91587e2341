/** Requests to store all objects of a resource again, in its current version and with the current key. */
import { equalTrees } from "../../codec/json-tree.ts";
import type { StorageVersionMigration } from "../../gen/storagemigration-v1.ts";
import { dns1035LabelError, dnsSubdomainError } from "../../meta/names.ts";
import type { Given, Resource } from "../../resource.ts";
import { validateConditions } from "../../validation/validate-conditions.ts";
import { column, NAME } from "../columns.ts";
import type { KindDefinition, KindValidationRules } from "../kind-definition.ts";
import {
  METADATA_ONLY,
  NO_WARNINGS,
  specAndStatusStrategy,
  withMetadataOf,
} from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

export const STORAGE_VERSION_MIGRATIONS: Resource<StorageVersionMigration> = {
  group: "storagemigration.k8s.io",
  version: "v1",
  resource: "storageversionmigrations",
  kind: "StorageVersionMigration",
  namespaced: false,
};

const RULES: KindValidationRules<StorageVersionMigration> = {
  ...METADATA_ONLY,
  always: ({ spec }, errors) => {
    const { group, resource } = spec?.resource ?? {};
    const ofResource = resource && dns1035LabelError(resource);
    const ofGroup = group && dnsSubdomainError(group);
    if (!resource) errors.required("spec.resource.resource", "resource is required to be set");
    if (ofResource) errors.invalid("spec.resource.resource", resource, ofResource);
    if (ofGroup) errors.invalid("spec.resource.group", group, ofGroup);
  },
  update: ({ spec }, before, errors) => {
    if (!equalTrees(spec, before.spec)) errors.invalid("spec", spec, "field is immutable");
  },
  status: (now, before, errors) => {
    const { resourceVersion = "", conditions } = now.status ?? {};
    if (!/^(?:[1-9]\d*)?$/.test(resourceVersion))
      errors.invalid("status.resourceVersion", resourceVersion, "must be a positive integer");
    if (before.status?.resourceVersion && before.status.resourceVersion !== resourceVersion)
      errors.invalid("status.resourceVersion", resourceVersion, "field is immutable");
    validateConditions(conditions, "status.conditions", errors);
    const refuse = (why: string): void => errors.invalid("status.conditions", conditions, why);
    if (isTrue(now, "Succeeded") && isTrue(now, "Failed"))
      refuse("Both success and failed conditions cannot be true at the same time");
    for (const [type, word] of Object.entries({ Succeeded: "Success", Failed: "Failed" }))
      if (isTrue(before, type) && !isTrue(now, type))
        refuse(`${word} condition cannot be set to false once it is true`);
  },
};

export const STORAGE_VERSION_MIGRATION: KindDefinition<StorageVersionMigration> = {
  ...STORAGE_VERSION_MIGRATIONS,
  singular: "storageversionmigration",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(STORAGE_VERSION_MIGRATIONS)],
  storage: { folder: "storageversionmigrations" },
  defaults: (migration) => migration,
  strategy: {
    ...specAndStatusStrategy<StorageVersionMigration>(),
    updatesUnconditionally: false,
    prepareStatus: withMetadataOf,
  },
  rules: RULES,
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Resource", ({ spec }) =>
      [spec?.resource?.resource, spec?.resource?.group].filter(Boolean).join("."),
    ),
    column("Status", (migration) => migrationPhase(migration) ?? "Unknown"),
  ],
  selectableFields: [],
};

export type MigrationPhase = "Failed" | "Running" | "Succeeded";

/** Undefined if the migration has not started. */
export function migrationPhase(migration: StorageVersionMigration): MigrationPhase | undefined {
  return (["Succeeded", "Failed", "Running"] as const).find((type) => isTrue(migration, type));
}

function isTrue({ status }: Given<StorageVersionMigration>, type: string): boolean {
  return (status?.conditions ?? []).some((one) => one.type === type && one.status === "True");
}
