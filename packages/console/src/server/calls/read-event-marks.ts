/**
 * Reads the warnings and container restarts in a period. Events are deleted after an hour, so older
 * events are read from the history. Listing them once at every full hour finds them all. Such a
 * list never changes, so it is read only once.
 */
import {
  EVENTS,
  ignoreApiError,
  isApiError,
  PODS,
  qualifiedResource,
  type Stored,
} from "@sagong/api";
import type { Event, Pod } from "@sagong/api/gen/core-v1";
import { historyOf, type ObjectSession, openPastSession } from "@sagong/client/objects";
import type { MarkedObject, RestartMark, WarningMark } from "../../protocol/timeline.ts";
import { findRestarts } from "../../timeline/find-restarts.ts";
import type { ClusterAccess } from "../cluster-access.ts";

const HOUR_MS = 3_600_000;
/** Maximum number of pods whose restarts are read. The most recently started pods come first. */
const MAX_PODS = 50;
/** The maximum number of changes to read for one pod. */
const MAX_CHANGES = 200;
/** The node agent reports a start first as an event, and then in the status of the pod. */
const SETTLED_MS = 30_000;

export interface EventRange {
  readonly namespace: string | undefined;
  readonly fromMs: number;
  readonly toMs: number;
}

/** The parts of events that the timeline needs. */
interface EventMarks {
  readonly warnings: readonly WarningMark[];
  readonly starts: readonly RepeatedStart[];
}

/** A container that has started more than once in the same pod has restarted. */
interface RepeatedStart {
  readonly uid: string;
  readonly about: MarkedObject;
  readonly count: number;
  readonly lastMs: number;
}

const NO_EVENTS: EventMarks = { warnings: [], starts: [] };

/** Oldest first. */
export async function readEventMarks(
  cluster: ClusterAccess,
  range: EventRange,
): Promise<readonly (WarningMark | RestartMark)[]> {
  const { session, lasting } = cluster;
  const { namespace, fromMs, toMs } = range;
  const lists = await Promise.all([
    ...fullHours(range).map((atMs) =>
      lasting.get(["events", atMs, namespace], () => readPastEvents(session, atMs, namespace)),
    ),
    readEvents(session, session, namespace),
  ]);
  const warnings = lists.flatMap((list) => list.warnings);
  const allStarts = lists.flatMap((list) => list.starts);
  const starts = keepLatestVersions(allStarts, ({ uid }) => uid).toSorted(
    (a, b) => b.lastMs - a.lastMs,
  );
  const restarts = await Promise.all(
    starts
      .filter(({ lastMs }) => lastMs >= fromMs)
      .slice(0, MAX_PODS)
      .map((start) =>
        lasting.get(
          ["restarts", start.uid, start.count],
          () => readRestarts(session, start.about),
          () => start.lastMs < toMs - SETTLED_MS,
        ),
      ),
  );
  // A pod with several containers has an event for each of them.
  return keepLatestVersions([...warnings, ...restarts.flat()], ({ id }) => id)
    .filter(({ atMs }) => atMs >= fromMs && atMs <= toMs)
    .toSorted((a, b) => a.atMs - b.atMs);
}

/** The warnings whose events still exist. Undefined if the user may not list events. */
export async function readWarnings(
  session: ObjectSession,
  { namespace, fromMs }: EventRange,
): Promise<readonly WarningMark[] | undefined> {
  const events = await ignoreApiError(readEvents(session, session, namespace), "Forbidden");
  return events?.warnings.filter(({ atMs }) => atMs >= fromMs);
}

/**
 * Omits an hour that ended only seconds ago, because the server may not have the state for that
 * time yet.
 */
function fullHours({ fromMs, toMs }: EventRange): readonly number[] {
  const hours: number[] = [];
  const first = fromMs - (fromMs % HOUR_MS) + HOUR_MS;
  for (let atMs = first; atMs < toMs - SETTLED_MS; atMs += HOUR_MS) hours.push(atMs);
  return hours;
}

/** The last version of each object or mark. */
function keepLatestVersions<T>(all: readonly T[], identityOf: (one: T) => string): readonly T[] {
  return [...new Map(all.map((one) => [identityOf(one), one])).values()];
}

/** Empty if the time is before the start of the history. */
async function readPastEvents(
  session: ObjectSession,
  atMs: number,
  namespace: string | undefined,
): Promise<EventMarks> {
  try {
    const past = await openPastSession(session, new Date(atMs).toISOString());
    return await readEvents(past, session, namespace);
  } catch (error) {
    if (isApiError(error, "Expired")) return NO_EVENTS;
    throw error;
  }
}

/** `present` is used to look up object types. */
async function readEvents(
  { calls }: ObjectSession,
  present: ObjectSession,
  namespace: string | undefined,
): Promise<EventMarks> {
  const list = async (fieldSelector: string): Promise<readonly Stored<Event>[]> => {
    const { items } = await calls.list(EVENTS, { namespace, fieldSelector });
    return items as readonly Stored<Event>[]; // The resource determines the type.
  };
  const [warnings, starts] = await Promise.all([list("type=Warning"), list("reason=Started")]);
  return {
    warnings: warnings.flatMap((event) => warningOf(event, present) ?? []),
    starts: starts.flatMap((event) => repeatedStartOf(event) ?? []),
  };
}

/** Undefined for objects of types that no longer exist. */
function warningOf(event: Stored<Event>, session: ObjectSession): WarningMark | undefined {
  const { metadata, involvedObject, reason = "", message = "", series, count = 1 } = event;
  const { apiVersion = "v1", kind = "", namespace, name = "" } = involvedObject;
  const resource = session.resources.byKind(apiVersion, kind);
  if (!resource) return undefined;
  return {
    kind: "warning",
    id: `warning-${metadata.uid}`,
    atMs: firstTimeOf(event),
    about: { type: qualifiedResource(resource), kind, namespace, name },
    reason,
    message,
    count: series?.count ?? count,
  };
}

function firstTimeOf({ firstTimestamp, eventTime, metadata }: Stored<Event>): number {
  return Date.parse(firstTimestamp ?? eventTime ?? metadata.creationTimestamp ?? "");
}

function repeatedStartOf(event: Stored<Event>): RepeatedStart | undefined {
  const { metadata, involvedObject, count = 1, lastTimestamp } = event;
  if (count <= 1) return undefined;
  const { namespace, name = "" } = involvedObject;
  return {
    uid: metadata.uid,
    about: { type: "pods", kind: "Pod", namespace, name },
    count,
    lastMs: Date.parse(lastTimestamp ?? "") || firstTimeOf(event),
  };
}

async function readRestarts(
  { calls }: ObjectSession,
  about: MarkedObject,
): Promise<readonly RestartMark[]> {
  const { namespace, name } = about;
  const history = await historyOf(calls, PODS, { namespace, name }, { limit: MAX_CHANGES });
  const { first, changes } = history;
  const states = [
    { fromMs: 0, pod: first as Pod | undefined }, // The resource determines the type.
    ...changes.map(({ time = "", object }) => ({
      fromMs: Date.parse(time),
      pod: object as Pod | undefined,
    })),
  ];
  return findRestarts(states).map((restart) => ({
    ...restart,
    kind: "restart",
    id: ["restart", namespace, name, restart.container, restart.count].join("-"),
    about,
  }));
}
