/**
 * Admission checks and changes a write, based on other objects or on the user. All kinds share one
 * chain of plug-ins. The order is: defaults, `admit`, the kind's strategy and rules, `validate`.
 */
import type {
  KubeObject,
  ObjectKey,
  Pause,
  Resource,
  ResourceCatalogue,
  Stored,
} from "@sagong/api";
import type { Authorizer } from "@sagong/api/access";
import type { KindDefinition } from "@sagong/api/kinds";
import type { Schema } from "@sagong/api/schema";
import type { Clock, Random } from "@sagong/base";
import type { StorageCondition } from "../storage/storage.ts";
import type { ApiServerAddOns } from "./add-ons.ts";
import type { DeleteOptions, WriteContext } from "./write-context.ts";

/** The operation "connect" is a stream or a proxied request. It changes no object. */
export type AdmittedOperation = "connect" | "create" | "delete" | "update";

export interface AdmissionRequest {
  readonly operation: AdmittedOperation;
  readonly kind: KindDefinition;
  /** User and subresource of the request, and whether it is a dry run. */
  readonly context: WriteContext;
  /**
   * The new object with its defaults. For a deletion, this is the current object. An object with
   * generateName has no name yet.
   */
  readonly object: KubeObject;
  /** The stored object; undefined for a new one. */
  readonly before: KubeObject | undefined;
  /**
   * Set if `object` is a request body that is not stored, such as a `Binding` or an `Eviction`.
   * `key` then names the target object. Any resulting changes are separate writes.
   */
  readonly sent?: true;
  readonly key?: ObjectKey;
  /** Options of a deletion. */
  readonly deletion?: DeleteOptions;
  /** Tracks this write's passes through the admission chain. */
  readonly rounds?: ReinvocationState;
  /** The chain sets this for `admit`. */
  readonly addOns?: ApiServerAddOns;
}

/**
 * The reinvocation state of a write. If a webhook or policy changes the object, the chain runs a
 * second time, because earlier plug-ins have not seen the change (reinvocation, KEP-1144).
 */
export interface ReinvocationState {
  readonly isSecond: boolean;
  /** Requests a second round. There is never a third round. */
  readonly requestReinvocation: () => void;
  /** Data that plug-ins keep for the second round, by plug-in name. */
  readonly kept: Map<string, unknown>;
}

export interface AdmissionPlugin {
  /** The plug-in's name in Kubernetes. */
  readonly name: string;
  /** Operations that the plug-in handles. */
  readonly operations: readonly AdmittedOperation[];
  /** Resources that the plug-in handles, such as `pods` or `deployments.apps`. Default: all. */
  readonly resources?: readonly string[];
  /** Subresources that the plug-in handles. Default: only writes of whole objects. */
  readonly subresources?: readonly string[] | "all";
  /**
   * Returns the object, possibly changed, or throws `ApiError` to refuse it. Each plug-in's comment
   * names the fields that it may change. Reads use the server's permissions, not the user's.
   */
  admit?(request: AdmissionRequest, reader: AdmissionReader): KubeObject | Promise<KubeObject>;
  /** Checks the object that will be stored, and throws or rejects to refuse it. Changes nothing. */
  validate?(request: AdmissionRequest, reader: AdmissionReader): void | Promise<void>;
}

export interface CachedLookup<T extends KubeObject> extends StorageCondition {
  /** Undefined if the object does not exist. */
  readonly object: T | undefined;
}

/** Gives plug-ins access to other objects, and to random numbers for generated names. */
export interface AdmissionReader {
  /** Lets other requests run between the steps of a long check. Default: checks never pause. */
  readonly pause?: Pause;
  readonly random: Random;
  readonly clock: Clock;
  readonly schema: Schema;
  readonly catalogue: ResourceCatalogue;
  /** Checks permissions, for the plug-ins that need it. */
  readonly authorizer: Authorizer;
  /** Reads an object from the store; undefined if it does not exist. */
  read<T extends KubeObject>(resource: Resource<T>, key: ObjectKey): Promise<T | undefined>;
  /** Creates an object with the server's rights. Rejects with `ApiError`. */
  create(resource: Resource, object: KubeObject): Promise<unknown>;
  /** Reads an object from the cache; undefined if the resource is not cached. */
  getCachedWithVersion<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
  ): Promise<CachedLookup<T> | undefined>;
  /** Lists a resource or a namespace from the cache. Very recent writes may be missing. */
  list<T extends KubeObject>(
    resource: Resource<T>,
    namespace?: string,
  ): Promise<readonly Stored<T>[]>;
  /**
   * Lists a whole resource like `list()`, but synchronously if the resource is already loaded.
   * Returns the same array until an object changes, so derived data can be cached per array.
   */
  all<T extends KubeObject>(
    resource: Resource<T>,
  ): readonly Stored<T>[] | Promise<readonly Stored<T>[]>;
}
