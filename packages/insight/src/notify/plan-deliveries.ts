/** Decides which problems are sent now, and which records are still needed. Pure. */
import type { Deliveries, Delivery } from "@sagong/addons/annotations";
import type { Answer } from "../why/answer.ts";

export interface Problem {
  readonly kind:
    | "release-failed"
    | "service-crashed"
    | "job-failed"
    | "backup-overdue"
    | "certificate-expiring"
    | "server-lost"
    | "disk-filling"
    | "test";
  /** Name of the object, or number of the release. */
  readonly name: string;
  /** Undefined if the problem is not worth a message, but is not known to have ended. */
  readonly answer?: Answer | undefined;
}

export type ExplainedProblem = Problem & { readonly answer: Answer };

/** The delay doubles after each failure. All attempts take about a day. */
const RETRY_MS = 10_000;
const RETRY_MS_MAX = 3_600_000;
const ATTEMPTS_MAX = 32;
const MESSAGES_PER_CHECK_MAX = 3;

export const problemId = ({ kind, name }: Problem): string => `${kind}/${name}`;

/** Forgets the problems that have ended, so that they are sent again if they return. */
export function planDeliveries(
  problems: readonly Problem[],
  known: Deliveries,
  nowMs: number,
): { readonly kept: Deliveries; readonly due: readonly ExplainedProblem[] } {
  const ids = new Set(problems.map(problemId));
  return {
    kept: Object.fromEntries(Object.entries(known).filter(([id]) => ids.has(id))),
    due: problems
      .filter((one): one is ExplainedProblem => one.answer !== undefined)
      .filter((one) => isDue(one, known[problemId(one)], nowMs))
      .slice(0, MESSAGES_PER_CHECK_MAX),
  };
}

/** Takes the later attempt of each problem. */
export function mergeDeliveries(stored: Deliveries, unsaved: Deliveries): Deliveries {
  const later = Object.entries(unsaved).filter(([id, { atMs }]) => atMs > (stored[id]?.atMs ?? 0));
  return { ...stored, ...Object.fromEntries(later) };
}

function isDue({ kind }: Problem, delivery: Delivery | undefined, nowMs: number): boolean {
  if (!delivery) return true;
  const { attempts, atMs, error } = delivery;
  if (error === undefined || kind === "test" || attempts >= ATTEMPTS_MAX) return false;
  return nowMs >= atMs + Math.min(RETRY_MS * 2 ** (attempts - 1), RETRY_MS_MAX);
}
