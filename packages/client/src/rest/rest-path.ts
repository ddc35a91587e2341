/** Creates URLs of the Kubernetes API. */
import type { Resource } from "@sagong/api";

export interface ResourcePath {
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly subresource?: string | undefined;
}

/**
 * Returns a URL path, for example `/api/v1/namespaces/NS/pods/NAME/log` or
 * `/apis/apps/v1/deployments`.
 */
export function resourcePath(
  resource: Pick<Resource, "group" | "version" | "resource" | "namespaced">,
  place: ResourcePath = {},
): string {
  const segments = resource.group === "" ? ["api"] : ["apis", resource.group];
  segments.push(resource.version);
  if (resource.namespaced && place.namespace !== undefined && place.namespace !== "") {
    segments.push("namespaces", place.namespace);
  }
  segments.push(resource.resource);
  if (place.name !== undefined) segments.push(place.name);
  if (place.subresource !== undefined) segments.push(...place.subresource.split("/"));
  return `/${segments.map(encodeURIComponent).join("/")}`;
}

export type QueryValue = string | number | boolean | undefined;

/**
 * Formats a query, for example `?a=1&b=true`. Undefined values are omitted. The result is empty if
 * no value remains.
 */
export function queryText(values: Readonly<Record<string, QueryValue>>): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(values)) {
    if (value !== undefined && value !== "") parameters.set(name, String(value));
  }
  const text = parameters.toString();
  return text === "" ? "" : `?${text}`;
}
