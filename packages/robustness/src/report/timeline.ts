/**
 * Converts a run to shapes on lanes over time, for a page to draw: states of members (role and
 * term, or down), faults and calls of clients as spans, messages as arrows, and all other events as
 * points. Pure: contains no pixels, colours or HTML.
 *
 * T1 every event of the run is drawn, listed, or counted in `leftOut`.
 */
import { describeOperation, describeRequest } from "../check/describe-operation.ts";
import type { History, Operation, Violation } from "../history/history.ts";
import type { TraceEvent, TraceKind } from "../trace/trace.ts";
import { cleanText } from "./clean-text.ts";
import { addClientEvents } from "./client-events.ts";
import { type MemberState, MemberStates } from "./member-states.ts";
import type { RecordedRun } from "./recorded-run.ts";

export interface Timeline {
  readonly title: string;
  readonly durationMs: number;
  readonly facts: readonly (readonly [name: string, value: string])[];
  readonly schedule: readonly string[];
  readonly violations: readonly Violation[];
  readonly lanes: readonly Lane[];
  readonly spans: readonly Span[];
  readonly arrows: readonly Arrow[];
  /** All events except messages, including the events that spans are made from. */
  readonly events: readonly TraceEvent[];
  readonly leftOut: { readonly messages: number; readonly events: number };
}

export interface Lane {
  readonly name: string;
  readonly kind: "faults" | "member" | "client";
  /** Number of rows for overlapping spans. */
  readonly rows: number;
}

export interface Span {
  readonly lane: number;
  readonly row: number;
  readonly fromMs: number;
  readonly toMs: number;
  readonly kind: TraceKind;
  /** A member's role or `down`, the outcome of a call, or `fault`. */
  readonly style: string;
  readonly term?: number;
  /** A short text inside the span. */
  readonly label: string;
  /** A detailed text. */
  readonly text: string;
}

export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly fromMs: number;
  readonly toMs: number;
  readonly isLost: boolean;
  readonly text: string;
}

/** Limits, because larger pages open slowly. The messages and events nearest to the violation are kept. */
const ARROWS_MAX = 100_000;
const EVENTS_MAX = 100_000;
/**
 * Maximum number of rows per lane. Further spans share the last row, so that a hundred watches do
 * not fill the page.
 */
const ROWS_MAX = { fault: 12, client: 4 };

export function timelineOf(run: RecordedRun): Timeline {
  const { events, members, durationMs, violations } = run;
  const anchorMs =
    events.find(({ kind }) => kind === "violation")?.atMs ??
    violations.find(({ atMs }) => atMs !== undefined)?.atMs ??
    durationMs;
  const calls = run.history === undefined ? tracedCallSpans(events) : historyCallSpans(run.history);
  const clients = [...new Set(calls.map(({ who }) => who))].toSorted(
    new Intl.Collator("en", { numeric: true }).compare,
  );
  const names = ["", ...members, ...clients];
  const laneOf = new Map(names.map((name, i) => [name, i]));
  const drafts = [...faultSpans(events), ...memberSpans(events, { members, durationMs }), ...calls];
  const { spans, rows } = assignRows(drafts, { laneOf, durationMs });
  const arrows = arrowsOf(events, laneOf);
  const others = addClientEvents(events, run.history)
    .filter(({ kind }) => kind !== "message")
    .map((event) => ({ ...event, text: cleanText(event.text) }));
  const keptArrows = selectNearest(arrows, {
    count: ARROWS_MAX,
    anchorMs,
    atMs: ({ fromMs }) => fromMs,
  });
  const keptEvents = selectNearest(others, {
    count: EVENTS_MAX,
    anchorMs,
    atMs: ({ atMs }) => atMs,
  });
  return {
    title: run.title,
    durationMs,
    facts: run.facts ?? [],
    schedule: run.schedule ?? [],
    violations,
    lanes: names.map((name, i) => ({
      name: i === 0 ? "faults" : name,
      kind: i === 0 ? "faults" : i <= members.length ? "member" : "client",
      rows: rows[i] ?? 1,
    })),
    spans,
    arrows: keptArrows,
    events: keptEvents,
    leftOut: {
      messages: arrows.length - keptArrows.length,
      events: others.length - keptEvents.length,
    },
  };
}

