/** Applies one manifest: creates the object, changes it with a minimal patch, or leaves it unchanged. */
import { isApiError, type KubeObject, type ObjectKey } from "@sagong/api";
import { mergePatch, strategicMergePatch, withoutNulls } from "@sagong/api/patch";
import type { Schema } from "@sagong/api/schema";
import type { WriteCall } from "./api-calls.ts";
import { keyIn } from "./discovery.ts";
import { LAST_APPLIED, lastApplied, withLastApplied, withSecretData } from "./last-applied.ts";
import type { ManifestTarget } from "./manifest-target.ts";
import { ObjectError, withContext } from "./object-error.ts";
import type { ObjectSession } from "./object-session.ts";
import { explainRefusal } from "./refused-patch.ts";
import { strategicTypeOf, threeWayPatch } from "./three-way-patch.ts";

/** Whether the change is only predicted, by the client or by the server. */
export type DryRun = "none" | "client" | "server";

export interface ApplyOptions {
  readonly schema: Schema;
  readonly dryRun: DryRun;
  readonly fieldManager: string;
  readonly fieldValidation: "Strict" | "Warn" | "Ignore";
}

export interface ApplyResult {
  readonly outcome: "created" | "configured" | "recreated" | "unchanged" | "serverside-applied";
  /** The current object, or the predicted object in a dry run. */
  readonly object: KubeObject;
}

/** Maximum attempts if other clients change the object between reading and patching. */
export const MAX_ATTEMPTS = 5;

/** Rejects with the server's error, which also names the file. */
export async function applyManifest(
  session: ObjectSession,
  target: ManifestTarget,
  options: ApplyOptions,
): Promise<ApplyResult> {
  checkName(target);
  for (let attempt = 1; ; attempt++) {
    const current = await getExisting(session, target);
    if (!current) return create(session, target, options);
    try {
      const result = await change(session, { target, current }, options);
      warnIfDeleting(session, result.object);
      return result;
    } catch (error) {
      if (!isApiError(error, "Conflict") || attempt >= MAX_ATTEMPTS) throw error;
    }
  }
}

export function checkName({ name, object, source }: ManifestTarget): void {
  if (object.metadata.generateName !== undefined && name === "") {
    throw new ObjectError(`from ${source}: cannot use generate name with apply`);
  }
  if (name === "") throw new ObjectError(`from ${source}: resource name may not be empty`);
}

export function keyOfTarget({ resource, namespace, name }: ManifestTarget): ObjectKey {
  return keyIn(namespace, { resource, name });
}

export function writeCall({
  fieldManager,
  fieldValidation,
  dryRun,
}: Omit<ApplyOptions, "schema">): WriteCall {
  return { fieldManager, fieldValidation, dryRun: dryRun === "server" };
}

export function warnIfDeleting({ calls }: ObjectSession, { metadata }: KubeObject): void {
  if (metadata.deletionTimestamp)
    calls.warn(`Detected changes to resource ${metadata.name} which is currently being deleted.`);
}

/**
 * The object that `apply` creates. A later patch would remove a field that is null, so the object
 * starts without it.
 */
export function initialObject(manifest: KubeObject): KubeObject {
  return withoutVersion(withoutNulls(withLastApplied(manifest)) as KubeObject); // Maps stay maps.
}

/** Removes the version that saved output has. The server refuses it in a new object. */
export function withoutVersion(object: KubeObject): KubeObject {
  const { resourceVersion: _resourceVersion, ...metadata } = object.metadata;
  return { ...object, metadata };
}

async function getExisting(
  { calls }: ObjectSession,
  target: ManifestTarget,
): Promise<KubeObject | undefined> {
  try {
    return await calls.get(target.resource, keyOfTarget(target));
  } catch (error) {
    if (isApiError(error, "NotFound")) return undefined;
    throw withContext(error, `error when retrieving "${target.name}" of "${target.source}"`);
  }
}

async function create(
  { calls }: ObjectSession,
  target: ManifestTarget,
  options: ApplyOptions,
): Promise<ApplyResult> {
  const { resource, object, source } = target;
  const recorded = initialObject(object);
  if (options.dryRun === "client") return { outcome: "created", object: recorded };
  try {
    return {
      outcome: "created",
      object: await calls.create(resource, recorded, writeCall(options)),
    };
  } catch (error) {
    throw explainRefusal(error, target, `error when creating "${source}"`);
  }
}

async function change(
  { calls }: ObjectSession,
  { target, current }: { readonly target: ManifestTarget; readonly current: KubeObject },
  options: ApplyOptions,
): Promise<ApplyResult> {
  const { resource, object, source, name } = target;
  if (current.metadata.annotations?.[LAST_APPLIED] === undefined) {
    calls.warn(
      `resource ${resource.resource}/${name} is missing the ${LAST_APPLIED} annotation which is required by apply: it was not created by apply, so fields that its manifest omits stay unchanged. The missing annotation will be patched automatically.`,
    );
  }
  const modified = withLastApplied(object);
  const versions = { original: withSecretData(lastApplied(current), object), modified, current };
  const typeName = strategicTypeOf(options.schema, resource);
  const { schema } = options;
  const patch = threeWayPatch(versions, typeName === undefined ? undefined : { schema, typeName });
  if (!patch) return { outcome: "unchanged", object: current };
  if (options.dryRun === "client") {
    const merged =
      typeName === undefined
        ? mergePatch(current, patch)
        : strategicMergePatch(schema, typeName, { document: current, patch });
    return { outcome: "configured", object: merged as KubeObject }; // Patching an object results in an object.
  }
  try {
    const patched = await calls.patch(resource, keyOfTarget(target), {
      ...writeCall(options),
      type: typeName === undefined ? "merge" : "strategic-merge",
      patch,
    });
    const { resourceVersion } = patched.metadata;
    const isSame =
      resourceVersion === current.metadata.resourceVersion && options.dryRun === "none";
    return { outcome: isSame ? "unchanged" : "configured", object: patched };
  } catch (error) {
    throw explainRefusal(error, target, `error when patching "${source}"`);
  }
}
