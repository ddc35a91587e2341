/**
 * Changes a stored object or one of its parts by compare-and-set. After a conflict, the change is
 * retried on the newer object. If the client named an expected version, the change is refused
 * instead.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { conflict, type KubeObject, type ObjectKey, preconditionFailed } from "@sagong/api";
import { equalTrees, increment } from "@sagong/api/codec";
import type { ObjectMeta } from "@sagong/api/gen/meta-v1";
import {
  type KindDefinition,
  type SubresourceAccessor,
  validateStatus,
  validateUpdate,
} from "@sagong/api/kinds";
import { isSameOwnership } from "@sagong/api/managed-fields";
import type { WriteContext } from "../admission/write-context.ts";
import { withResourceVersion } from "../storage/cached-object.ts";
import { objectKey } from "../storage/key-path.ts";
import type { StorageChange, StorageEntry } from "../storage/storage.ts";
import {
  applyDefaults,
  fromStored,
  toStored,
  withoutResourceVersion,
} from "../storage/stored-form.ts";
import { allocatorOf } from "./allocators.ts";
import { checkWrittenSize } from "./check-written-size.ts";
import { getExpectedVersion } from "./expected-version.ts";
import { canBeRemoved } from "./finalizers.ts";
import { guaranteedUpdate } from "./guaranteed-update.ts";
import {
  nowText,
  restoreIfSecret,
  runSlowValidation,
  throwIfInvalid,
  type WriteDependencies,
} from "./write-dependencies.ts";
import { dropDuplicateOwners, warnAboutObject } from "./write-warnings.ts";

export interface ObjectUpdate {
  readonly kind: KindDefinition;
  readonly key: ObjectKey;
  /**
   * Creates the new object from the current object. Both are in the form that clients see. The
   * result's resourceVersion is the expected version. If it is missing, any version is accepted.
   */
  readonly change: (before: KubeObject) => KubeObject | Promise<KubeObject>;
  /** The validation rules for the result. */
  readonly rules: SubresourceAccessor<KubeObject>["rules"];
  readonly context: WriteContext;
}

export function updateObject(
  request: ObjectUpdate,
  dependencies: WriteDependencies,
): Promise<KubeObject> {
  const { kind, key, change, context } = request;
  const { schema, storage, pause } = dependencies;
  const allocator = allocatorOf(kind);
  const path = objectKey(kind, key);
  return guaranteedUpdate(request, dependencies, async (stored, isLatest) => {
    const before = withResourceVersion(stored).object;
    await pause();
    const asked = await change(fromStored(kind, before));
    const restoring = restoreIfSecret(request, asked, dependencies);
    const changed = restoring ? await restoring : asked;
    await pause();
    const { managedFields: requestedFields, ...metadata } = changed.metadata;
    const given = toStored(schema, kind, { ...changed, metadata }, before);
    checkPreconditions(kind, given, before);
    const next = await prepareUpdate(request, { given, before, requestedFields }, dependencies);
    await pause();
    const admitted = { operation: "update", kind, context, object: next, before } as const;
    await dependencies.admission.validate(admitted, dependencies);
    await pause();
    const isSame = equalTrees(
      withoutResourceVersion(keepTimesIfUnchanged(next, before)),
      withoutResourceVersion(stored.object),
    );
    if (isSame && !(stored.isStale && isLatest))
      return isLatest ? fromStored(kind, before) : undefined;
    if (!context.dryRun && canBeRemoved(kind, next)) {
      const gone = await storage.delete(path, stored.version, dependencies.noteOf([kind], context));
      if (gone === undefined) return undefined;
      dependencies.recordAuthor(kind, gone, context);
      // Values that only `next` names were never reserved, and may belong to another service.
      await allocator.release(before, dependencies);
      return fromStored(kind, withResourceVersion({ object: next, version: gone }).object);
    }
    await pause();
    return dependencies.quotas.write(admitted, (beside) =>
      replaceStored({ kind, context, stored, next }, beside, dependencies),
    );
  });
}

interface Replacement {
  readonly kind: KindDefinition;
  readonly context: WriteContext;
  readonly stored: StorageEntry;
  readonly next: KubeObject;
}

/** Returns undefined after a conflict with another write. */
async function replaceStored(
  { kind, context, stored, next }: Replacement,
  beside: readonly StorageChange[],
  dependencies: WriteDependencies,
): Promise<KubeObject | undefined> {
  const storage = dependencies.storageOf(kind);
  const { dryRun } = context;
  const allocator = allocatorOf(kind);
  const before = withResourceVersion(stored).object;
  const allocated = await allocator.allocate(next, { ...dependencies, dryRun }, before);
  // The result has the current version, because nothing is written.
  if (dryRun) return fromStored(kind, withResourceVersion({ ...stored, object: allocated }).object);
  const { namespace, name = "" } = before.metadata;
  const [key, object] = [objectKey(kind, { namespace, name }), withoutResourceVersion(allocated)];
  const expected = stored.version;
  const note = dependencies.noteOf([kind], context);
  const version = await (beside.length === 0
    ? storage.update(key, object, expected, kind.storage.ttlSeconds, note)
    : storage.commit([{ key, object, expected }, ...beside], [], [], note));
  if (version === undefined) {
    await allocator.release(allocated, dependencies, before);
    return undefined;
  }
  dependencies.cacheWrite(kind, { object: allocated, version });
  dependencies.recordAuthor(kind, version, context);
  await allocator.release(before, dependencies, allocated);
  return fromStored(kind, withResourceVersion({ object: allocated, version }).object);
}

