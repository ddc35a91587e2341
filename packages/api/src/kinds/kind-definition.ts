/**
 * Everything that the API server knows about a kind, in one value. All parts are required by the
 * type, so a kind without rules or columns says so explicitly. A custom resource is such a value
 * too, created at run time (`../resource-catalogue.ts`).
 *
 * Rules for a type that several kinds use (a probe, a pod's spec, a quantity) are in `../types` and
 * apply wherever the type is used. Work that needs the store (service addresses) is declared here
 * and done in `registry`. Checks that depend on other objects or on the user are in `admission`.
 *
 * Functions receive objects in their stored form (`S`). It equals the served form (`T`) for all
 * kinds except the events of events.k8s.io. No function changes its arguments.
 */
import type { Authorizer } from "../access/authorizer.js";
import type { Integer } from "../codec/integer.js";
import type { CheckedTree, FieldCheck } from "../codec/check-fields.js";
import type { Node } from "../gen/core-v1.js";
import type { KubeObject, Resource } from "../resource.js";
import type { SelectableField } from "../selectors/field-selector.js";
import type { ServiceRanges } from "../service-ranges.js";
import type { Steps } from "../steps.js";
import type { User } from "../user.js";
import type { FieldErrors } from "../validation/field-errors.js";
import type { NameForm } from "../validation/validate-meta.js";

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
  readonly custom?: CustomForm;
}

/** The parts of a custom resource's kind that come from its CustomResourceDefinition instead of a Go type. */
export interface CustomForm {
  /** The kind of its lists. Usually the kind's name followed by `List`. */
  readonly listKind: string;
  /** Checks an object from a client against the definition. Throws `FieldTypeError`. */
  read(sent: CheckedTree): FieldCheck;
  /**
   * OpenAPI definitions of the kind and its list, by name. The only other types that they refer to
   * are those of metadata.
   */
  documents(dialect: "v2" | "v3"): Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

export interface KindDefinition<
  T extends KubeObject = KubeObject,
  S extends KubeObject = T,
> extends ServedKind<T> {
  readonly subresources: readonly Subresource<T>[];
  /**
   * Set if no component of Sagong acts on objects of this kind yet. Clients that create one get a
   * warning. A text replaces the end of the warning: `… are stored, but WORDS`. With `isAttendedBy`,
   * the warning is omitted if all nodes support the kind.
   */
  readonly unattended?:
    | true
    | string
    | { readonly words: string; readonly isAttendedBy: (node: Node) => boolean };
  readonly storage: KindStorage<T, S>;
  /** Sets defaults for missing fields on every write. Must be idempotent. */
  defaults(object: S): S;
  readonly strategy: Strategy<S>;
  readonly rules: Rules<S>;
  /** Warnings for the client about a valid object. */
  warnings(object: T, before: T | undefined): readonly string[];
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

/** A kind whose creation writes a subresource of another object with the same name. */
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
   * Folder below the store's root. Kubernetes' own kinds have a folder with a single name (`pods`),
   * custom resources have `group/plural`. No folder contains the objects of another kind.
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
 * For kinds whose stored objects each name their own version. Every served version has its own copy
 * of all objects (`storage/watch-cache.ts`), so that reads need no conversion.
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
  /** The kind in each version of its definition, served or not. */
  kinds(): readonly KindDefinition[];
}

export interface AllocatorChoice {
  readonly name: "service-addresses";
  readonly ranges: ServiceRanges;
}

/** The effects of a write, apart from storing the object. */
export interface Strategy<S extends KubeObject> {
  /** Whether a PUT creates a missing object. */
  readonly createsOnUpdate: boolean;
  /** Whether an update may omit the resource version. */
  readonly updatesUnconditionally: boolean;
  /** Whether DELETE returns the deleted object instead of a Status. */
  readonly returnsDeleted: boolean;
  /**
   * If set, dependents are kept by default when their owner is deleted, and clients get the
   * warning. Default: dependents are deleted too.
   */
  readonly orphans?: { readonly warning?: string };
  /** The part of the object whose changes increase metadata.generation. Undefined if the kind has no generation. */
  generationOf(object: S): unknown;
  /** Removes fields of a new object that clients cannot set, and adds the server's fields. */
  prepareCreate(object: S): S;
  /** Restores fields that an update cannot change, such as the status and allocated values. */
  prepareUpdate(now: S, before: S): S;
  /** Restores fields that a write of the status cannot change, apart from the spec. */
  prepareStatus(now: S, before: S): S;
  /** Changes an object when it is marked for deletion. */
  prepareDelete(object: S): S;
  /**
   * Seconds between the deletion mark and the removal. 0 if nothing runs that would have to be
   * stopped. Undefined if objects of this kind never run anything.
   */
  graceSeconds(object: S, asked: number | undefined): number | undefined;
  /** Whether a deleted object must be kept for reasons outside of its metadata. */
  isHeld(object: S): boolean;
}

export interface Rules<S extends KubeObject> {
  /**
   * Awaited before the rules check an object. Loads code that few processes need and does the slow
   * checks. Awaits `nextTurn` now and then, so that other work can run.
   */
  load?(object: S, nextTurn: () => Promise<unknown>): Promise<void>;
  readonly nameForm: NameForm;
  /** Whether metadata.finalizers may contain any text, as in kinds that are defined outside of Kubernetes. */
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
  /** The cell's value. Null if the object has none. */
  cell(object: T, nowMs: number): string | Integer | boolean | null;
}

/** A part of an object, or an action on it, with its own URL. */
export interface Subresource<T extends KubeObject = KubeObject> {
  readonly name: string;
  /** The kind of object that clients send. */
  readonly kind: string;
  readonly group: string;
  readonly version: string;
  readonly verbs: readonly Verb[];
  /** Set if clients send a whole custom resource. */
  readonly custom?: CustomForm;
  /** Columns of the part's own kind. Without them, the part has no Table. */
  readonly columns?: readonly Column<KubeObject>[];
  readonly access:
    | PartAccess<T>
    | { readonly type: "eviction" | "log" | "proxy" | "streams" | "token" };
}

/** A part that is read from its object and written into it, such as `status`, `scale` or `binding`. */
export interface PartAccess<T extends KubeObject> {
  readonly type: "part";
  read(object: T): KubeObject;
  /** Throws `ApiError` if `given` is invalid for every object of the kind. */
  check?(given: KubeObject): void;
  /**
   * Returns the object with the part written into it. The result's metadata has the expected
   * resource version if `given` has one.
   */
  write(before: T, given: KubeObject, context: PartContext): T;
  /**
   * The rules that validate the result. `update`: the rules for an update of the whole object.
   * `status`: the kind's status rules. `none`: `write` has already checked everything. An object
   * value provides custom rules that replace the kind's.
   */
  readonly rules:
    | "update"
    | "status"
    | "none"
    | Pick<Rules<T>, "update">
    | Pick<Rules<T>, "status">;
}

export interface PartContext {
  /** The current time in the format of metav1.Time. */
  readonly nowText: string;
}
