/**
 * Turns the record of a `sagong chaos` run into its findings. Pure.
 *
 * V1 only a wrong answer is a violation. A slow or crashed member is a doubt.
 * V2 a run that tested nothing has a doubt, too.
 */
import { hasWritten } from "../check/store-sequence.ts";
import type { History, Violation } from "../history/history.ts";
import { eventRevision } from "../history/recording.ts";
import type { TraceEvent } from "../trace/trace.ts";

export type LeaderFaultKind = "kill" | "pause" | "isolate";

export interface LeaderFault {
  readonly atMs: number;
  readonly kind: LeaderFaultKind;
  readonly member: string;
  /** Time until the other members acknowledged writes again; undefined until they do. */
  readonly outageMs?: number;
}

export interface LeaderRun {
  readonly members: readonly string[];
  readonly durationMs: number;
  readonly faults: readonly LeaderFault[];
  readonly history: History;
  readonly events: readonly TraceEvent[];
  readonly violations: readonly Violation[];
}

export type CheckName = "writes" | "linearizability" | "watches";

export interface Check {
  /** Number of acknowledged writes, of answered operations, or of delivered events. */
  readonly checked: number;
  readonly violationCount: number;
  /** The first violations. Each text lists the operations that prove it. */
  readonly violations: readonly Violation[];
}

export interface Findings {
  readonly checks: Readonly<Record<CheckName, Check>>;
  /** Reasons why the run proves nothing. */
  readonly doubts: readonly string[];
}

const VIOLATIONS_KEPT_MAX = 5;

export function findingsOf({ faults, history, violations }: LeaderRun): Findings {
  const groups = Object.groupBy(violations, ({ guarantee }) => groupOf(guarantee));
  const check = (name: CheckName, checked: number): Check => {
    const found = groups[name] ?? [];
    return {
      checked,
      violationCount: found.length,
      violations: found.slice(0, VIOLATIONS_KEPT_MAX),
    };
  };
  const answers = history.operations.flatMap(({ outcome }) =>
    outcome.kind === "answered" ? [outcome.response] : [],
  );
  const responses = history.watches.flatMap((watch) => watch.responses);
  const checks = {
    writes: check("writes", answers.filter(hasWritten).length),
    linearizability: check("linearizability", answers.length),
    watches: check(
      "watches",
      responses.reduce((sum, { events }) => sum + events.length, 0),
    ),
  };
  const doubts = [
    ...(groups.doubt ?? []).map(({ text }) => text),
    ...(faults.length === 0 ? ["no fault has struck"] : []),
    ...(checks.writes.checked === 0 ? ["no write was acknowledged"] : []),
    ...(checks.watches.checked === 0 ? ["no watch has delivered an event"] : []),
  ];
  return { checks, doubts };
}

/** Counts the revisions that other programs have made among those of the history. */
export function countForeignWrites({ operations, watches }: History): number {
  const own = new Set<number>();
  for (const { outcome } of operations) {
    if (outcome.kind === "answered" && hasWritten(outcome.response)) {
      own.add(outcome.response.revision);
    }
  }
  for (const { events } of watches.flatMap(({ responses }) => responses)) {
    for (const event of events) own.add(eventRevision(event));
  }
  // The first revision belongs to the empty store.
  return own.values().reduce((last, one) => Math.max(last, one), 1) - 1 - own.size;
}

function groupOf(guarantee: string): CheckName | "doubt" {
  if (/^(?:progress-|history-complete)/.test(guarantee)) return "doubt";
  if (guarantee.startsWith("watch-")) return "watches";
  return /^(?:no-acknowledged-write-lost|members-equal)/.test(guarantee)
    ? "writes"
    : "linearizability";
}
