/**
 * Creates an object, with the steps in Kubernetes' order: defaults ▶ admission ▶ metadata from the
 * server (uid, time, name) ▶ the kind's strategy ▶ validation ▶ admission of the result ▶ quotas ▶
 * allocation of scarce values ▶ store.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { alreadyExists, badRequest, type KubeObject, noUniqueNameError } from "@sagong/api";
import { type KindDefinition, validateCreate } from "@sagong/api/kinds";
import { generateName } from "@sagong/api/meta";
import type { WriteContext } from "../admission/write-context.ts";
import { withResourceVersion } from "../storage/cached-object.ts";
import { objectKey } from "../storage/key-path.ts";
import {
  applyDefaults,
  fromStored,
  toStored,
  withoutResourceVersion,
} from "../storage/stored-form.ts";
import { allocatorOf } from "./allocators.ts";
import { checkWrittenSize } from "./check-written-size.ts";
import { getExpectedVersion } from "./expected-version.ts";
import { createWithCache, type CreateWithCacheDependencies } from "./create-with-cache.ts";
import {
  nowText,
  restoreIfSecret,
  runSlowValidation,
  throwIfInvalid,
  type WriteDependencies,
} from "./write-dependencies.ts";
import { dropDuplicateOwners, warnAboutObject } from "./write-warnings.ts";

const MAX_NAME_ATTEMPTS = 8;

export interface CreateRequest {
  readonly kind: KindDefinition;
  readonly object: KubeObject;
  readonly context: WriteContext;
}

export async function createObject(
  { kind, object: given, context }: CreateRequest,
  dependencies: WriteDependencies,
): Promise<KubeObject> {
  const { schema, pause } = dependencies;
  await pause();
  const restoring = restoreIfSecret({ kind, context }, given, dependencies);
  const stored = toStored(schema, kind, restoring ? await restoring : given);
  await pause();
  const object = applyDefaults(schema, kind, stored);
  await pause();
  checkWrittenSize("object", object);
  await pause();
  const complete = await addManagedFields({ kind, context, object }, dependencies);
  await pause();
  const creation = { kind, context, object: complete };
  const ownName = complete.metadata.name;
  if (!context.dryRun) {
    const created = await createWithCache(dependencies, async (recalling) =>
      tryCreate(assignName(await runMutatingAdmission(creation, recalling), recalling), recalling),
    );
    if (created) return created;
  }
  const latest = await runMutatingAdmission(creation, dependencies);
  for (let attempt = 1; ; attempt++) {
    const one = assignName(latest, dependencies);
    const created = await tryCreate(one, { ...dependencies, conditions: [] });
    if (created) return created;
    const { name = "" } = one.object.metadata;
    if (ownName) throw alreadyExists(kind, name);
    if (attempt >= MAX_NAME_ATTEMPTS) throw noUniqueNameError(kind, name);
  }
}

async function runMutatingAdmission(
  creation: CreateRequest,
  dependencies: WriteDependencies,
): Promise<CreateRequest> {
  const request = { operation: "create", ...creation, before: undefined } as const;
  const object = await dependencies.admission.admit(request, dependencies);
  return { ...creation, object: dropDuplicateOwners(object, creation.context, "admission") };
}

/** Sets the object's name. With `generateName`, each call returns another name. */
function assignName(creation: CreateRequest, { random }: WriteDependencies): CreateRequest {
  const { object } = creation;
  const { name: ownName, generateName: base } = object.metadata;
  const name = ownName || (base ? generateName(base, random) : "");
  return { ...creation, object: { ...object, metadata: { ...object.metadata, name } } };
}

/** Validates and stores the object. Returns undefined if the name exists or a condition is not met. */
async function tryCreate(
  { kind, object, context }: CreateRequest,
  dependencies: CreateWithCacheDependencies,
): Promise<KubeObject | undefined> {
  const { schema, pause } = dependencies;
  const storage = dependencies.storageOf(kind);
  const prepared = kind.strategy.prepareCreate(fillSystemFields(kind, object, dependencies));
  await kind.rules.load?.(prepared, nextTurn);
  await pause();
  const validated = { kind, schema, object: prepared };
  throwIfInvalid(
    kind,
    prepared,
    await runSlowValidation(validated, validateCreate(validated), dependencies),
  );
  warnAboutObject({ kind, context, object }, schema);
  await pause();
  const admitted = {
    operation: "create",
    kind,
    context,
    object: prepared,
    before: undefined,
  } as const;
  await dependencies.admission.validate(admitted, dependencies);
  await pause();
  const { namespace, name = "" } = prepared.metadata;
  const key = objectKey(kind, { namespace, name });
  const allocator = allocatorOf(kind);
  const { dryRun } = context;
  // Kubernetes checks this in its storage: after the validation, and not in a dry run.
  if (getExpectedVersion(object.metadata) && !dryRun)
    throw badRequest("resourceVersion should not be set on objects to be created");
  if (dryRun && (await storage.get(key))) return undefined;
  return dependencies.quotas.write(admitted, async (beside) => {
    const allocated = await allocator.allocate(prepared, { ...dependencies, dryRun });
    // The strategy has removed the status, for which a custom schema may have a default.
    const answer = kind.custom ? applyDefaults(schema, kind, allocated) : allocated;
    if (dryRun) return fromStored(kind, answer);
    const { ttlSeconds } = kind.storage;
    // Objects with a TTL (events) are written in batches. They are numerous, and clients do not
    // depend on their exact versions. Each batch holds only one user's writes, because the audit
    // trail finds the author by version.
    const batchKey = ttlSeconds === undefined ? undefined : context.user.name;
    const change = {
      key,
      object: withoutResourceVersion(allocated),
      expected: 0,
      ttlSeconds,
      batchKey,
    };
    const note = dependencies.noteOf([kind], context);
    const version = await storage.commit([change, ...beside], dependencies.conditions, [], note);
    if (version === undefined) {
      await allocator.release(allocated, dependencies);
      return undefined;
    }
    dependencies.cacheWrite(kind, { object: allocated, version });
    dependencies.recordAuthor(kind, version, context);
    return fromStored(kind, withResourceVersion({ object: answer, version }).object);
  });
}

/**
 * Adds the managed fields. The creator owns the fields that it has sent; fields from admission and
 * the server have no owner.
 */
async function addManagedFields(
  { kind, object, context }: CreateRequest,
  dependencies: WriteDependencies,
): Promise<KubeObject> {
  if (context.isApply) return object;
  const write = { kind, context, before: undefined, after: object, requestedFields: undefined };
  const managedFields = await dependencies.ownership.managedFieldsAfterWrite({
    ...write,
    nowText: nowText(dependencies),
  });
  // No size check is needed: a single manager's fields only mirror the fields of the object.
  return { ...object, metadata: { ...object.metadata, managedFields } };
}

/**
 * Sets the server-owned metadata, and discards any values that the client sent for these fields.
 */
function fillSystemFields(
  { strategy }: KindDefinition,
  object: KubeObject,
  dependencies: WriteDependencies,
): KubeObject {
  const {
    resourceVersion: _r,
    deletionTimestamp: _d,
    deletionGracePeriodSeconds: _g,
    selfLink: _s,
    ...metadata
  } = object.metadata;
  const isCounted = strategy.generationOf(object) !== undefined;
  return {
    ...(strategy.addTimes?.(object, nowText(dependencies)) ?? object),
    metadata: {
      ...metadata,
      uid: dependencies.newUid(),
      creationTimestamp: nowText(dependencies),
      ...(isCounted ? { generation: 1 } : {}),
    },
  };
}