/** Throws `ApiError` Conflict if the client expects another object or another version. */
function checkPreconditions(
  kind: KindDefinition,
  given: KubeObject,
  { metadata }: KubeObject,
): void {
  const { uid } = given.metadata;
  const resourceVersion = getExpectedVersion(given.metadata);
  const { name = "" } = metadata;
  if (uid !== undefined && uid !== metadata.uid)
    throw preconditionFailed(kind, name, { what: "UID", wanted: uid, found: metadata.uid });
  if (resourceVersion && resourceVersion !== metadata.resourceVersion) throw conflict(kind, name);
}

interface UpdateInput {
  /** The new object in the stored form. The result has this form, too. */
  readonly given: KubeObject;
  readonly before: KubeObject;
  /** The managed fields in the client's object, which `given` does not contain yet. */
  readonly requestedFields: ObjectMeta["managedFields"];
}

async function prepareUpdate(
  { kind, rules, context }: ObjectUpdate,
  { given, before, requestedFields }: UpdateInput,
  dependencies: WriteDependencies,
): Promise<KubeObject> {
  const { schema, pause } = dependencies;
  await pause();
  const admitted = async (object: KubeObject): Promise<KubeObject> =>
    dependencies.admission.admit(
      { operation: "update", kind, context, object, before },
      dependencies,
    );
  if (rules === "none") return admitted(withManagedFields(given, before.metadata.managedFields));
  const metadata = keepSystemFields(given.metadata, before.metadata);
  const after = applyDefaults(schema, kind, { ...given, metadata }, before);
  await pause();
  checkWrittenSize("object", after, before);
  await pause();
  const managedFields = context.isApply
    ? requestedFields
    : await dependencies.ownership.managedFieldsAfterWrite({
        kind,
        context,
        before,
        after,
        requestedFields,
        nowText: nowText(dependencies),
      });
  const owned = withManagedFields(after, managedFields);
  await pause();
  checkWrittenSize("managedFields", owned, before);
  const complete = dropDuplicateOwners(await admitted(owned), context, "admission");
  await kind.rules.load?.(complete, nextTurn);
  await pause();
  if (rules === "status" || (typeof rules === "object" && "status" in rules)) {
    const object = kind.strategy.prepareStatus(complete, before);
    const status = { kind, schema, object, before };
    const causes =
      rules === "status"
        ? await runSlowValidation(status, validateStatus(status), dependencies)
        : validateStatus({ ...status, rules });
    throwIfInvalid(kind, object, causes);
    warnAboutObject({ kind, context, object, before }, schema);
    return object;
  }
  const timed = kind.strategy.addTimes?.(complete, nowText(dependencies), before) ?? complete;
  const object = kind.strategy.prepareUpdate(timed, before);
  const update = { kind, schema, object, before };
  const causes =
    rules === "update"
      ? await runSlowValidation(update, validateUpdate(update), dependencies)
      : validateUpdate({ ...update, rules });
  throwIfInvalid(kind, object, causes);
  warnAboutObject({ kind, context, object, before }, schema);
  await pause();
  return bumpGeneration(kind, object, before);
}

/**
 * Keeps the previous managed fields if only their times differ. A no-op write then leaves the
 * object completely unchanged.
 */
function keepTimesIfUnchanged(
  now: KubeObject,
  { metadata: { managedFields } }: KubeObject,
): KubeObject {
  if (!isSameOwnership(now.metadata.managedFields, managedFields)) return now;
  return withManagedFields(now, managedFields);
}

function withManagedFields(
  object: KubeObject,
  managedFields: ObjectMeta["managedFields"],
): KubeObject {
  return { ...object, metadata: { ...object.metadata, managedFields } };
}

/** Adds the metadata that only the server sets. */
function keepSystemFields(given: ObjectMeta, before: ObjectMeta): ObjectMeta {
  const { deletionTimestamp, deletionGracePeriodSeconds } = before;
  return {
    ...given,
    uid: before.uid,
    creationTimestamp: before.creationTimestamp,
    namespace: given.namespace ?? before.namespace,
    generation: before.generation,
    deletionTimestamp,
    ...(deletionTimestamp === undefined ? {} : { deletionGracePeriodSeconds }),
    resourceVersion: undefined,
    generateName: before.generateName,
  };
}

/** Increments the generation if a relevant field changed. */
function bumpGeneration(
  { strategy }: KindDefinition,
  now: KubeObject,
  before: KubeObject,
): KubeObject {
  if (equalTrees(strategy.generationOf(now), strategy.generationOf(before))) return now;
  const generation = increment(before.metadata.generation ?? 1);
  return { ...now, metadata: { ...now.metadata, generation } };
}
