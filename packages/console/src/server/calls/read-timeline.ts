/**
 * Reads what happened in a period: the histories of workloads, of nodes whose state has changed,
 * and of the objects that people have changed. The page polls every few seconds, so a row is read
 * again only if its object has changed.
 */
import {
  apiVersionOf,
  ignoreApiError,
  type KubeObject,
  keyOf,
  qualifiedResource,
  type Resource,
} from "@sagong/api";
import { isBuiltInUser } from "@sagong/api/access";
import type { Node } from "@sagong/api/gen/core-v1";
import { fieldChangeText } from "@sagong/api/patch";
import {
  type ApiCalls,
  authorText,
  historyOf,
  type ObjectHistory,
  readRecentChanges,
  type RecentChange,
  describeChanges,
} from "@sagong/client/objects";
import { stateRank } from "@sagong/insight/state";
import { readLatestChanges, stateOf } from "@sagong/insight/status";
import type { ChangeMark, Timeline, TimelineQuery, TimelineRow } from "../../protocol/timeline.ts";
import { addMarks } from "../../timeline/add-marks.ts";
import { healthPeriods, type ObjectVersion } from "../../timeline/health-periods.ts";
import { mergeDeletions } from "../../timeline/merge-deletions.ts";
import { rowInRange } from "../../timeline/row-in-range.ts";
import { tracedRows } from "../../timeline/traced-rows.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { findRollout } from "./find-rollout.ts";
import { readEventMarks, readWarnings } from "./read-event-marks.ts";

const WORKLOADS: readonly string[] = ["deployments.apps", "statefulsets.apps", "daemonsets.apps"];
const NODES = "nodes";
const MAX_ROWS = 100;
/** Number of the latest changes from which the rows of changed objects are chosen. */
const MAX_RECENT_CHANGES = 200;
/** Maximum number of changes to read for one object, including status changes. */
const MAX_CHANGES = 500;
/** The same for all objects together, on a server without history. */
const MAX_TRACED_CHANGES = 5_000;
const HOUR_MS = 3_600_000;
/** The longest period. Rows are always read for this period, and reused for shorter ones. */
const MAX_HOURS = 24;
/** Another API server may take a few seconds to report the author and time of a change. */
const SETTLED_MS = 30_000;

interface TimeRange {
  readonly fromMs: number;
  readonly toMs: number;
}

interface RowCandidate {
  readonly resource: Resource;
  readonly object: KubeObject;
  /** Revision of the latest change by a user. A deleted object has no version that shows it. */
  readonly revision?: number;
}

export async function readTimeline(
  { namespace, hours }: TimelineQuery,
  cluster: ClusterAccess,
): Promise<Timeline> {
  const toMs = cluster.session.clock.wallMs();
  const range = { fromMs: toMs - hours * HOUR_MS, toMs };
  if (await cluster.isForeign()) return readTracedTimeline(cluster, namespace, range);
  const query = { namespace, sinceMs: range.fromMs, limit: MAX_RECENT_CHANGES };
  const [{ changes, hasMore }, watched] = await Promise.all([
    readRecentChanges(cluster.session.calls, query),
    listWorkloadsAndNodes(cluster, namespace, range),
  ]);
  const all = withChangedObjects(watched, changes);
  const [read, events] = await Promise.all([
    Promise.all(all.slice(0, MAX_ROWS).map((candidate) => readRow(candidate, cluster, range))),
    readEventMarks(cluster, { namespace, ...range }),
  ]);
  const rows = addMarks(read, events)
    .filter(isWorthShowing)
    .toSorted((a, b) => compareNumbers(latestMarkMs(b), latestMarkMs(a)));
  const users = [...new Set(changes.flatMap(({ user }) => user ?? []))].toSorted();
  return { ...range, rows, users, omitted: Math.max(Number(hasMore), all.length - MAX_ROWS) };
}

