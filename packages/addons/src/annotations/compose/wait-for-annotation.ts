/**
 * The annotation with which pods wait for other workloads before they start: `db=ready,
 * migrate=complete, cache=ready?`. Pure.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import { resumptionOf } from "./run-request-annotation.ts";

export const WAIT_FOR = "sagong.dev/wait-for";

/** `started`: a pod runs or has run. `ready`: all pods are ready. `complete`: a Job has succeeded. */
const WAIT_CONDITIONS = ["started", "ready", "complete"] as const;
export type WaitCondition = (typeof WAIT_CONDITIONS)[number];

export interface AwaitedWorkload {
  /**
   * Matches Deployments, StatefulSets, DaemonSets and Jobs with this name in the pod's namespace.
   */
  readonly name: string;
  readonly condition: WaitCondition;
  /** Whether the pod starts even if the workload has failed. Written as a trailing `?`. */
  readonly isOptional?: boolean | undefined;
}

const ENTRY = /^([a-z0-9](?:[-a-z0-9.]*[a-z0-9])?)(?:=(\w+))?(\?)?$/;
/** Maximum number of different entries. */
const ENTRIES_MAX = 256;
/** Each version of a pod is parsed once. */
const PARSED = new WeakMap<Pod, readonly AwaitedWorkload[]>();

/** Leaves out repeated entries. Throws an error that names the invalid entry or the limit. */
export function parseWaitFor(text: string): readonly AwaitedWorkload[] {
  const entries = entriesOf(text);
  if (entries.length > ENTRIES_MAX)
    throw new Error(`has ${entries.length} different entries, expected at most ${ENTRIES_MAX}`);
  return entries.map((entry) => {
    const awaited = parseEntry(entry);
    if (awaited) return awaited;
    throw new Error(
      `${JSON.stringify(entry)} is invalid, expected NAME or NAME=CONDITION with ${WAIT_CONDITIONS.join(", ")}, such as db=ready`,
    );
  });
}

export function waitForText(awaited: readonly AwaitedWorkload[]): string {
  return awaited
    .map(({ name, condition, isOptional }) => `${name}=${condition}${isOptional ? "?" : ""}`)
    .join(",");
}

export function isWaitingForWorkloads(pod: Pod): boolean {
  const resumption = resumptionOf(pod);
  if (resumption) return resumption.step !== "start";
  return (pod.spec?.schedulingGates ?? []).some(({ name }) => name === WAIT_FOR);
}

/**
 * Returns the workloads that a pod still has to wait for. Skips invalid entries and entries above
 * the limit. Admission refuses such entries in new pods, and the controller reports them if an edit
 * adds them.
 */
export function pendingWorkloadsOf(pod: Pod): readonly AwaitedWorkload[] {
  if (!isWaitingForWorkloads(pod)) return [];
  const awaited =
    PARSED.get(pod) ??
    entriesOf(pod.metadata.annotations?.[WAIT_FOR] ?? "")
      .slice(0, ENTRIES_MAX)
      .flatMap((entry) => parseEntry(entry) ?? []);
  PARSED.set(pod, awaited);
  return awaited;
}

function entriesOf(text: string): readonly string[] {
  const entries = new Set(text.split(",").map((entry) => entry.trim()));
  return [...entries].filter((entry) => entry !== "");
}

function parseEntry(entry: string): AwaitedWorkload | undefined {
  const [, name, wanted = "ready", mark] = ENTRY.exec(entry) ?? [];
  const condition = WAIT_CONDITIONS.find((one) => one === wanted);
  if (name === undefined || !condition) return undefined;
  return { name, condition, ...(mark ? { isOptional: true } : {}) };
}
