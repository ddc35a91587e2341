/** The status of a migration, and of the definition whose objects it migrates. Pure. */
import type { CustomResourceDefinition } from "@sagong/api/gen/apiextensions-v1";
import type { StorageVersionMigration } from "@sagong/api/gen/storagemigration-v1";
import { type MigrationPhase, withConditions } from "@sagong/api/kinds";

export interface Progress {
  readonly phase: MigrationPhase;
  readonly message: string;
}

export function migrationStatus(
  { metadata, status }: StorageVersionMigration,
  { phase, message }: Progress,
  nowText: string,
): StorageVersionMigration["status"] {
  const resourceVersion = status?.resourceVersion ?? metadata.resourceVersion;
  const condition = { type: phase, status: "True", message, lastTransitionTime: nowText };
  if (phase === "Running") {
    const lastTransitionTime = status?.conditions?.[0]?.lastTransitionTime ?? nowText;
    return {
      resourceVersion,
      conditions: [{ ...condition, reason: "MigrationRunning", lastTransitionTime }],
    };
  }
  const conditions = [
    { ...condition, type: "Running", status: "False", reason: "MigrationCompleted" },
    { ...condition, reason: `StorageVersionMigration${phase}` },
  ];
  return { resourceVersion, conditions };
}

export function definitionStatus(
  definition: CustomResourceDefinition,
  { phase, message }: Progress,
  nowText: string,
): CustomResourceDefinition["status"] {
  const condition = {
    type: "StorageMigrating",
    status: phase === "Running" ? "True" : "False",
    reason: `Migration${phase}`,
    message,
  } as const;
  const { spec, status } = withConditions(definition, [condition], nowText);
  if (phase !== "Succeeded") return status;
  return {
    ...status,
    storedVersions: spec.versions.filter(({ storage }) => storage).map(({ name }) => name),
  };
}
