/**
 * The state of a pod in the terms of Compose. The pods of a service are those of its namespace
 * whose label `app` is the service's name. Pure.
 */
import type { Pod } from "../gen/core-v1.js";
import { healthOf } from "./health-check-annotation.js";
import { hasEnded, isReady } from "./pod-state.js";
import { restartPolicyOf } from "./restart-policy-annotation.js";
import { awaitedBy, type AwaitedWorkload } from "./wait-for-annotation.js";

/** `blocked` and `exited` are final: only a new pod, of the service or its dependency, ends them. */
export type ServiceState =
  | { readonly kind: "waiting"; readonly services: readonly string[] }
  | ({ readonly kind: "blocked" } & DependencyFailure)
  /** `isRunning`: the container runs, and its health check has no result yet. */
  | { readonly kind: "starting"; readonly isRunning: boolean }
  /** The container runs, and has no health check. */
  | { readonly kind: "running" }
  | { readonly kind: "healthy" }
  | { readonly kind: "unhealthy"; readonly output: string }
  | { readonly kind: "restarting"; readonly exitCode: number }
  | { readonly kind: "exited"; readonly exitCode: number };

export interface DependencyFailure {
  readonly service: string;
  /** Rest of a sentence that begins with the service: `exited with code 1`. */
  readonly reason: string;
  /** The pod that has failed. */
  readonly pod: Pod;
}

/** Exit code for a pod that has failed without a container, as for a killed process. */
const KILLED_CODE = 137;

/** `pods` must include the pods of the services that `pod` depends on. */
export function serviceState(pod: Pod, pods: readonly Pod[]): ServiceState {
  const awaited = awaitedBy(pod);
  if (awaited.length === 0) return ownState(pod);
  const failure = findRequiredFailure(pod, pods, new Set());
  if (failure) return { kind: "blocked", ...failure };
  const open = awaited.filter((one) => !isMet(one, podsOfService(one.name, pod, pods)));
  if (open.length === 0) return { kind: "starting", isRunning: false };
  return { kind: "waiting", services: open.map(({ name }) => name) };
}

/** For example `waiting for db`, `healthy` or `exited with code 1`. */
export function serviceStateText(state: ServiceState): string {
  switch (state.kind) {
    case "waiting":
      return `waiting for ${state.services.join(", ")}`;
    case "blocked":
      return `not started: ${state.service} ${state.reason}`;
    case "restarting":
      return `restarting after exit code ${state.exitCode}`;
    case "exited":
      return `exited with code ${state.exitCode}`;
    case "starting":
    case "running":
    case "healthy":
    case "unhealthy":
      return state.kind;
  }
}

/** Whether the pod's program has ended with code 0, and its restart policy leaves it ended. */
export function hasFinished(pod: Pod): boolean {
  const state = ownState(pod);
  return restartPolicyOf(pod) !== undefined && state.kind === "exited" && state.exitCode === 0;
}

/** Whether the pod's program runs or has run. */
export function hasStarted(pod: Pod): boolean {
  const { phase = "Pending" } = pod.status ?? {};
  return phase !== "Pending" && !isStartError(pod);
}

/** The reason why `pod` waits in vain for a service. Undefined if the condition can still be met. */
export function findDependencyFailure(
  awaited: AwaitedWorkload,
  pod: Pod,
  pods: readonly Pod[],
): DependencyFailure | undefined {
  return findFailure(awaited, { pod, pods, visited: new Set([pod]) });
}

function ownState(pod: Pod): ServiceState {
  const [container] = pod.spec?.containers ?? [];
  const status = pod.status?.containerStatuses?.find(({ name }) => name === container?.name);
  const { running, terminated, waiting } = status?.state ?? {};
  if (hasEnded(pod)) {
    const code = pod.status?.phase === "Succeeded" ? 0 : KILLED_CODE;
    return { kind: "exited", exitCode: terminated?.exitCode ?? code };
  }
  // With the annotation, the node reports a container that will restart as waiting.
  if (terminated)
    return { kind: restartPolicyOf(pod) ? "exited" : "restarting", exitCode: terminated.exitCode };
  const last = status?.lastState?.terminated;
  if (last && waiting?.reason === "CrashLoopBackOff")
    return { kind: "restarting", exitCode: last.exitCode };
  if (!running) return { kind: "starting", isRunning: false };
  const health = healthOf(pod);
  if (health?.state === "unhealthy") return { kind: "unhealthy", output: health.output ?? "" };
  if (!health && !container?.readinessProbe) return { kind: "running" };
  return status?.ready ? { kind: "healthy" } : { kind: "starting", isRunning: true };
}

interface Search {
  /** The pod that waits. */
  readonly pod: Pod;
  readonly pods: readonly Pod[];
  /** Waiting pods that were already examined. Dependencies may form a cycle. */
  readonly visited: Set<Pod>;
}

function findRequiredFailure(
  pod: Pod,
  pods: readonly Pod[],
  visited: Set<Pod>,
): DependencyFailure | undefined {
  if (visited.has(pod)) return undefined;
  visited.add(pod);
  for (const awaited of awaitedBy(pod)) {
    const failure = awaited.isOptional ? undefined : findFailure(awaited, { pod, pods, visited });
    if (failure) return failure;
  }
  return undefined;
}

function findFailure(awaited: AwaitedWorkload, search: Search): DependencyFailure | undefined {
  for (const pod of podsOfService(awaited.name, search.pod, search.pods)) {
    const inner = findRequiredFailure(pod, search.pods, search.visited);
    const reason = inner
      ? `cannot start, because ${inner.service} ${inner.reason}`
      : failureReason(awaited, pod, search.pod);
    if (reason !== undefined) return { service: awaited.name, reason, pod };
  }
  return undefined;
}

function failureReason({ condition }: AwaitedWorkload, pod: Pod, waiting: Pod): string | undefined {
  const state = ownState(pod);
  // Without the annotation, a Job may try again with another pod.
  if (state.kind === "exited" && restartPolicyOf(pod)) {
    if (isStartError(pod)) return "could not be started";
    // A Job that has succeeded also counts as ready.
    const isEnough = condition === "started" || pod.status?.phase === "Succeeded";
    return isEnough ? undefined : serviceStateText(state);
  }
  const health = condition === "ready" ? healthOf(pod) : undefined;
  if (health?.state === "unhealthy") return "is unhealthy";
  const hasWaited = Date.parse(waiting.metadata.creationTimestamp ?? "") < (health?.sinceMs ?? 0);
  return health?.state === "late" && hasWaited ? "was unhealthy at its start" : undefined;
}

function isMet({ condition }: AwaitedWorkload, pods: readonly Pod[]): boolean {
  if (condition === "started") return pods.some(hasStarted);
  if (pods.some(({ status }) => status?.phase === "Succeeded")) return true;
  return condition === "ready" && pods.length > 0 && pods.every(isReady);
}

/** Leaves out pods that are being deleted or that their node has given up: others replace them. */
function podsOfService(name: string, peer: Pod, pods: readonly Pod[]): readonly Pod[] {
  return pods.filter(
    ({ metadata, status }) =>
      metadata.labels?.["app"] === name &&
      metadata.namespace === peer.metadata.namespace &&
      metadata.deletionTimestamp === undefined &&
      !(status?.phase === "Failed" && status.reason !== undefined),
  );
}

function isStartError({ status }: Pod): boolean {
  const [{ state, lastState } = {}] = status?.containerStatuses ?? [];
  return !state?.running && (state?.terminated ?? lastState?.terminated)?.reason === "StartError";
}
