/** Reads the changes since a time, and divides them into those to undo and those of other users. */
import { isSecret, keyOf, keyText, qualifiedResource } from "@sagong/api";
import { pushAll } from "@sagong/base";
import { ObjectError } from "../object-error.ts";
import type { ObjectHistory, RecentChange } from "../object-history-types.ts";
import { historyOf } from "../object-history.ts";
import type { ObjectSession } from "../object-session.ts";
import { openPastSession } from "../past-session.ts";
import { readRecentChanges } from "../read-recent-changes.ts";
import { listDeletedContents } from "./deleted-contents.ts";
import { containedResources } from "./undo-contents.ts";
import type { UndoSinceOptions } from "./undo-since-types.ts";

export interface Incident {
  /** Number of the changes that users made. */
  readonly count: number;
  /**
   * Latest first, with the values of secrets. The deletion of a namespace or of a definition is
   * also a deletion of each object in it.
   */
  readonly undone: readonly RecentChange[];
  readonly others: readonly RecentChange[];
  /** The changes among `others` that may belong to the incident, because they have no author. */
  readonly unknown: readonly RecentChange[];
  readonly notes: readonly string[];
  /** The kinds of deleted objects that cannot be read as they were. */
  readonly unread: readonly string[];
}

export interface IncidentOptions extends UndoSinceOptions {
  /** Selects the changes of one store revision, instead of those of a user. */
  readonly revision?: number | undefined;
  /** Revisions that are no conflict, such as a later change and its undo. */
  readonly ignoredRevisions?: readonly number[] | undefined;
}

const MAX_CHANGES = 5_000;

/** Rejects with `ObjectError` if there are too many changes, or if some are not known. */
export async function readIncident(
  session: ObjectSession,
  options: IncidentOptions,
): Promise<Incident> {
  // An empty text would select everything.
  if (!options.since || options.by === "" || options.namespace === "")
    throw new ObjectError("the time, the user and the namespace of an undo must not be empty");
  const { since, namespace } = options;
  const query = { since, namespace, limit: MAX_CHANGES, bookkeeping: true };
  const { changes, hasMore, gap } = await readRecentChanges(session.calls, query);
  if (gap !== undefined)
    throw new ObjectError(
      `nothing was changed: earlier changes are not known, because ${gap}: choose a later time`,
    );
  if (hasMore) {
    throw new ObjectError(
      `nothing was changed: there are too many changes since then (an undo reads at most ${MAX_CHANGES}): choose a later time, or one namespace`,
    );
  }
  const isUndone = ({ user, revision }: RecentChange): boolean =>
    options.revision === undefined
      ? user !== undefined && user === (options.by ?? user)
      : revision === options.revision;
  const own = changes.filter(isUndone);
  const others = changes.filter(
    (one) => !isUndone(one) && !options.ignoredRevisions?.includes(one.revision),
  );
  const unknown =
    options.revision === undefined ? others.filter(({ user }) => user === undefined) : [];
  const notes: string[] = [];
  const unread: string[] = [];
  const histories = new Map<string, ObjectHistory>();
  const undone: RecentChange[] = [];
  for (const change of own) {
    const contents = await readDeletedContents(session, change);
    undone.push(await withSecretValues(session, change, histories));
    pushAll(undone, contents.undone);
    notes.push(...contents.notes);
    unread.push(...contents.unread);
  }
  return { count: own.length, undone, others, unknown, notes, unread };
}

/**
 * Reads the versions of a Secret from its own history, where equal values get equal placeholders.
 * `histories` keeps what was read, by object.
 */
async function withSecretValues(
  { calls }: ObjectSession,
  change: RecentChange,
  histories: Map<string, ObjectHistory>,
): Promise<RecentChange> {
  const { resource, namespace, name, before, object, revision } = change;
  if (!isSecret(before ?? object)) return change;
  const key = { namespace, name };
  const history =
    histories.get(keyText(key)) ?? (await historyOf(calls, resource, key, { limit: MAX_CHANGES }));
  histories.set(keyText(key), history);
  const at = history.changes.findIndex((one) => one.revision === revision);
  if (at < 0)
    throw new ObjectError(
      `nothing was changed: the history of secret/${name} lacks revision ${revision}: choose a later time`,
    );
  const [was, is] = [
    at === 0 ? history.first : history.changes[at - 1]?.object,
    history.changes[at]?.object,
  ];
  return { ...change, ...(before && was && { before: was }), ...(object && is && { object: is }) };
}

async function readDeletedContents(
  session: ObjectSession,
  change: RecentChange,
): Promise<Pick<Incident, "undone" | "notes" | "unread">> {
  const { resource, before, what, name, revision } = change;
  const inside =
    what === "deleted" && before ? containedResources(session, { resource, object: before }) : [];
  if (inside.length === 0) return { undone: [], notes: [], unread: [] };
  const isNamespace = qualifiedResource(resource) === "namespaces";
  const isServed = inside.every(({ group, version, kind }) =>
    session.resources.byKind(`${group}/${version}`, kind),
  );
  if (!isNamespace && !isServed) {
    throw new ObjectError(
      `nothing was changed: the definition ${name} was deleted, and its objects cannot come back in the same change: first type "sagong undo crd/${name}"`,
    );
  }
  const past = await openPastSession(session, String(revision - 1));
  const { objects, notes, unread } = await listDeletedContents(
    past,
    inside,
    isNamespace ? name : undefined,
  );
  const undone = objects.map(({ resource: type, object }) => ({
    ...change,
    ...keyOf(object),
    resource: type,
    before: object,
  }));
  return { undone, notes, unread };
}