/** A span without a row. Without an end it lasts until the end of the run. */
type Draft = Omit<Span, "lane" | "row" | "toMs"> & {
  readonly who: string;
  readonly toMs: number | undefined;
};

function faultSpans(events: readonly TraceEvent[]): Draft[] {
  return pairEvents(events, "fault").map(({ begin, end }) => ({
    who: "",
    fromMs: begin.atMs,
    toMs: end?.atMs,
    kind: "fault",
    style: "fault",
    label: begin.text,
    text: begin.who === undefined ? begin.text : `${begin.who}: ${begin.text}`,
  }));
}

function memberSpans(
  events: readonly TraceEvent[],
  { members, durationMs }: { readonly members: readonly string[]; readonly durationMs: number },
): Draft[] {
  const states = new MemberStates();
  const since = new Map<string, number>();
  const drafts: Draft[] = [];
  const close = (who: string, toMs: number): void => {
    const fromMs = since.get(who);
    if (fromMs !== undefined) drafts.push(memberSpan(states.of(who), { who, fromMs, toMs }));
  };
  for (const event of events) {
    const { who, atMs } = event;
    if (who === undefined || !members.includes(who)) continue;
    if (event.kind !== "raft" && event.kind !== "process") continue;
    const before = states.of(who);
    const fromMs = since.get(who);
    if (!states.add(event)) continue;
    if (fromMs !== undefined && atMs > fromMs) {
      drafts.push(memberSpan(before, { who, fromMs, toMs: atMs }));
    }
    since.set(who, atMs);
  }
  for (const who of since.keys()) close(who, durationMs);
  return drafts;
}

function memberSpan(
  { role, term, isDown }: MemberState,
  span: { readonly who: string; readonly fromMs: number; readonly toMs: number },
): Draft {
  const style = isDown ? "down" : (role ?? "started");
  const label = term === undefined || isDown ? style : `${style} t${term}`;
  return {
    ...span,
    kind: "raft",
    style,
    ...(term === undefined || isDown ? {} : { term }),
    label,
    text: `${span.who}: ${label}`,
  };
}

function historyCallSpans({ operations, watches, leases }: History): Draft[] {
  const nextMs = nextCallTimes(operations);
  return [
    ...operations.map((operation): Draft => ({
      who: operation.client,
      fromMs: operation.calledMs,
      toMs: operation.returnedMs ?? nextMs.get(operation),
      kind: "client",
      style: operation.outcome.kind,
      label: describeRequest(operation.request),
      text: describeOperation(operation),
    })),
    ...watches.map(({ client, member, key, rangeEnd, startRevision, ...watch }): Draft => {
      const end = rangeEnd === "\0" ? "…" : rangeEnd;
      const range =
        key === "\0" && end === "…" ? "all keys" : `[${key === "\0" ? "" : key}, ${end})`;
      const keys = end === undefined ? key : range;
      const count = watch.responses.reduce((sum, { events }) => sum + events.length, 0);
      return {
        who: client,
        fromMs: watch.createdMs,
        toMs: watch.reachedEnd ? undefined : (watch.responses.at(-1)?.atMs ?? watch.createdMs),
        kind: "client",
        style: "watch",
        label: `watch ${keys}`,
        text: `watch ${keys} from ${startRevision} (${member}): ${count} events`,
      };
    }),
    ...leases.map(({ client, id, ttlMs, keys, ...lease }): Draft => {
      const last = lease.renewals.findLast(({ answeredMs }) => answeredMs !== undefined);
      const heldMs = last?.answeredMs ?? lease.grantedMs ?? lease.grantCalledMs;
      return {
        who: client,
        fromMs: lease.grantCalledMs,
        toMs: lease.revoke?.answeredMs ?? heldMs + (last?.ttlMs ?? ttlMs),
        kind: "client",
        style: "lease",
        label: `lease ${id}`,
        text: `lease ${id}, ${ttlMs} ms, ${lease.renewals.length} renewals, keys ${keys.join(", ")}`,
      };
    }),
  ];
}

/**
 * Finds the time of a client's next call after an unanswered call. The client is assumed to have
 * waited until then.
 */
function nextCallTimes(operations: readonly Operation[]): Map<Operation, number> {
  const next = new Map<Operation, number>();
  const following = new Map<string, number>();
  for (const operation of operations.toSorted((a, b) => b.calledMs - a.calledMs)) {
    const laterMs = following.get(operation.client);
    if (laterMs !== undefined) next.set(operation, laterMs);
    following.set(operation.client, operation.calledMs);
  }
  return next;
}

