/**
 * Maintains the owners of an object's fields (`metadata.managedFields`) and merges applied
 * configurations. The algorithms are in `api/managed-fields`; this module adds the kinds and
 * versions in which an object may exist.
 */
import {
  apiVersionOf,
  isApiError,
  type KubeObject,
  type Pause,
  type ResourceCatalogue,
} from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { ManagedFieldsEntry } from "@sagong/api/gen/meta-v1";
import { isReview, type KindDefinition } from "@sagong/api/kinds";
import {
  applyConfiguration,
  limitManagerCount,
  changesOf,
  conflictsSinceLastApplied,
  duplicateItemErrors,
  entriesOf,
  FieldShapes,
  type FindVersion,
  InitialFields,
  isReset,
  type ManagedEntry,
  managedFieldsOf,
  NO_CHANGES,
  type ObjectApiVersion,
  ownableFields,
  readEntries,
  refuseConflicts,
  updateOwners,
  updateLastApplied,
} from "@sagong/api/managed-fields";
import type { Schema } from "@sagong/api/schema";
import { isRecord } from "@sagong/base";
import type { WriteContext } from "../admission/write-context.ts";

type ManagedFields = readonly ManagedFieldsEntry[] | undefined;

export interface TrackedWrite {
  readonly kind: KindDefinition;
  readonly context: WriteContext;
  /**
   * The previous object. Like `after`, it is in the stored form with defaults. Undefined for a new
   * object.
   */
  readonly before: KubeObject | undefined;
  readonly after: KubeObject;
  /**
   * The managedFields in the client's request. Most clients omit them or send back what they read.
   */
  readonly requestedFields: ManagedFields;
  readonly nowText: string;
}

export interface AppliedWrite {
  readonly kind: KindDefinition;
  readonly context: WriteContext;
  /** Current object in the form that clients see. Its metadata is empty if the object does not exist yet. */
  readonly live: KubeObject;
  /** Configuration in the form of the whole object, even if a subresource is written. */
  readonly config: KubeObject;
  /** The original request body, if it is a whole object. */
  readonly sent: unknown;
  readonly force: boolean;
  readonly nowText: string;
}

export class FieldOwnership {
  readonly #schema: Schema;
  readonly #catalogue: ResourceCatalogue;
  readonly #pause: Pause;
  readonly #shapes: FieldShapes;
  readonly #versions = new WeakMap<KindDefinition, Map<string, ObjectApiVersion>>();

  constructor(schema: Schema, catalogue: ResourceCatalogue, pause: Pause) {
    this.#pause = pause;
    this.#schema = schema;
    this.#catalogue = catalogue;
    this.#shapes = new FieldShapes(schema);
  }

  /** The object's `managedFields` after a write other than an apply. */
  async managedFieldsAfterWrite(write: TrackedWrite): Promise<ManagedFields> {
    const { kind, context, before, after, requestedFields, nowText } = write;
    const { fieldManager, subresource } = context;
    const stored = before?.metadata.managedFields;
    const known = before ? requestedEntries(requestedFields, stored) : [];
    // An object without managed fields gets no entries until its first apply.
    if (before && known.length === 0) return undefined;
    const version = this.#versionOf(kind, subresource);
    const { apiVersion } = version;
    const writer = { manager: fieldManager, operation: "Update", apiVersion, subresource } as const;
    const written = {
      version,
      before: before && version.fromStored(withoutManagedFields(before)),
      after: version.fromStored(after),
    };
    const changesIn = await changesOf(written, {
      findVersion: this.#createVersionFinder(kind, subresource),
      apiVersions: known.map((entry) => entry.apiVersion),
      // A failing conversion to another version does not fail this write. Readers of that version get the error.
      unconverted: (error) => {
        if (!isApiError(error)) throw error;
        return NO_CHANGES;
      },
      pause: this.#pause,
    });
    await this.#pause();
    const entries = updateOwners(known, { writer, changesIn, nowText });
    await this.#pause();
    return managedFieldsOf(limitManagerCount(entries));
  }

