/** Prepares and formats the manifests that `sagong import` prints. Pure. */
import type { KubeObject } from "@sagong/api";
import { RECREATE } from "@sagong/api/extensions";
import type { Service } from "@sagong/api/gen/core-v1";
import { formatReadableYaml } from "@sagong/client/objects";
import type { ManifestFile } from "@sagong/compose";

/**
 * Prepares the files so that they can be applied over an earlier import. Jobs come before the other
 * workloads. Otherwise a new pod that waits for a Job could mistake the Job's earlier run for the
 * new run.
 */
export function prepareForReapply(files: readonly ManifestFile[]): readonly ManifestFile[] {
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

/** Formats the objects as YAML documents. The remarks go in a comment above the first document. */
export function manifestText({ objects, remarks }: ManifestFile): string {
  const comment = remarks
    .filter(({ isBuild }) => !isBuild)
    .map(({ path, text }) => `${path}: ${text}`)
    .join("\n");
  return objects
    .map((object, at) => formatReadableYaml(object, at === 0 ? comment : ""))
    .join("---\n");
}
