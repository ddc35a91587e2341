/** The request that applies one manifest, with the version of the object for which it was made. */
import { ifFound, type KubeObject } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import { mergePatch } from "@sagong/api/patch";
import {
  applyManifest,
  formatObjectName,
  keyOfTarget,
  type Manifest,
  type ManifestTarget,
  ObjectError,
  type ObjectSession,
  rebaseOnStatus,
} from "@sagong/client/objects";
import type { RestRequest } from "@sagong/client/rest";

export interface PlannedWrite {
  readonly target: Manifest & ManifestTarget;
  /** Undefined if the object does not exist. */
  readonly live: KubeObject | undefined;
  /** Undefined if the object stays as it is. */
  readonly request?: RestRequest | undefined;
}

/** Adds the request that `sagong apply` would send now. */
export async function recordRequest(
  session: ObjectSession,
  write: PlannedWrite,
): Promise<PlannedWrite> {
  let request: RestRequest | undefined;
  const calls = session.calls.divertWritesTo((taken) => {
    request = taken;
    return write.target.object;
  });
  await applyManifest({ ...session, calls }, write.target, {
    schema: loadSchema(),
    dryRun: "none",
    fieldManager: "sagong-mcp",
    fieldValidation: "Strict",
  });
  return { ...write, request };
}

/**
 * Rejects if more than the object's status has changed. Otherwise binds the request to the version that
 * was checked, so that the server refuses it after any further change. A creation needs no condition.
 */
export async function bindToCurrent(
  { calls }: ObjectSession,
  write: PlannedWrite,
): Promise<PlannedWrite> {
  const { target, live: planned, request } = write;
  const latest = await ifFound(calls.get(target.resource, keyOfTarget(target)));
  if (!planned && !latest) return write;
  if (!planned || !latest || !rebaseOnStatus(planned, { planned, latest })) {
    const what = planned ? (latest ? "changed" : "deleted") : "created";
    throw new ObjectError(`${writtenName(write)} was ${what} since the plan: plan again`);
  }
  const { uid, resourceVersion } = latest.metadata;
  const condition = { metadata: { uid, resourceVersion } };
  return {
    target,
    live: latest,
    request: request && { ...request, body: mergePatch(request.body, condition) },
  };
}

export function writtenName({ target: { resource, name, namespace } }: PlannedWrite): string {
  return formatObjectName(resource, name) + (namespace === undefined ? "" : ` -n ${namespace}`);
}
