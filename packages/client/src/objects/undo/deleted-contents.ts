/**
 * Finds the objects that were deleted together with a namespace or a CustomResourceDefinition.
 * Returns them in an order in which they can be recreated. Objects that controllers create are
 * omitted.
 */
import {
  isApiError,
  type KubeObject,
  qualifiedResource,
  type Resource,
  ROOT_CA_NAME,
} from "@sagong/api";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { Endpoints, Pod, Service } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import type { ServerResource } from "../discovery.ts";
import { ObjectError } from "../object-error.ts";
import type { ObjectSession } from "../object-session.ts";

export interface FormerObject {
  readonly resource: ServerResource;
  readonly object: KubeObject;
}

export interface DeletedContents {
  readonly objects: readonly FormerObject[];
  /** Sentences for the user about objects that are not restored. */
  readonly notes: readonly string[];
  /** The resources that cannot be read, so that their objects are missing. */
  readonly unread: readonly string[];
}

/**
 * Maximum number of restored objects, because all of them are held in memory. `sagong undo` refuses
 * larger namespaces.
 */
const MAX_OBJECTS = 5_000;

/** Short-lived records that are not worth restoring. */
const MOMENTARY: ReadonlySet<string> = new Set(["events", "leases"]);

/** `past` is a session at the time before the deletion. Rejects with `ObjectError` above the limit. */
export async function listDeletedContents(
  past: ObjectSession,
  resources: readonly ServerResource[],
  namespace: string | undefined,
): Promise<DeletedContents> {
  const found: FormerObject[] = [];
  const notes: string[] = [];
  const unread: string[] = [];
  for (const resource of resources) {
    if (MOMENTARY.has(resource.resource)) continue;
    try {
      const { items } = await past.calls.list(resource, { namespace });
      for (const object of items) found.push({ resource, object });
    } catch (error) {
      if (!isApiError(error)) throw error;
      if (isApiError(error, "NotFound")) continue; // The kind did not exist yet.
      unread.push(resource.resource);
      notes.push(`${resource.resource} cannot be read as they were: ${errorText(error)}`);
    }
    if (found.length > MAX_OBJECTS) {
      throw new ObjectError(
        `more than ${MAX_OBJECTS} objects were deleted with it, and undo restores at most ${MAX_OBJECTS}: get them with "sagong get --at", and apply them in parts`,
      );
    }
  }
  const wanted = found.filter((one) => !isMadeByController(one, found));
  const ended = wanted.filter(hasEnded);
  return {
    objects: sortForCreation(wanted.filter((one) => !ended.includes(one))),
    notes: [...notes, ...ended.map(endedNote)],
    unread,
  };
}

function isMadeByController(
  { resource, object }: FormerObject,
  all: readonly FormerObject[],
): boolean {
  const { name, ownerReferences = [] } = object.metadata;
  if (ownerReferences.some(({ controller }) => controller)) return true;
  switch (qualifiedResource(resource)) {
    case "configmaps":
      return name === ROOT_CA_NAME;
    case "endpoints":
      return all.some((one) => isSelectingService(one, object));
    default:
      return false;
  }
}

/**
 * Whether the endpoints belong to a service with a selector. A controller creates such endpoints,
 * and users write all other endpoints.
 */
function isSelectingService({ resource, object }: FormerObject, endpoints: Endpoints): boolean {
  if (qualifiedResource(resource) !== "services") return false;
  const { metadata, spec }: Service = object; // The resource determines the type.
  return metadata.name === endpoints.metadata.name && spec?.selector !== undefined;
}

interface TypedObject {
  readonly resource: Resource;
  readonly object: KubeObject;
}

export function endedNote({ resource, object: { metadata } }: TypedObject): string {
  const name = `${resource.kind.toLowerCase()}/${metadata.name}`;
  return `${name} had ended, and does not run again: for that, type "sagong undo ${name} -n ${metadata.namespace}"`;
}

/** Whether a job or a pod has done its work. It would do it again if it were restored. */
export function hasEnded({ resource, object }: TypedObject): boolean {
  switch (qualifiedResource(resource)) {
    case "pods": {
      const { status }: Pod = object;
      return status?.phase === "Succeeded" || status?.phase === "Failed";
    }
    case "jobs.batch": {
      const { status }: Job = object;
      return !!status?.conditions?.some(
        ({ type, status: is }) => (type === "Complete" || type === "Failed") && is === "True",
      );
    }
    default:
      return false;
  }
}

/**
 * Resources to restore first, because other objects need them or they must be in effect before pods
 * run.
 */
const FIRST = [
  "serviceaccounts",
  "roles.rbac.authorization.k8s.io",
  "rolebindings.rbac.authorization.k8s.io",
  "networkpolicies.networking.k8s.io",
  "secrets",
  "configmaps",
  "persistentvolumeclaims",
  "services",
];
/** Limits come last, so that they do not affect the restore. */
const LAST = ["limitranges", "resourcequotas"];

/** Objects with a lower rank are created first. */
export function creationRank(resource: Resource): number {
  const name = qualifiedResource(resource);
  if (LAST.includes(name)) return FIRST.length + 1;
  return FIRST.includes(name) ? FIRST.indexOf(name) : FIRST.length;
}

function sortForCreation(objects: readonly FormerObject[]): readonly FormerObject[] {
  const sorted = objects.toSorted((a, b) => creationRank(a.resource) - creationRank(b.resource));
  return sortOwnersFirst(sorted);
}

function sortOwnersFirst(objects: readonly FormerObject[]): readonly FormerObject[] {
  const byUid = new Map(objects.map((one) => [one.object.metadata.uid, one]));
  const ordered = new Set<FormerObject>();
  const visiting = new Set<FormerObject>();
  const add = (one: FormerObject): void => {
    if (visiting.has(one)) return;
    visiting.add(one);
    for (const { uid } of one.object.metadata.ownerReferences ?? []) {
      const owner = byUid.get(uid);
      if (owner) add(owner);
    }
    ordered.add(one);
  };
  for (const one of objects) add(one);
  return [...ordered];
}
