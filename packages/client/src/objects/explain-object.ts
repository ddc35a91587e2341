/**
 * Explains why an object is not ready, with the information that a user would look up next. Shows
 * the object's last event. For each unready pod, also shows the container states, the last event,
 * and the log lines that say why the program failed.
 */
import { isApiError, type KubeObject, PODS, qualifiedResource } from "@sagong/api";
import type { ContainerStateTerminated, ContainerStatus, Pod } from "@sagong/api/gen/core-v1";
import { errorCauseLines } from "@sagong/base";
import { queryText, resourcePath } from "../rest/rest-path.ts";
import type { ServerResource } from "./discovery.ts";
import { objectEvents } from "./object-events.ts";
import { objectPods, podSelector } from "./object-pods.ts";
import type { ObjectSession } from "./object-session.ts";
import { readinessOf } from "./readiness/status-readiness.ts";
import { splitLines } from "./split-lines.ts";

const MAX_PODS = 3;
/** Number of log lines to search for an error. A long stack trace may follow the error. */
const SEARCHED_LINES = 200;
/** Number of log lines to show. */
const LOG_LINES = 10;

/** Returns the explanation as lines without newlines. */
export async function explainObject(
  session: ObjectSession,
  resource: ServerResource,
  object: KubeObject,
): Promise<readonly string[]> {
  // The cast is safe: objects of the resource `pods` are pods.
  if (qualifiedResource(resource) === "pods") return explainPod(session, object as Pod);
  const pods = (await objectPods(session, object)) ?? [];
  const unready = pods.filter(
    (pod) =>
      readinessOf(PODS, pod).state !== "ready" || pod.status?.containerStatuses?.some(hasFailed),
  );
  const shown: string[] = [];
  for (const pod of unready.slice(0, MAX_PODS)) {
    const { name, namespace } = pod.metadata;
    const explained = await explainPod(session, pod);
    shown.push(`pod ${namespace}/${name}:`, ...explained.map((line) => `  ${line}`));
  }
  if (unready.length > MAX_PODS) shown.push(`and ${unready.length - MAX_PODS} pods more`);
  const selector = podSelector(object);
  if (qualifiedResource(resource) === "services" && pods.length === 0 && selector !== undefined) {
    shown.push(`no pod has the labels of its selector: ${selector}`);
  }
  return [...(await lastEvent(session, object)), ...shown];
}

async function explainPod(session: ObjectSession, pod: Pod): Promise<readonly string[]> {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  const unready = [...initContainerStatuses, ...containerStatuses].filter(
    (container) =>
      hasFailed(container) || (!container.ready && container.state?.terminated?.exitCode !== 0),
  );
  const event = await lastEvent(session, pod);
  const messages = unready.map(({ state }) => state?.waiting?.message).filter(Boolean);
  const isRepeated = messages.some((message = "") => event[0]?.includes(message));
  const logs = await Promise.all(unready.map((container) => lastLogLines(session, pod, container)));
  return [
    ...unready.map((container) => `container ${container.name} ${stateText(container)}`),
    ...(isRepeated ? [] : event),
    ...logs.flat(),
  ];
}

/** Whether the container has restarted after a failure. Without a probe it still counts as ready. */
function hasFailed({ ready, lastState }: ContainerStatus): boolean {
  return ready && (lastState?.terminated?.exitCode ?? 0) !== 0;
}

function stateText({ ready, state, lastState, restartCount }: ContainerStatus): string {
  const { waiting, terminated } = state ?? {};
  const ended = terminated ?? lastState?.terminated;
  const end = ended ? terminationText(ended) : undefined;
  const present = waiting
    ? `waits (${waiting.reason ?? "no reason given"}${waiting.message ? `: ${waiting.message}` : ""})`
    : terminated
      ? undefined
      : ready
        ? "runs"
        : "runs, and is not ready";
  const restarts = restartCount > 0 ? `started ${restartCount + 1} times` : undefined;
  return [present, end, restarts].filter((part) => part !== undefined).join(", ");
}

/** Reasons that say no more than the exit code. */
const PLAIN_REASONS = ["Completed", "Error"];

function terminationText({ exitCode, reason, message }: ContainerStateTerminated): string {
  const why = reason === undefined || PLAIN_REASONS.includes(reason) ? "" : ` (${reason})`;
  return `ended with exit code ${exitCode}${why}${message ? `: ${message}` : ""}`;
}

/** Event reasons that occur for every pod. */
const COURSE = ["Scheduled", "Pulled", "ImageNotUnpacked", "Created", "Started", "Killing"];
/** Reasons of events that only report the symptom. Other events explain the cause. */
const SYMPTOMS = ["BackOff", "Unhealthy"];

async function lastEvent(session: ObjectSession, object: KubeObject): Promise<readonly string[]> {
  const events = await objectEvents(session, object);
  const telling = events.filter(({ reason = "" }) => !COURSE.includes(reason));
  const last =
    telling.findLast(({ reason = "" }) => !SYMPTOMS.includes(reason)) ??
    telling.at(-1) ??
    events.at(-1);
  return last ? [`last event: ${last.reason ?? ""}: ${last.message ?? ""}`] : [];
}

/** Returns lines of the container's log, from the previous run if it is waiting for a restart. */
async function lastLogLines(
  { calls }: ObjectSession,
  { metadata }: Pod,
  { name: container, ready, state, restartCount }: ContainerStatus,
): Promise<readonly string[]> {
  const { namespace, name } = metadata;
  const previous = ((ready || state?.waiting !== undefined) && restartCount > 0) || undefined;
  const query = queryText({ container, previous, tailLines: SEARCHED_LINES });
  const path = `${resourcePath(PODS, { namespace, name, subresource: "log" })}${query}`;
  try {
    const log: string[] = [];
    for await (const line of splitLines(await calls.stream(path))) log.push(line);
    const shown = relevantLines(log).map((line) => `  ${line}`);
    return shown.length > 0 ? [`container ${container} wrote last:`, ...shown] : [];
  } catch (error) {
    if (isApiError(error)) return []; // The container has never run, so there is no log.
    throw error;
  }
}

/**
 * Returns the end of a log. If a stack trace would hide the error, the excerpt begins at the error.
 */
function relevantLines(log: readonly string[]): readonly string[] {
  const [cause = ""] = errorCauseLines(log);
  const [end, error] = [Math.max(0, log.length - LOG_LINES), log.lastIndexOf(cause)];
  const from = error < 0 ? end : Math.min(end, error);
  const shown = log.slice(from, from + LOG_LINES);
  return shown.slice(0, shown.findLastIndex((line) => line.trim() !== "") + 1);
}