/** Other API servers store no history. Their objects and events still show a part of it. */
async function readTracedTimeline(
  cluster: ClusterAccess,
  namespace: string | undefined,
  range: TimeRange,
): Promise<Timeline> {
  const unchecked: string[] = [];
  const onUnchecked = (phrase: string): void => void unchecked.push(phrase);
  const [candidates, changes = [], warnings] = await Promise.all([
    listWorkloadsAndNodes(cluster, namespace, range),
    readLatestChanges(cluster.session, { namespace, limit: MAX_TRACED_CHANGES, onUnchecked }),
    readWarnings(cluster.session, { namespace, ...range }),
  ]);
  if (!warnings) unchecked.push("the events: forbidden");
  const watched = candidates.map(({ resource, object }) => ({
    type: qualifiedResource(resource),
    object,
  }));
  const all = tracedRows(watched, changes, range);
  const rows = addMarks(all.slice(0, MAX_ROWS), warnings ?? []).filter(isWorthShowing);
  return { ...range, rows, users: [], omitted: Math.max(0, all.length - MAX_ROWS), unchecked };
}

/** Workloads are always shown. Other objects are shown if they were out of service or have marks. */
function isWorthShowing({ type, periods, marks }: TimelineRow): boolean {
  return (
    WORKLOADS.includes(type) ||
    periods.some(({ health }) => health === "failing" || health === "suspended") ||
    marks.some((mark) => mark.kind !== "change" || !isBuiltInUser(mark.user ?? ""))
  );
}

function compareNumbers(a: number, b: number): number {
  return a < b ? -1 : a > b ? 1 : 0; // Subtracting two infinite numbers would give NaN.
}

/** Workloads and nodes keep their order, and come before all other rows. */
function latestMarkMs({ periods, marks }: TimelineRow): number {
  return periods.length > 0 ? Number.POSITIVE_INFINITY : (marks.at(-1)?.atMs ?? 0);
}

async function listWorkloadsAndNodes(
  cluster: ClusterAccess,
  namespace: string | undefined,
  { fromMs }: TimeRange,
): Promise<readonly RowCandidate[]> {
  const types = namespace === undefined ? [...WORKLOADS, NODES] : WORKLOADS;
  const found = await Promise.all(
    types.map(async (type) => {
      const resource = await cluster.resource(type);
      return (await listObjects(cluster, resource, namespace))
        .filter((object) => type !== NODES || mayHaveHadTrouble(object, fromMs))
        .map((object) => ({ resource, object }));
    }),
  );
  return found.flat().toSorted((a, b) => rowRank(a) - rowRank(b));
}

function mayHaveHadTrouble(node: Node, fromMs: number): boolean {
  const hasChanged = node.status?.conditions?.some(
    ({ lastTransitionTime = "" }) => Date.parse(lastTransitionTime) >= fromMs,
  );
  return hasChanged === true || stateOf(node) === "failing";
}

/** Adds each changed object once. Pods come and go, so they are left to their workloads' rows. */
function withChangedObjects(
  watched: readonly RowCandidate[],
  changes: readonly RecentChange[],
): readonly RowCandidate[] {
  const changed = changes.flatMap(({ resource, revision, before, object = before }) =>
    object && qualifiedResource(resource) !== "pods" ? { resource, object, revision } : [],
  );
  const all = new Map<string, RowCandidate>();
  for (const candidate of [...watched, ...changed]) {
    const { namespace = "", name } = candidate.object.metadata;
    const id = `${qualifiedResource(candidate.resource)}/${namespace}/${name}`;
    if (!all.has(id)) all.set(id, candidate);
  }
  return [...all.values()];
}

/** Workloads and nodes in trouble come first. */
function rowRank({ resource, object }: RowCandidate): number {
  return 2 * stateRank(stateOf(object)) + Number(qualifiedResource(resource) === NODES);
}

