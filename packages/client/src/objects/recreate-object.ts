/** Applies a manifest that allows its object to be deleted and created again (`sagong.dev/recreate`). */
import { ifFound, ifNew, isApiError, type KubeObject } from "@sagong/api";
import { RECREATE, RECREATED_KINDS } from "@sagong/api/extensions";
import type { Job } from "@sagong/api/gen/batch-v1";
import {
  type ApplyResult,
  applyManifest,
  type ApplyOptions,
  initialObject,
  MAX_ATTEMPTS,
} from "./apply-manifest.ts";
import { startDeadline } from "./deadline.ts";
import { keyIn } from "./discovery.ts";
import { followObject } from "./follow-object.ts";
import type { ManifestTarget } from "./manifest-target.ts";
import { ObjectError } from "./object-error.ts";
import type { ObjectSession } from "./object-session.ts";

const IMMUTABLE = /field is immutable|may not change once set/;
/** Maximum wait for a deletion. A cloud first has to remove its load balancer. */
const DELETION_MS = 300_000;

type Session = ObjectSession & { readonly signal: AbortSignal };

/** Like `applyManifest()`, but recreates the object if it cannot be changed and its manifest allows that. */
export async function applyOrRecreate(
  session: Session,
  target: ManifestTarget,
  options: ApplyOptions,
): Promise<ApplyResult> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await applyManifest(session, target, options);
    } catch (error) {
      const isImmutable = isApiError(error, "Invalid") && IMMUTABLE.test(error.message);
      if (!isImmutable || !mayRecreate(target.object)) throw error;
    }
    try {
      return await recreate(session, target, options);
    } catch (error) {
      if (!isApiError(error, "Conflict") || attempt >= MAX_ATTEMPTS) throw error;
    }
  }
}

function mayRecreate({ apiVersion, kind, metadata }: KubeObject): boolean {
  const isAllowed = metadata.annotations?.[RECREATE] === "true";
  return isAllowed && RECREATED_KINDS.includes(`${apiVersion} ${kind}`);
}

async function recreate(
  session: Session,
  target: ManifestTarget,
  options: ApplyOptions,
): Promise<ApplyResult> {
  const { calls } = session;
  const { resource, namespace, name, object } = target;
  const { fieldManager, fieldValidation, dryRun } = options;
  const key = keyIn(namespace, { resource, name });
  const live = await calls.get(resource, key);
  if (resource.kind === "Job" && hasActivePods(live))
    throw new ObjectError(
      `job/${name} still runs and cannot be changed: wait for it, or delete it`,
    );
  const recorded = initialObject(object);
  const write = { fieldManager, fieldValidation, dryRun: true };
  // The server validates the object before it checks whether the name is taken. An invalid manifest
  // must delete nothing.
  await ifNew(calls.create(resource, recorded, write));
  if (dryRun !== "none") {
    const metadata = { ...recorded.metadata, namespace: key.namespace };
    return { outcome: "recreated", object: { ...recorded, metadata } };
  }
  // Only the object that was checked may be deleted: a job may have started since.
  const preconditions = { uid: live.metadata.uid, resourceVersion: live.metadata.resourceVersion };
  await ifFound(calls.delete(resource, key, { propagationPolicy: "Background", preconditions }));
  await waitUntilDeleted(session, target);
  return { ...(await applyManifest(session, target, options)), outcome: "recreated" };
}

function hasActivePods({ status }: Job): boolean {
  return (status?.active ?? 0) > 0;
}

async function waitUntilDeleted(
  session: Session,
  { resource, namespace, name }: ManifestTarget,
): Promise<void> {
  const deadline = startDeadline(session.clock, { ms: DELETION_MS, signal: session.signal });
  const watched = { ...keyIn(namespace, { resource, name }), signal: deadline.signal };
  try {
    for await (const found of followObject(session, resource, watched)) if (!found) return;
  } catch (error) {
    if (!deadline.hasPassed()) throw error;
    throw new ObjectError(`${resource.kind} ${name} is still being deleted: apply it again later`);
  } finally {
    deadline.cancel();
  }
}
