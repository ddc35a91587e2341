/**
 * Everything that the API server knows about a kind, in one value. The type requires all parts, so
 * a kind must say explicitly that it has no rules or columns. A custom resource gets such a value
 * too, at run time (`../resource-catalogue.ts`).
 *
 * Rules for a type that several kinds use (a probe, a pod's spec, a quantity) are in `../types` and
 * apply wherever the type is used. Work that needs the store (service addresses) is declared here
 * and done in `registry`. Checks that depend on other objects or on the user are in `admission`.
 *
 * Functions receive objects in their stored form (`S`). It equals the served form (`T`) for all
 * kinds except the events of events.k8s.io. No function changes its arguments.
 */
import type { Authorizer } from "../access/authorizer.ts";
import type { Integer } from "../codec/integer.ts";
import type { CheckedTree, FieldCheck } from "../codec/check-fields.ts";
import type { Node } from "../gen/core-v1.ts";
import type { KubeObject, Resource } from "../resource.ts";
import type { SelectableField } from "../selectors/field-selector.ts";
import type { ServiceRanges } from "../service-ranges.ts";
import type { Steps } from "../steps.ts";
import type { User } from "../user.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import type { NameForm } from "../validation/validate-meta.ts";

/** Names of the operations in authorization, metrics and discovery. */
export type Verb =
  | "create"
  | "delete"
  | "deletecollection"
  | "get"
  | "list"
  | "patch"
  | "update"
  | "watch";

/** A kind as it appears in discovery. */
export interface ServedKind<T extends KubeObject = KubeObject> extends Resource<T> {
  readonly singular: string;
  readonly shortNames: readonly string[];
  /** `all`: included in `kubectl get all`. */
  readonly categories: readonly string[];
  readonly verbs: readonly Verb[];
  readonly subresources: readonly Subresource[];
  /** Warning in every response, if the kind is deprecated. */
  readonly deprecation?: string;
  /** Set for custom resources only. */
  readonly custom?: CustomKindDetails;
  /** Set for a custom resource whose definition has replaced a built-in kind. */
  readonly replacesBuiltIn?: true;
  /** Set for a version that answers requests, but is missing from discovery and OpenAPI. */
  readonly isUnlisted?: true;
}

/**
 * The parts of a custom kind that come from its CustomResourceDefinition. Built-in kinds get these
 * parts from a Go type.
 */