  /**
   * Merges the configuration into the object, and updates `managedFields`. Rejects with `ApiError`
   * Conflict if that would change fields of other managers and `force` is false.
   */
  async apply(write: AppliedWrite): Promise<KubeObject> {
    const { kind, context, live, config, sent, force, nowText } = write;
    const { fieldManager: manager, subresource } = context;
    const { managedFields, ...metadata } = live.metadata;
    const version = this.#versionOf(kind, subresource);
    const { apiVersion } = version;
    const bare = { ...live, metadata };
    const { object, entries, conflicts } = await applyConfiguration({
      version,
      findVersion: this.#createVersionFinder(kind, subresource),
      live: bare,
      config,
      sent,
      entries: entriesOf(managedFields),
      applier: { manager, operation: "Apply", apiVersion, subresource },
      nowText,
      pause: this.#pause,
    });
    await this.#pause();
    // kubectl's migration from client-side apply. The annotation has no meaning for other managers.
    const isKubectl = manager === "kubectl";
    const open = isKubectl ? conflictsSinceLastApplied(conflicts, bare, version) : conflicts;
    refuseConflicts(open, force);
    const applied = isKubectl
      ? updateLastApplied(object, isRecord(sent) ? sent : { ...config })
      : object;
    return {
      ...applied,
      metadata: { ...applied.metadata, managedFields: managedFieldsOf(entries) },
    };
  }

  /**
   * Finds list items with duplicate merge keys in an applied configuration. Stored objects may have
   * such duplicates.
   */
  findDuplicateItems(
    kind: KindDefinition,
    subresource: string | undefined,
    config: KubeObject,
  ): readonly string[] {
    return duplicateItemErrors(this.#versionOf(kind, subresource).whole, config);
  }

  #createVersionFinder(kind: KindDefinition, subresource: string | undefined): FindVersion {
    return (apiVersion) => {
      if (apiVersion === apiVersionOf(kind)) return this.#versionOf(kind, subresource);
      const kinds = kind.storage.versions?.kinds() ?? this.#catalogue.all;
      const other = kinds.find(
        (one): one is KindDefinition =>
          !isReview(one) &&
          apiVersionOf(one) === apiVersion &&
          one.storage.folder === kind.storage.folder,
      );
      return other && this.#versionOf(other, subresource);
    };
  }

  #versionOf(kind: KindDefinition, subresource = ""): ObjectApiVersion {
    const known = this.#versions.get(kind) ?? new Map<string, ObjectApiVersion>();
    this.#versions.set(kind, known);
    const version = known.get(subresource) ?? this.#newVersion(kind, subresource);
    known.set(subresource, version);
    return version;
  }

  #newVersion(kind: KindDefinition, subresource: string): ObjectApiVersion {
    const whole = this.#shapes.ofObject(this.#schema.typeNameOf(kind));
    const hasStatus = kind.subresources.some(({ name }) => name === "status");
    const { form, versions } = kind.storage;
    const ownable = ownableFields(whole, { subresource, hasStatus });
    return {
      apiVersion: apiVersionOf(kind),
      whole,
      ownable,
      fieldsOfNew: new InitialFields(ownable),
      toStored: (object) => form?.toStored(object) ?? object,
      fromStored: (object) => form?.fromStored(object) ?? object,
      ...(versions ? { convert: (...args) => versions.convert(...args) } : {}),
    };
  }
}

/** Removes the managed fields. They have no owner, and would often be most of the data to convert. */
function withoutManagedFields(object: KubeObject): KubeObject {
  const { managedFields: _managedFields, ...metadata } = object.metadata;
  return { ...object, metadata };
}

/**
 * Returns the client's managed fields if they are new and valid, and otherwise the stored entries.
 */
function requestedEntries(
  requestedFields: ManagedFields,
  stored: ManagedFields,
): readonly ManagedEntry[] {
  if (isReset(requestedFields)) return [];
  const given =
    requestedFields && !equalTrees(requestedFields, stored)
      ? readEntries(requestedFields)
      : undefined;
  return given && given.length > 0 ? given : entriesOf(stored);
}
