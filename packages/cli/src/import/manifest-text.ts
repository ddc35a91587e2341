/** Prepares and formats the manifests that `sagong import` prints. Pure. */
import type { KubeObject } from "@sagong/api";
import type { Service } from "@sagong/api/gen/core-v1";
import { RECREATE } from "@sagong/api/types";
import { formatReadableYaml } from "@sagong/client/objects";
import type { ManifestFile } from "@sagong/compose";

/**
 * Prepares the files for being applied over an earlier import. Jobs come before the other workloads,
 * so that new pods do not take the earlier run of a Job for the one that they wait for.
 */
export function forRepeatedApply(files: readonly ManifestFile[]): readonly ManifestFile[] {
  const rankOf = ({ objects }: ManifestFile): number =>
    Number(objects.some(({ kind }) => /^(?:Deployment|StatefulSet|DaemonSet)$/.test(kind ?? "")));
  return files
    .map((file) => ({ ...file, objects: file.objects.map(allowRecreation) }))
    .toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** The template of a Job cannot change, and a Service with an address cannot become headless. */
function allowRecreation(object: KubeObject): KubeObject {
  const { kind, metadata } = object;
  const isHeadless = kind === "Service" && (object as Service).spec?.clusterIP === "None"; // The kind determines the type.
  if (kind !== "Job" && !isHeadless) return object;
  const annotations = { ...metadata.annotations, [RECREATE]: "true" };
  return { ...object, metadata: { ...metadata, annotations } };
}

/** The objects as YAML documents. A comment above the first one has the remarks. */
export function manifestText({ objects, remarks }: ManifestFile): string {
  const comment = remarks
    .filter(({ isBuild }) => !isBuild)
    .map(({ path, text }) => `${path}: ${text}`)
    .join("\n");
  return objects
    .map((object, at) => formatReadableYaml(object, at === 0 ? comment : ""))
    .join("---\n");
}
