/**
 * The annotation with which pods wait for other workloads before they start: `db=ready,
 * migrate=complete, cache=ready?`. Pure.
 */
import type { Pod } from "../gen/core-v1.js";

export const WAIT_FOR = "sagong.dev/wait-for";

/** `started`: a pod runs or has run. `ready`: all pods are ready. `complete`: a Job has succeeded. */
const WAIT_CONDITIONS = ["started", "ready", "complete"] as const;
export type WaitCondition = (typeof WAIT_CONDITIONS)[number];

export interface AwaitedWorkload {
  /** Name of Deployments, StatefulSets, DaemonSets and Jobs in the pod's namespace. */
  readonly name: string;
  readonly condition: WaitCondition;
  /** Whether the pod also starts if the workload has failed. Written as a final `?`. */
  readonly isOptional?: boolean | undefined;
}

const ENTRY = /^([a-z0-9](?:[-a-z0-9.]*[a-z0-9])?)(?:=(\w+))?(\?)?$/;

/** Throws an error that names the invalid entry. */
export function parseWaitFor(text: string): readonly AwaitedWorkload[] {
  return entriesOf(text).map((entry) => {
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

export function isWaitingForWorkloads({ spec }: Pod): boolean {
  return (spec?.schedulingGates ?? []).some(({ name }) => name === WAIT_FOR);
}

/**
 * The workloads that a pod still has to wait for. Invalid entries are skipped: admission refuses
 * them in new pods, and the controller reports those of a later edit.
 */
export function awaitedBy(pod: Pod): readonly AwaitedWorkload[] {
  if (!isWaitingForWorkloads(pod)) return [];
  return entriesOf(pod.metadata.annotations?.[WAIT_FOR] ?? "").flatMap(
    (entry) => parseEntry(entry) ?? [],
  );
}

function entriesOf(text: string): readonly string[] {
  return text
    .split(",")
    .map((entry) => entry.trim())
    .filter((entry) => entry !== "");
}

function parseEntry(entry: string): AwaitedWorkload | undefined {
  const [, name, wanted = "ready", mark] = ENTRY.exec(entry) ?? [];
  const condition = WAIT_CONDITIONS.find((one) => one === wanted);
  if (name === undefined || !condition) return undefined;
  return { name, condition, ...(mark ? { isOptional: true } : {}) };
}
