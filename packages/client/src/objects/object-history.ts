/** Reads the history of an object from the server, and compares consecutive versions. */
import type { KubeObject, ObjectKey, Resource } from "@sagong/api";
import type { ManagedFieldsEntry } from "@sagong/api/gen/meta-v1";
import { changedFields } from "@sagong/api/patch";
import { isRecord } from "@sagong/base";
import { queryText, resourcePath } from "../rest/rest-path.ts";
import type { ApiCalls, ListCall } from "./api-calls.ts";
import { splitAnnotations } from "./controller-annotations.ts";
import type {
  ObjectChange,
  ObjectDeletion,
  ObjectHistory,
  ToldChange,
} from "./object-history-types.ts";
import { explainIfUnsupported } from "./past-session.ts";

/** Default number of changes, as in the server. */
const DEFAULT_CHANGES = 500;

interface HistoryPage extends ObjectHistory {
  /** The value of `before` for the page of older changes. Undefined if there are none. */
  readonly next?: number;
}

/**
 * Reads the latest changes to an object, across as many pages as needed. Rejects with `ApiError`
 * NotFound if the object never existed.
 */
export async function historyOf(
  calls: ApiCalls,
  resource: Resource,
  key: ObjectKey,
  /** `until`: the last revision to include. Default: the latest. */
  options: { readonly limit?: number | undefined; readonly until?: number | undefined } = {},
): Promise<ObjectHistory> {
  const wanted = options.limit || DEFAULT_CHANGES;
  let changes: readonly ObjectChange[] = [];
  for (let before = options.until === undefined ? "latest" : String(options.until + 1); ;) {
    const query = queryText({ limit: wanted - changes.length, before });
    const path = `/sagong/history${resourcePath(resource, key)}${query}`;
    const answer = await explainIfUnsupported(calls.json({ method: "GET", path }));
    const { next, ...page } = answer as HistoryPage; // The server's response format.
    changes = [...page.changes, ...changes];
    if (next === undefined || changes.length >= wanted)
      return { ...page, changes, hasMore: next !== undefined };
    before = String(next);
  }
}

/**
 * Objects that were deleted and do not exist now, latest first. Searches all namespaces by default.
 */
export async function deletionsOf(
  calls: ApiCalls,
  resource: Resource,
  {
    namespace,
    ...query
  }: Pick<ListCall, "namespace" | "labelSelector"> & { readonly limit: number },
): Promise<readonly ObjectDeletion[]> {
  const path = `/sagong/history${resourcePath(resource, { namespace })}${queryText(query)}`;
  const found = (await explainIfUnsupported(calls.json({ method: "GET", path }))) as {
    readonly deletions: readonly ObjectDeletion[];
  }; // The server's response format.
  return found.deletions;
}

export function describeChanges({ first, changes }: ObjectHistory): readonly ToldChange[] {
  return changes.map((change, at) => {
    const before = at === 0 ? first : changes[at - 1]?.object;
    const { object: after } = change;
    const what = after === undefined ? "deleted" : before === undefined ? "created" : "changed";
    const manager = managerOf(before, after);
    if (what !== "changed") return { ...change, what, manager, fields: [], status: [] };
    const status = changedFields(statusOf(before), statusOf(after));
    const fields = changedFields(
      withoutControllerAnnotations(before),
      withoutControllerAnnotations(after),
    );
    return { ...change, what, manager, fields, status };
  });
}

/** User and program of a change: `kubernetes-admin (kubectl)`. */
export function authorText({ user, manager }: Pick<ToldChange, "user" | "manager">): string {
  if (user === undefined) return manager ?? "<unknown>";
  const isItself = manager === undefined || user.endsWith(manager);
  return isItself ? user : `${user} (${manager})`;
}

/** Removes the annotations in which controllers record their state. They count as status. */
function withoutControllerAnnotations(object: KubeObject | undefined): KubeObject | undefined {
  const annotations = object && splitAnnotations(object).wanted;
  return object && { ...object, metadata: { ...object.metadata, annotations } };
}

/**
 * Finds the manager that made a change: its entry is new or has a new time. An entry that only lost
 * fields does not count, because another manager took those fields.
 */
function managerOf(
  before: KubeObject | undefined,
  after: KubeObject | undefined,
): string | undefined {
  const known = new Map(
    before?.metadata.managedFields?.map((entry) => [managedEntryKey(entry), entry]),
  );
  const written = (after?.metadata.managedFields ?? []).filter((entry) => {
    const old = known.get(managedEntryKey(entry));
    return !old || old.time !== entry.time || fieldsLength(entry) > fieldsLength(old);
  });
  return written.toSorted((a, b) => ((a.time ?? "") < (b.time ?? "") ? -1 : 1)).at(-1)?.manager;
}

/** Identity of an entry within the managed fields. */
function managedEntryKey({
  manager,
  operation,
  apiVersion,
  subresource,
}: ManagedFieldsEntry): string {
  return JSON.stringify([manager, operation, apiVersion, subresource]);
}

/**
 * Timestamps have a resolution of one second. Within one second, the writer is recognized by its
 * entry becoming longer.
 */
function fieldsLength({ fieldsV1 = {} }: ManagedFieldsEntry): number {
  return JSON.stringify(fieldsV1).length;
}

/**
 * Returns the status and the controllers' annotations as a map. Conditions are keyed by type
 * (`status.conditions.Ready`).
 */
function statusOf(object: KubeObject | undefined): Readonly<Record<string, unknown>> {
  const status = object && "status" in object && isRecord(object.status) ? object.status : {};
  const { conditions } = status;
  const told = Array.isArray(conditions)
    ? {
        conditions: Object.fromEntries(
          conditions.filter(isRecord).map(({ type, status: is }) => [String(type), is]),
        ),
      }
    : {};
  const marks = object ? splitAnnotations(object).ofControllers : {};
  return Object.fromEntries([
    ...Object.entries({ ...status, ...told }).map(([name, value]) => [`status.${name}`, value]),
    ...Object.entries(marks).map(([name, value]) => [`metadata.annotations.${name}`, value]),
  ]);
}
