/** Finds the resource and namespace of a manifest on the connected server. */
import type { KubeObject } from "@sagong/api";
import type { ServerResource } from "./discovery.ts";
import { ObjectError } from "./object-error.ts";
import type { ObjectSession } from "./object-session.ts";
import type { Manifest } from "./parse-manifests.ts";

export interface ManifestTarget {
  readonly resource: ServerResource;
  /** Undefined for resources without namespaces. */
  readonly namespace?: string;
  /** Empty if the manifest has no name. */
  readonly name: string;
  /** The object with its namespace. */
  readonly object: KubeObject;
  readonly source: string;
  /** Position in the source. */
  readonly place: string;
}

/**
 * Throws `ObjectError` if the server does not know the kind, or if the manifest's namespace
 * conflicts with the requested one.
 */
export function manifestTarget(
  manifest: Manifest,
  { resources, namespace, isNamespaceGiven }: ObjectSession,
): ManifestTarget {
  const { apiVersion, kind, object, source, place: line } = manifest;
  const name = object.metadata.name ?? "";
  const resource = resources.byKind(apiVersion, kind);
  if (!resource) {
    throw new ObjectError(
      `resource mapping not found for name: "${name}" namespace: "${object.metadata.namespace ?? ""}" from "${source}": no matches for kind "${kind}" in version "${apiVersion}"`,
    );
  }
  const { namespace: own, ...metadata } = object.metadata;
  if (!resource.namespaced)
    return { resource, name, object: { ...object, metadata }, source, place: line };
  if (isNamespaceGiven && own && own !== namespace) {
    throw new ObjectError(
      `the namespace from the provided object "${own}" does not match the namespace "${namespace}". You must pass '--namespace=${own}' to perform this operation.`,
    );
  }
  const place = own || namespace;
  return {
    resource,
    namespace: place,
    name,
    object: { ...object, metadata: { ...metadata, namespace: place } },
    source,
    place: line,
  };
}