export interface CustomKindDetails {
  /** The kind of its lists. Usually the kind's name followed by `List`. */
  readonly listKind: string;
  /** Checks an object from a client against the definition. Throws `FieldTypeError`. */
  read(sent: CheckedTree): FieldCheck;
  /**
   * Returns the OpenAPI definitions of the kind and its list, by name. Their only external
   * references are to metadata types.
   */
  documents(dialect: "v2" | "v3"): Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

export interface KindDefinition<
  T extends KubeObject = KubeObject,
  S extends KubeObject = T,
> extends ServedKind<T> {
  readonly subresources: readonly Subresource<T>[];
  /**
   * Set if no Sagong component acts on this kind yet. Clients that create such an object get a
   * warning. A custom text replaces WORDS in the warning `… are stored, but WORDS`. With
   * `isAttendedBy`, the warning is omitted if all nodes support the kind.
   */
  readonly unattended?:
    | true
    | string
    | { readonly words: string; readonly isAttendedBy: (node: Node) => boolean };
  readonly storage: KindStorage<T, S>;
  /** Sets defaults for missing fields on every write. Must be idempotent. */
  defaults(object: S): S;
  readonly strategy: WriteStrategy<S>;
  readonly rules: KindValidationRules<S>;
  /** Warnings for the client about a valid object. A new object has not passed `prepareCreate`. */
  warnings(object: T, before: T | undefined): readonly string[];
  /** Warnings about a write through the subresource `status`. Default: none. */
  statusWarnings?(object: T): readonly string[];
  /**
   * Fields that Go's JSON has even when they are not set, with their values. Only responses get
   * them, so no rule or component sees a null.
   */
  readonly unsetJsonFields?: Readonly<Record<string, unknown>>;
  readonly columns: readonly Column<T>[];
  /** Selectable fields in addition to metadata.name and metadata.namespace, which need no entry. */
  readonly selectableFields: readonly SelectableField<S>[];
}

/** A request that is answered immediately and never stored. */
export interface ReviewDefinition<T extends KubeObject = KubeObject> extends ServedKind<T> {
  /** Returns the object with its answer. Throws or rejects with `ApiError` if the question is invalid. */
  review(object: T, context: ReviewContext): T | Promise<T>;
}

/** Information for answering a review. */
export interface ReviewContext {
  readonly user: User;
  /** The namespace in the request's URL. Undefined for cluster-scoped requests. */
  readonly namespace: string | undefined;
  readonly authorizer: Authorizer;
  /** Checks a token for one of the audiences. Default audience: the API itself. */
  readonly userOfToken: (
    token: string,
    audiences: readonly string[],
  ) => Promise<TokenError | TokenUser>;
}

export interface TokenUser {
  readonly user: User;
  /** The requested audiences for which the token is valid. */
  readonly audiences: readonly string[];
}

/** The error of an invalid token. */
export interface TokenError {
  readonly error: string;
}

/**
 * A kind that is not stored. Creating one writes a subresource of another object with the same
 * name.
 */
export interface ActionDefinition<T extends KubeObject = KubeObject> extends ServedKind<T> {
  readonly actsOn: { readonly resource: Resource; readonly subresource: string };
}

/** Kinds that can be created but are never stored. */
export type UnstoredDefinition = ActionDefinition | ReviewDefinition;

export function isReview(kind: KindDefinition | UnstoredDefinition): kind is UnstoredDefinition {
  return "review" in kind || "actsOn" in kind;
}

export function listKindOf({ kind, custom }: Pick<ServedKind, "custom" | "kind">): string {
  return custom?.listKind ?? `${kind}List`;
}

export interface KindStorage<T extends KubeObject, S extends KubeObject> {
  /**
   * The folder below the store's root. Built-in kinds use a single name (`pods`), and custom
   * resources use `group/plural`. No folder contains the objects of another kind.
   */
  readonly folder: string;
  /** The type used to complete and check stored objects. Default: the kind's type. */
  readonly typeName?: string;
  /** Set for custom resources, whose objects can be stored in several versions. */
  readonly versions?: StoredVersions;
  /** True if nothing is stored. Objects are computed when they are read (`Registry.serveComputed`). */
  readonly isComputed?: true;
  /** Seconds after the last write until an object is deleted. Default: never. */
  readonly ttlSeconds?: number;
  /** Conversion, if objects are stored in the form of another kind. */
  readonly form?: {
    readonly kind: Pick<Resource, "group" | "version" | "kind">;
    toStored(object: T): S;
    fromStored(object: S): T;
  };
  /** Allocates from a range before an object is stored (`registry/allocators.ts`). */
  readonly allocator?: AllocatorChoice;
}

/**
 * Version handling for kinds whose objects can be stored in different versions. Each served version
 * caches its own copy of all objects (`storage/watch-cache.ts`), so reads need no conversion.
 */
export interface StoredVersions {
  /** The version in which objects are stored from now on. */
  readonly apiVersion: string;
  /** Converts stored objects to the kind's own version. Keeps their order. */
  read(objects: readonly KubeObject[]): Promise<readonly KubeObject[]>;
  /** Converts an object to the version in which objects are stored. */
  write(object: KubeObject): Promise<KubeObject>;
  /**
   * Converts objects from the kind's own version to another one. Keeps their order, and neither
   * removes nor adds fields. Rejects with `ApiError`.
   */
  convert(objects: readonly KubeObject[], apiVersion: string): Promise<readonly KubeObject[]>;
  /** Returns one kind per version in the definition, including versions that are not served. */
  kinds(): readonly KindDefinition[];
}

export interface AllocatorChoice {
  readonly name: "service-addresses";
  readonly ranges: ServiceRanges;
}

/** The effects of a write, apart from storing the object. */
export interface WriteStrategy<S extends KubeObject> {
  /** Whether a PUT creates a missing object. */
  readonly createsOnUpdate: boolean;
  /** Whether an update may omit the resource version. */
  readonly updatesUnconditionally: boolean;
  /** Whether DELETE returns the deleted object instead of a Status. */
  readonly returnsDeleted: boolean;
  /**
   * If set, deleting an owner keeps its dependents by default, and the client gets `warning`. If
   * not set, dependents are deleted too.
   */
  readonly orphans?: { readonly warning?: string };
  /** The part of the object whose changes increase metadata.generation. Undefined if the kind has no generation. */
  generationOf(object: S): unknown;
  /** Sets defaults that are the time of the write. */
  addTimes?(now: S, nowText: string, before?: S): S;
  /** Removes fields of a new object that clients cannot set, and adds the server's fields. */
  prepareCreate(object: S): S;
  /** Restores fields that an update cannot change, such as the status and allocated values. */
  prepareUpdate(now: S, before: S): S;
  /** Restores the fields outside of the spec that a status write cannot change. */
  prepareStatus(now: S, before: S): S;
  /** Changes an object when it is marked for deletion. */
  prepareDelete(object: S): S;
  /**
   * Returns the seconds between the deletion mark and the removal. Returns 0 if nothing has to be
   * stopped, and undefined if objects of this kind never run anything.
   */
  graceSeconds(object: S, asked: number | undefined): number | undefined;
  /** Whether something other than its metadata keeps a deleted object from being removed. */
  isHeld(object: S): boolean;
}

export interface KindValidationRules<S extends KubeObject> {
  /**
   * Awaited before validation. Loads rarely needed code and runs the slow checks. Awaits `nextTurn`
   * regularly, so that other work can run.
   */
  load?(object: S, nextTurn: () => Promise<unknown>): Promise<void>;
  readonly nameForm: NameForm;
  /**
   * Whether metadata.finalizers may contain any text. This applies to kinds that are defined
   * outside of Kubernetes.
   */
  readonly anyFinalizer: boolean;
  /** Rules for every write, of new and of existing objects. */
  always(object: S, errors: FieldErrors): void;
  /** Additional rules for new objects. */
  create(object: S, errors: FieldErrors): void;
  update(now: S, before: S, errors: FieldErrors): void;
  /** Rules for writes through the subresource `status`. */
  status(now: S, before: S, errors: FieldErrors): void;
  /** Slow rules, run in steps after `create`, `update` and `status`. */
  inSteps?(now: S, before: S | undefined, errors: FieldErrors): Steps;
}

/** One column of `kubectl get`. */
export interface Column<T extends KubeObject> {
  readonly name: string;
  readonly type: "boolean" | "date" | "integer" | "number" | "string";
  /** 1: shown only with `-o wide`. */
  readonly priority: 0 | 1;
  /** The cell's value. Null if the object has none. `listed` returns all objects of the table. */
  cell(object: T, nowMs: number, listed?: () => readonly T[]): string | Integer | boolean | null;
}

/** A subresource is a part of an object, or an action on an object. It has its own URL. */
export interface Subresource<T extends KubeObject = KubeObject> {
  readonly name: string;
  /** The kind of object that clients send. */
  readonly kind: string;
  readonly group: string;
  readonly version: string;
  readonly verbs: readonly Verb[];
  /** Set if clients send a whole custom resource. */
  readonly custom?: CustomKindDetails;
  /**
   * Columns for the subresource's own kind. Without columns, the subresource cannot be shown as a
   * Table.
   */
  readonly columns?: readonly Column<KubeObject>[];
  readonly access:
    | SubresourceAccessor<T>
    | { readonly type: "eviction" | "log" | "proxy" | "streams" | "token" };
}

/** A part that is read from its object and written into it, such as `status`, `scale` or `binding`. */
export interface SubresourceAccessor<T extends KubeObject> {
  readonly type: "part";
  read(object: T): KubeObject;
  /** Throws `ApiError` if `given` is invalid for every object of the kind. */
  check?(given: KubeObject): void;
  /**
   * Writes the part into the object and returns the result. If `given` has a resource version, the
   * result carries it as the expected version.
   */
  write(before: T, given: KubeObject, context: SubresourceContext): T;
  /**
   * Selects how the result is validated. "update" uses the rules for updating the whole object.
   * "status" uses the kind's status rules. "none" means that `write` has already checked
   * everything. An object supplies custom rules that replace the kind's rules.
   */
  readonly rules:
    | "update"
    | "status"
    | "none"
    | Pick<KindValidationRules<T>, "update">
    | Pick<KindValidationRules<T>, "status">;
}

export interface SubresourceContext {
  /** The current time in the format of metav1.Time. */
  readonly nowText: string;
}
