/** Finds what applying one manifest would change, with a dry run of the API server. */
import { ifFound, isApiError } from "@sagong/api";
import { changedFields, type FieldChange } from "@sagong/api/patch";
import type { Schema } from "@sagong/api/schema";
import {
  applyOrRecreate,
  type ApplyResult,
  formatObjectName,
  keyIn,
  type ManifestTarget,
  type ObjectSession,
} from "@sagong/client/objects";
import { put, recreate } from "./changes.ts";
import { REFUSALS_BY_KIND } from "./copy-admission.ts";
import type { Change } from "./predict-change.ts";

export interface PlannedObject {
  /** For example `deployment.apps/web`. */
  readonly about: string;
  readonly outcome: "created" | "configured" | "unchanged";
  /** Empty for a new object. */
  readonly changes: readonly FieldChange[];
  /** Set if the object is deleted and created again, because it cannot be changed. */
  readonly isRecreated?: true;
}

export interface PlannedChange extends PlannedObject {
  readonly change: Change;
}

export interface PlanContext {
  readonly schema: Schema;
  /** Whether the same manifests contain the object's namespace. */
  readonly isNamespaceNew: boolean;
  /** The manifests before this one. */
  readonly earlier?: readonly PlannedObject[];
}

export async function planManifest(
  session: ObjectSession & { readonly signal: AbortSignal },
  target: ManifestTarget,
  { schema, isNamespaceNew, earlier = [] }: PlanContext,
): Promise<PlannedChange> {
  const { resource, namespace, name } = target;
  const live = await ifFound(session.calls.get(resource, keyIn(namespace, { resource, name })));
  const options = {
    schema,
    fieldManager: "kubectl-client-side-apply",
    fieldValidation: "Strict",
  } as const;
  let result: ApplyResult;
  try {
    result = await applyOrRecreate(session, target, { ...options, dryRun: "server" });
  } catch (error) {
    // The server's dry run fails if the namespace is created by the same manifests.
    const lacksNamespace = isNamespaceNew && isApiError(error, "NotFound");
    if (!lacksNamespace && !dependsOnEarlier(error, earlier)) throw error;
    result = await applyOrRecreate(session, target, { ...options, dryRun: "client" });
  }
  const { object } = result;
  const isRecreated = result.outcome === "recreated";
  const changes = live ? changedFields(live, object) : [];
  return {
    about: formatObjectName(resource, name),
    outcome: live ? (changes.length > 0 ? "configured" : "unchanged") : "created",
    changes,
    change: (isRecreated ? recreate : put)(resource, object),
    ...(isRecreated && { isRecreated }),
  };
}

function dependsOnEarlier(error: unknown, earlier: readonly PlannedObject[]): boolean {
  if (!isApiError(error, "Forbidden")) return false;
  return earlier.some(({ about, outcome }) => {
    const [kind = ""] = about.split(/[./]/);
    return outcome !== "unchanged" && REFUSALS_BY_KIND[kind]?.test(error.message);
  });
}