/** Empty if the user may not list the objects. */
async function listObjects(
  cluster: ClusterAccess,
  resource: Resource,
  namespace: string | undefined,
): Promise<readonly KubeObject[]> {
  const list = cluster.session.calls.list(resource, { namespace });
  const items = (await ignoreApiError(list, "Forbidden"))?.items ?? [];
  // The items of a list lack their kind, which `stateOf` needs.
  return items.map((item) => ({
    ...item,
    apiVersion: apiVersionOf(resource),
    kind: resource.kind,
  }));
}

interface CachedRow {
  readonly row: TimelineRow;
  readonly readMs: number;
  /** Whether the row stays the same until its object changes. */
  readonly isSettled: boolean;
}

async function readRow(
  candidate: RowCandidate,
  { session, lasting }: ClusterAccess,
  range: TimeRange,
): Promise<TimelineRow> {
  const { resource, object, revision } = candidate;
  const { uid, resourceVersion } = object.metadata;
  const whole = { fromMs: range.toMs - MAX_HOURS * HOUR_MS, toMs: range.toMs };
  const { row, readMs } = await lasting.get(
    ["row", qualifiedResource(resource), uid, resourceVersion, revision],
    () => readWholeRow(candidate, session.calls, whole),
    ({ isSettled }) => isSettled,
  );
  return rowInRange(row, readMs, range);
}

async function readWholeRow(
  { resource, object }: RowCandidate,
  calls: ApiCalls,
  range: TimeRange,
): Promise<CachedRow> {
  const key = keyOf(object);
  const history = await historyOf(calls, resource, key, { limit: MAX_CHANGES });
  const type = qualifiedResource(resource);
  const hasHealth = type === NODES || WORKLOADS.includes(type);
  const row = {
    type,
    kind: resource.kind,
    ...key,
    periods: hasHealth ? healthPeriods(versionsOf(history, object), range) : [],
    marks: marksOf(history, resource, range),
  };
  const settledMs = range.toMs - SETTLED_MS;
  // A state without progress becomes a failure as time passes.
  const isSettled =
    row.periods.at(-1)?.health !== "progressing" &&
    history.changes.every(({ time = "" }) => Date.parse(time) < settledMs);
  return { row, readMs: range.toMs, isSettled };
}

/**
 * An object without recorded changes has been the same since its creation. The creation may be
 * later than the start of the period. This happens, for example, after a restore, because backups
 * contain no history.
 */
function versionsOf(
  { first, changes }: ObjectHistory,
  object: KubeObject,
): readonly ObjectVersion[] {
  const isWhole = changes.length < MAX_CHANGES;
  const before = changes.length === 0 ? object : first;
  return [
    ...(isWhole ? [{ fromMs: createdMs(before), object: before }] : []),
    ...changes.map((change) => ({ fromMs: Date.parse(change.time ?? ""), object: change.object })),
  ].filter(({ fromMs }) => !Number.isNaN(fromMs));
}

/** Returns 0 if the creation time is unknown. Only the API server sets that time. */
function createdMs(object: KubeObject | undefined): number {
  return Date.parse(object?.metadata.creationTimestamp ?? "") || 0;
}

/**
 * Converts an object's changes to marks, oldest first. An unfinished rollout is drawn up to `toMs`.
 */
export function marksOf(
  history: ObjectHistory,
  resource: Resource,
  { toMs }: Pick<TimeRange, "toMs">,
): readonly ChangeMark[] {
  const { kind } = resource;
  const changes = mergeDeletions(history.first, describeChanges(history));
  return changes.flatMap((change, index) => {
    const { what, fields, revision, time = "" } = change;
    if (what === "changed" && fields.length === 0) return []; // Only the status has changed.
    return {
      kind: "change",
      id: `change-${revision}`,
      revision,
      atMs: Date.parse(time),
      author: authorText(change),
      user: change.user,
      what,
      fields: fields.map((one) => fieldChangeText(one)),
      rollout: findRollout(changes, index, { kind, toMs }),
    };
  });
}
