/**
 * Interface through which all components read and write objects. The scheduler, the controllers and
 * the node agent do not depend on a specific API server. Implementations: in-process, Sagong's gRPC
 * object service, and Kubernetes REST. All errors are `ApiError`s with Kubernetes' reasons.
 */
import type { KubeObject, ObjectKey, ObjectList, Resource, Stored, WatchEvent } from "@sagong/api";
import type { PodCondition } from "@sagong/api/gen/core-v1";

export interface RequestOptions {
  readonly signal?: AbortSignal | undefined;
}

export interface ListOptions extends RequestOptions {
  /** Default: all namespaces. */
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  /** Default or "": the latest version. "0": any cached version. "N": at least version N. */
  readonly resourceVersion?: string | undefined;
  readonly limit?: number | undefined;
  /** Path below the resource, in the form `name/part`. Used for custom.metrics.k8s.io. */
  readonly below?: string | undefined;
  /** Label selector for custom metrics. */
  readonly metricLabelSelector?: string | undefined;
  readonly continue?: string | undefined;
}

export interface WatchOptions extends RequestOptions {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  /**
   * Reports events after this version. If it is unset and `sendInitialEvents` is true, the watch
   * starts with the current state.
   */
  readonly resourceVersion?: string | undefined;
  /** Sends ADDED for every existing object, then a BOOKMARK with the annotation initial-events-end. */
  readonly sendInitialEvents?: boolean | undefined;
  readonly allowWatchBookmarks?: boolean | undefined;
  /** The server ends the watch after this time. Default: 30 to 60 minutes. */
  readonly timeoutSeconds?: number | undefined;
  /**
   * Whether the client caches the objects. If so, a deletion event may contain only the object's
   * identity.
   */
  readonly keepsObjects?: boolean | undefined;
}

export interface WriteOptions extends RequestOptions {
  readonly fieldManager?: string | undefined;
  readonly dryRun?: boolean | undefined;
}

export interface CreateOptions extends WriteOptions {
  /**
   * Whether the caller ignores the result. If so, the call may return the object that was passed
   * in.
   */
  readonly isUnread?: boolean | undefined;
}

export interface UpdateOptions extends WriteOptions {
  /** Writes only this subresource: `status`, `scale`, `finalize`, … */
  readonly subresource?: string | undefined;
}

export type PatchType = "json" | "merge" | "strategic-merge";

export interface PatchOptions extends UpdateOptions {
  /**
   * `apply`: server-side apply. The patch contains all fields that the `fieldManager` wants to own, and the object is
   * created if it does not exist.
   */
  readonly type: PatchType | "apply";
  /** Whether an apply takes over fields of other managers. Default: the server answers with Conflict. */
  readonly force?: boolean | undefined;
}

export interface DeleteOptions extends RequestOptions {
  /**
   * Condition to add to a pod's status before deleting the pod, for example to record the reason.
   */
  readonly condition?: PodCondition | undefined;
  readonly gracePeriodSeconds?: number | undefined;
  readonly propagationPolicy?: "Background" | "Foreground" | "Orphan" | undefined;
  readonly preconditions?:
    | { readonly uid?: string | undefined; readonly resourceVersion?: string | undefined }
    | undefined;
}

/** Annotation of the BOOKMARK after the initial events (KEP-3157). */
export { INITIAL_EVENTS_END } from "@sagong/api";

export interface OtherResources {
  readonly resources: readonly Resource[];
  /** Maps each unavailable `group/version` to the reason. */
  readonly failures: Readonly<Record<string, string>>;
}

export interface ObjectClient {
  get<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    options?: RequestOptions,
  ): Promise<Stored<T>>;

  list<T extends KubeObject>(
    resource: Resource<T>,
    options?: ListOptions,
  ): Promise<ObjectList<Stored<T>>>;

  /**
   * Ends normally if the server ends the watch (timeout, shutdown). Then watch again from the last
   * version. Throws `ApiError` with reason Expired or Gone if the version is too old. Then list
   * again.
   */
  watch<T extends KubeObject>(
    resource: Resource<T>,
    options?: WatchOptions,
  ): AsyncIterable<WatchEvent<Stored<T>>>;

  create<T extends KubeObject>(
    resource: Resource<T>,
    object: T,
    options?: CreateOptions,
  ): Promise<Stored<T>>;

  /** Rejects with Conflict if `metadata.resourceVersion` is set and is not the current version. */
  update<T extends KubeObject>(
    resource: Resource<T>,
    object: T,
    options?: UpdateOptions,
  ): Promise<Stored<T>>;

  patch<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    patch: unknown,
    options: PatchOptions,
  ): Promise<Stored<T>>;

  /** Resolves when the deletion is accepted. The object may exist until its finalizers are removed. */
  delete<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    options?: DeleteOptions,
  ): Promise<void>;

  /** Sends a POST to a subresource: pods/binding, pods/eviction, serviceaccounts/token. */
  createSubresource<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    subresource: string,
    body: KubeObject,
    options?: WriteOptions,
  ): Promise<KubeObject>;

  /**
   * All served resources that can be listed, watched and deleted. Used for namespace deletion and
   * garbage collection.
   */
  resources(options?: RequestOptions): Promise<readonly Resource[]>;

  /**
   * Resources of aggregated API servers that can be listed and deleted. Namespaces contain their
   * objects, too.
   */
  otherResources(options?: RequestOptions): Promise<OtherResources>;

  close(): Promise<void>;
}
