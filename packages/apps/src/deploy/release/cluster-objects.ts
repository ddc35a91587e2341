/** Compares the objects of a release with the cluster, and writes them. */
import { ifFound, isApiError, type KubeObject, type ObjectKey } from "@sagong/api";
import { RELEASED_BY } from "@sagong/api/extensions";
import { loadSchema } from "@sagong/api/load-schema";
import { changedFields } from "@sagong/api/patch";
import { errorText, escapeLine } from "@sagong/base";
import {
  applyManifest,
  type DryRun,
  followObject,
  keyIn,
  type ManifestTarget,
  manifestTarget,
} from "@sagong/client/objects";
import { CommandError, type Session, withTimeout } from "@sagong/client/session";
import {
  holdsData,
  isFoundation,
  isMigration,
  isReplaceable,
  objectName,
} from "../../project/object-kinds.js";
import { OWN_LABEL } from "../../project/project-apps.js";
import type { PlannedObject, ReleaseMode } from "./plan-stages.js";
import type { RenderedObject } from "./render-release.js";

/** Number of objects that are compared at a time. */
const CONCURRENCY = 8;
const DELETION_MS = 120_000;

/**
 * Finds the action for each object, and lets the server validate it. Changes nothing. Rejects if an
 * object is invalid or belongs to another project.
 */
export async function inspectObjects(
  session: Session,
  objects: readonly RenderedObject[],
  mode: ReleaseMode,
): Promise<readonly PlannedObject[]> {
  const quiet = { ...session, calls: session.calls.withoutWarnings() };
  const definesKinds = objects.some(({ object }) => object.kind === "CustomResourceDefinition");
  const inspect = async (one: RenderedObject): Promise<PlannedObject> => {
    if (definesKinds && !isServed(session, one.object)) return { ...one, action: "create" };
    return { ...one, action: await findAction(quiet, targetOf(session, one.object), mode) };
  };
  const planned: PlannedObject[] = [];
  for (let at = 0; at < objects.length; at += CONCURRENCY)
    planned.push(...(await Promise.all(objects.slice(at, at + CONCURRENCY).map(inspect))));
  return planned;
}

export async function writeObject(session: Session, one: PlannedObject): Promise<void> {
  const target = targetOf(session, one.object);
  if (one.action === "replace") {
    const { resource } = target;
    const key = keyOfTarget(target);
    await ifFound(session.calls.delete(resource, key, { propagationPolicy: "Background" }));
    const message = (): string =>
      `${one.title} is still being deleted after ${DELETION_MS / 1_000} s`;
    await withTimeout(session, { ms: DELETION_MS, message }, async (signal) => {
      for await (const found of followObject(session, resource, { ...key, signal }))
        if (!found) return;
    });
  }
  await apply(session, target, "none");
}

export function isServed(
  { resources }: Session,
  { apiVersion = "", kind = "" }: KubeObject,
): boolean {
  return resources.byKind(apiVersion, kind) !== undefined;
}

/** Objects may name other namespaces than the project's. */
export function targetOf(session: Session, object: KubeObject): ManifestTarget {
  const { apiVersion = "", kind = "" } = object;
  const manifest = { apiVersion, kind, object, source: objectName(object), place: "" };
  return manifestTarget(manifest, { ...session, isNamespaceGiven: false });
}

export function keyOfTarget({ resource, namespace, name }: ManifestTarget): ObjectKey {
  return keyIn(namespace, { resource, name });
}

async function findAction(
  session: Session,
  target: ManifestTarget,
  mode: ReleaseMode,
): Promise<PlannedObject["action"]> {
  const { resource, object } = target;
  const live = await ifFound(session.calls.get(resource, keyOfTarget(target)));
  if (live) checkOwner(live, session.namespace);
  // A volume cannot shrink again, and the old definition of a kind may not fit the stored objects.
  if (live && mode === "restore" && holdsData(object)) return "keep";
  if (live && !isMigration(object) && live.metadata.deletionTimestamp === undefined) {
    try {
      const predicted = await apply(session, target, "server");
      return changedFields(live, predicted).length === 0 ? "keep" : "update";
    } catch (error) {
      if (!isApiError(error, "Invalid") || holdsData(object)) throw error;
      if (!isReplaceable(live)) {
        const text = `${objectName(live)} cannot be changed, and its deletion may delete data: ${errorText(error)}`;
        if (mode !== "restore") throw new CommandError(text);
        // The other objects must still return to the earlier release.
        session.io.err(`Warning: ${escapeLine(text)}. It stays as it is.\n`);
        return "keep";
      }
    }
  }
  // The server validates an object before it checks the name. If it refuses only the change, a
  // field is immutable.
  await session.calls
    .create(resource, object, { dryRun: true, fieldValidation: "Strict" })
    .catch((error: unknown) => {
      // The namespace or a pod's service account may not exist yet.
      const isEarly = isApiError(error, "Forbidden") && object.kind === "Pod";
      if (!isEarly && !isApiError(error, "AlreadyExists", "NotFound")) throw error;
    });
  return live ? "replace" : "create";
}

function checkOwner(live: KubeObject, project: string): void {
  const { labels = {}, namespace } = live.metadata;
  const owner = labels[RELEASED_BY];
  if (owner === project || isFoundation(live)) return;
  const name = `${objectName(live)}${namespace === undefined ? "" : ` -n ${namespace}`}`;
  if (owner !== undefined)
    throw new CommandError(
      `${name} belongs to the project in namespace ${owner}: use another name`,
    );
  if (labels[OWN_LABEL] !== undefined)
    throw new CommandError(`${name} belongs to sagong dev: choose another namespace with -n`);
  if (holdsData(live)) return;
  throw new CommandError(
    `${name} exists, but no release has created it. To hand it over: sagong label ${name} ${RELEASED_BY}=${project}`,
  );
}

async function apply(
  session: Session,
  target: ManifestTarget,
  dryRun: DryRun,
): Promise<KubeObject> {
  const options = { schema: loadSchema(), dryRun, fieldManager: "sagong-deploy" };
  return (await applyManifest(session, target, { ...options, fieldValidation: "Strict" })).object;
}
