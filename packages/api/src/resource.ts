/** Identification of resources and objects, and the fields that all objects have. */
import type { ListMeta, ObjectMeta } from "./gen/meta-v1.ts";

/** Any Kubernetes object. Objects are immutable: a change creates a new one. */
export interface KubeObject {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly metadata: ObjectMeta;
}

/**
 * An object from the API server, which has set its name, UID and version.
 *
 * Objects that the server does not keep lack some of these fields despite this type: bookmarks,
 * reviews, metrics, component statuses and the results of dry runs.
 */
export type Stored<T extends KubeObject = KubeObject> = T & { readonly metadata: StoredMeta };

interface StoredMeta {
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
}

/**
 * An unvalidated object from a client. Required fields may be missing. Validation rules take this
 * type, so that the compiler reports missing checks.
 */
export type Given<T> = T extends readonly (infer Item)[]
  ? readonly Given<Item>[]
  : T extends object
    ? string extends keyof T
      ? T
      : Pick<T, Extract<keyof T, "metadata">> & {
          readonly [Key in Exclude<keyof T, "metadata">]?: Given<T[Key]> | undefined;
        }
    : T;

/**
 * One resource in one version. The type parameter is the type of the resource's objects. Only the
 * compiler uses the parameter, so that `client.get(PODS, …)` returns a Pod.
 */
export interface Resource<T extends KubeObject = KubeObject> {
  /** Empty for the core group. */
  readonly group: string;
  readonly version: string;
  /** The plural name in lower case, as in URLs. */
  readonly resource: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly __object?: T;
}

export interface ObjectKey {
  /** Undefined for cluster-scoped objects. */
  readonly namespace?: string | undefined;
  readonly name: string;
}

export interface ObjectList<T extends KubeObject = KubeObject> {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly metadata: ListMeta;
  readonly items: readonly T[];
}

/** Annotation of the BOOKMARK that ends the initial events of a watch (KEP-3157). */
export const INITIAL_EVENTS_END = "k8s.io/initial-events-end";

export type WatchEvent<T extends KubeObject = KubeObject> =
  | { readonly type: "ADDED" | "MODIFIED" | "DELETED"; readonly object: T }
  /** Only `metadata.resourceVersion` and the initial-events-end annotation have a meaning. */
  | { readonly type: "BOOKMARK"; readonly object: T };

/** The version as in manifests: `v1` or `apps/v1`. */
export function apiVersionOf(resource: { group: string; version: string }): string {
  return resource.group === "" ? resource.version : `${resource.group}/${resource.version}`;
}

/** The key in work queues and caches: `namespace/name` or `name`. */
export function keyText(key: ObjectKey): string {
  return key.namespace ? `${key.namespace}/${key.name}` : key.name;
}

export function keyOf(object: KubeObject): ObjectKey {
  return { namespace: object.metadata.namespace, name: object.metadata.name ?? "" };
}

/** Whether the list `served` contains this resource in this version. */
export function isServed(
  served: readonly Resource[],
  { group, version, resource }: Resource,
): boolean {
  return served.some(
    (one) => one.group === group && one.version === version && one.resource === resource,
  );
}

/** Whether a resource belongs to an extension. Built-in groups have no domain, or that of Kubernetes. */
export function isCustomResource({ group }: Resource): boolean {
  return group.includes(".") && !group.endsWith(".k8s.io");
}