function tracedCallSpans(events: readonly TraceEvent[]): Draft[] {
  return pairEvents(events, "client").map(({ begin, end }) => ({
    who: begin.who ?? "clients",
    fromMs: begin.atMs,
    toMs: end?.atMs,
    kind: "client",
    style: end?.phase === "end" ? "answered" : "unknown",
    label: begin.text,
    text: end === undefined ? begin.text : `${begin.text}: ${end.text}`,
  }));
}

function arrowsOf(events: readonly TraceEvent[], laneOf: ReadonlyMap<string, number>): Arrow[] {
  return pairEvents(events, "message").flatMap(({ begin, end }) => {
    const from = laneOf.get(begin.who ?? "");
    const to = laneOf.get(begin.to ?? "");
    if (!from || !to) return [];
    const isLost = end?.phase === "lost";
    return [
      {
        from,
        to,
        fromMs: begin.atMs,
        toMs: end?.atMs ?? begin.atMs,
        isLost,
        text: cleanText(begin.text),
      },
    ];
  });
}

/** Matches the beginning of each event with its end, if there is one. An event without a number ends immediately. */
function pairEvents(
  events: readonly TraceEvent[],
  kind: TraceKind,
): { readonly begin: TraceEvent; readonly end: TraceEvent | undefined }[] {
  const found: { begin: TraceEvent; end: TraceEvent | undefined }[] = [];
  const open = new Map<number, { begin: TraceEvent; end: TraceEvent | undefined }>();
  for (const event of events) {
    if (event.kind !== kind) continue;
    const { phase, pair } = event;
    if (phase === "begin") {
      const one = { begin: event, end: undefined };
      found.push(one);
      if (pair !== undefined) open.set(pair, one);
      continue;
    }
    const begun = pair === undefined ? undefined : open.get(pair);
    // The message was lost as it was sent, or it was sent before the first stored event.
    if (begun === undefined) {
      if (phase === "lost" && event.to !== undefined) found.push({ begin: event, end: event });
      continue;
    }
    begun.end = event;
    if (pair !== undefined) open.delete(pair);
  }
  return found;
}

/** Places each span in the first free row of its lane. */
function assignRows(
  drafts: readonly Draft[],
  { laneOf, durationMs }: { laneOf: ReadonlyMap<string, number>; durationMs: number },
): { readonly spans: Span[]; readonly rows: number[] } {
  const ends = new Map<number, number[]>();
  const spans: Span[] = [];
  for (const { who, ...draft } of drafts.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const lane = laneOf.get(who);
    if (lane === undefined) continue;
    const toMs = Math.max(draft.fromMs, draft.toMs ?? durationMs);
    const [label, text] = [cleanText(draft.label), cleanText(draft.text)];
    const rows = ends.get(lane) ?? [];
    const rowsMax = draft.kind === "fault" ? ROWS_MAX.fault : ROWS_MAX.client;
    ends.set(lane, rows);
    const free = rows.findIndex((endMs) => endMs <= draft.fromMs);
    const row = free === -1 ? Math.min(rows.length, rowsMax - 1) : free;
    rows[row] = Math.max(rows[row] ?? 0, toMs);
    spans.push({ ...draft, lane, row, toMs, label, text });
  }
  return { spans, rows: [...laneOf.values()].map((lane) => ends.get(lane)?.length ?? 1) };
}

/** The `count` items that are nearest to a moment, in their original order. */
function selectNearest<T>(
  items: readonly T[],
  options: {
    readonly count: number;
    readonly anchorMs: number;
    readonly atMs: (item: T) => number;
  },
): readonly T[] {
  const { count, anchorMs, atMs } = options;
  if (items.length <= count) return items;
  let [from, to] = [0, items.length];
  // Removes items from both ends until few enough are left. The items are ordered by time.
  while (to - from > count) {
    const first = items[from];
    const last = items[to - 1];
    if (first === undefined || last === undefined) break;
    if (Math.abs(atMs(first) - anchorMs) > Math.abs(atMs(last) - anchorMs)) from++;
    else to--;
  }
  return items.slice(from, to);
}
