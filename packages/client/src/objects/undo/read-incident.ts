/** Reads the changes since a time, and divides them into those to undo and those of other users. */
import { isSecret, keyOf, type KubeObject, qualifiedResource } from "@sagong/api";
import { formatCount, pushAll, sleep } from "@sagong/base";
import { ObjectError } from "../object-error.js";
import type { RecentChange, RecentChanges } from "../object-history-types.js";
import type { ObjectSession } from "../object-session.js";
import { openPastSession } from "../past-session.js";
import { readRecentChanges } from "../read-recent-changes.js";
import { listDeletedContents } from "./deleted-contents.js";
import { containedResources } from "./undo-contents.js";
import type { UndoSinceOptions } from "./undo-since-types.js";

export interface Incident {
  /** Number of the changes that users made. */
  readonly count: number;
  /**
   * Latest first, with the values of secrets. The deletion of a namespace or of a definition is
   * also a deletion of each object in it.
   */
  readonly undone: readonly RecentChange[];
  readonly others: readonly RecentChange[];
  readonly notes: readonly string[];
}

export interface IncidentOptions extends UndoSinceOptions {
  /** Selects the changes of one store revision, instead of those of a user. */
  readonly revision?: number | undefined;
  /** Revisions that are no conflict, such as a later change and its undo. */
  readonly ignoredRevisions?: readonly number[] | undefined;
}

const MAX_CHANGES = 5_000;
/** An API server learns the authors of another one's writes within 15 seconds. */
const AUTHORS_WAIT_MS = 17_000;
const AUTHORS_POLL_MS = 1_000;

/** Rejects with `ObjectError` if there are too many changes. */
export async function readIncident(
  session: ObjectSession,
  options: IncidentOptions,
): Promise<Incident> {
  // An empty text would select everything.
  if (!options.since || options.by === "" || options.namespace === "")
    throw new ObjectError("the time, the user and the namespace of an undo must not be empty");
  const { changes, hasMore, gap } = await readWithAuthors(session, options);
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
  const unknown = others.filter(({ user }) => user === undefined).length;
  const notes = [
    ...(gap === undefined ? [] : [`earlier changes are not known: ${gap}`]),
    ...(unknown > 0 ? [`not undone: ${formatCount(unknown, "change")} of unknown authors`] : []),
  ];
  const undone: RecentChange[] = [];
  for (const change of own) {
    const contents = await readDeletedContents(session, change);
    undone.push(await withSecretValues(session, change));
    pushAll(undone, contents.undone);
    notes.push(...contents.notes);
  }
  return { count: own.length, undone, others, notes };
}

/** Waits for the authors of the changes that are unknown at first. */
async function readWithAuthors(
  { calls, clock }: ObjectSession,
  { since, namespace }: UndoSinceOptions,
): Promise<RecentChanges> {
  const read = (from: string): Promise<RecentChanges> =>
    readRecentChanges(calls, { since: from, namespace, limit: MAX_CHANGES, bookkeeping: true });
  const first = await read(since);
  const awaited = first.changes.findLast(({ user }) => user === undefined);
  if (!awaited || first.hasMore) return first;
  const known = first.changes.filter(({ revision }) => revision < awaited.revision);
  const latest = first.changes[0]?.revision ?? 0;
  for (const untilMs = clock.monotonicMs() + AUTHORS_WAIT_MS; ;) {
    await sleep(clock, AUTHORS_POLL_MS);
    const { changes, hasMore } = await read(String(awaited.revision - 1));
    const isKnown = changes.every(({ user, revision }) => user !== undefined || revision > latest);
    if (isKnown || clock.monotonicMs() > untilMs)
      return { changes: [...changes, ...known], hasMore, gap: first.gap };
  }
}

async function withSecretValues(
  { calls }: ObjectSession,
  change: RecentChange,
): Promise<RecentChange> {
  const { resource, before, object, revision } = change;
  if (!isSecret(before ?? object)) return change;
  const read = (hidden: KubeObject, at: number): Promise<KubeObject> =>
    calls.withPathPrefix(`/sagong/at/${at}`).get(resource, keyOf(hidden));
  return {
    ...change,
    ...(before && { before: await read(before, revision - 1) }),
    ...(object && { object: await read(object, revision) }),
  };
}

async function readDeletedContents(
  session: ObjectSession,
  change: RecentChange,
): Promise<Pick<Incident, "undone" | "notes">> {
  const { resource, before, what, name, revision } = change;
  const inside =
    what === "deleted" && before ? containedResources(session, { resource, object: before }) : [];
  if (inside.length === 0) return { undone: [], notes: [] };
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
  const { objects, notes } = await listDeletedContents(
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
  return { undone, notes };
}
