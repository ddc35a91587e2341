/**
 * Server-side apply. The server merges the fields. If the object was applied on the client before,
 * the new manager also takes over those fields, in the same requests as kubectl.
 */
import { isApiError, type KubeObject } from "@sagong/api";
import { adoptClientSideFields, lastAppliedOwners } from "@sagong/api/managed-fields";
import {
  type ApplyOptions,
  type ApplyResult,
  checkName,
  keyOfTarget,
  MAX_ATTEMPTS,
  warnIfDeleting,
  writeCall,
} from "./apply-manifest.ts";
import { LAST_APPLIED } from "./last-applied.ts";
import type { ManifestTarget } from "./manifest-target.ts";
import { withContext } from "./object-error.ts";
import type { ObjectSession } from "./object-session.ts";

export interface ServerSideOptions extends Omit<ApplyOptions, "schema"> {
  readonly forceConflicts: boolean;
}

/** kubectl's default managers. The server keeps the last-applied annotation current for the second. */
export function defaultFieldManager(isServerSide: boolean): string {
  return isServerSide ? "kubectl" : "kubectl-client-side-apply";
}

export async function applyOnServer(
  session: ObjectSession,
  target: ManifestTarget,
  options: ServerSideOptions,
): Promise<ApplyResult> {
  checkName(target);
  const { calls } = session;
  const { managedFields: _managedFields, ...metadata } = target.object.metadata;
  const send = (): Promise<KubeObject> =>
    calls.patch(target.resource, keyOfTarget(target), {
      ...writeCall(options),
      type: "apply",
      force: options.forceConflicts,
      patch: { ...target.object, metadata },
    });
  let object = await send().catch((error: unknown) => {
    throw withContext(error, `error when applying "${target.source}"`);
  });
  const warn = (why: string): void =>
    calls.warn(
      `${target.resource.resource}/${target.name} still has the fields that its manifest has dropped since the last client-side apply: ${why}`,
    );
  // The manifest may have dropped the last finalizer. Another apply would create the object again.
  const isGone = object.metadata.deletionTimestamp && !object.metadata.finalizers?.length;
  if (!isGone && adoptClientSideFields(object, options.fieldManager)) {
    try {
      if (options.dryRun !== "none") warn("only a real apply removes them");
      else {
        await adoptFields(session, target, { ...options, live: object });
        object = await send();
      }
    } catch (error) {
      // The manifest is applied, so the command succeeds. The next apply finishes the move.
      if (!isApiError(error)) throw error;
      warn(error.message);
    }
  }
  warnIfDeleting(session, object);
  return { outcome: "serverside-applied", object };
}

/**
 * Gives the fields of client-side apply to the manager. Changes no value. Resolves with the object's
 * new version.
 */
export async function adoptFields(
  { calls }: ObjectSession,
  target: ManifestTarget,
  { live, fieldManager }: { readonly live: KubeObject; readonly fieldManager: string },
): Promise<string | undefined> {
  const { resource, name, namespace } = target;
  const key = keyOfTarget(target);
  const record = live.metadata.annotations?.[LAST_APPLIED];
  let current = live;
  // The annotation gets a manager of its own, so that a later client-side apply still finds it.
  if (fieldManager === defaultFieldManager(true) && lastAppliedOwners(live, "Apply").length === 0) {
    const { apiVersion, kind } = target.object;
    const { uid } = live.metadata; // The request must not create an object that was deleted since.
    const metadata = { name, namespace, uid, annotations: { [LAST_APPLIED]: record } };
    const patch = { apiVersion, kind, metadata };
    const call = { type: "apply", fieldManager: "kubectl-last-applied", patch } as const;
    current = await calls.patch(resource, key, call);
  }
  for (let attempt = 1; ; attempt++) {
    const managedFields = adoptClientSideFields(current, fieldManager);
    const { resourceVersion } = current.metadata;
    if (!managedFields) return resourceVersion;
    try {
      const patch = { metadata: { managedFields, resourceVersion } };
      const adopted = await calls.patch(resource, key, { type: "merge", fieldManager, patch });
      return adopted.metadata.resourceVersion;
    } catch (error) {
      if (!isApiError(error, "Conflict") || attempt >= MAX_ATTEMPTS) throw error;
    }
    current = await calls.get(resource, key);
  }
}
