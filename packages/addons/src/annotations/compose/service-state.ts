/**
 * Describes a pod's state in Compose terms. A service's pods are the pods in its namespace whose
 * `app` label is the service's name. Pure.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded, isReady } from "@sagong/api/types";
import { healthOf } from "./health-check-annotation.ts";
import { restartPolicyOf } from "./restart-policy-annotation.ts";
import { isStopRequested, resumptionOf } from "./run-request-annotation.ts";
import { pendingWorkloadsOf, type AwaitedWorkload } from "./wait-for-annotation.ts";

/**
 * The states "blocked" and "exited" are final. They end only when the service or its dependency
 * gets a new pod.
 */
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
  /** Completes a sentence whose subject is the service, for example `exited with code 1`. */
  readonly reason: string;
  /** The pod that has failed. */
  readonly pod: Pod;
}

/**
 * The exit code for a pod that failed without a container. It matches the code of a killed process.
 */
const KILLED_CODE = 137;

/** `pods` must include the pods of the services that `pod` depends on. */
export function serviceState(pod: Pod, pods: readonly Pod[]): ServiceState {
  const awaited = pendingWorkloadsOf(pod);
  if (awaited.length === 0) return mainContainerState(pod);
  const services = servicesInNamespaceOf(pod, pods);
  for (const [{ isOptional }, failure] of findFailures(awaited, pod, services))
    if (!isOptional) return { kind: "blocked", ...failure };
  const open = awaited.filter((one) => !isConditionMet(one, services.get(one.name) ?? []));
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

/** Whether the pod's program has exited with code 0 by itself, and will not be restarted. */
export function hasFinished(pod: Pod): boolean {
  if (isStopRequested(pod)) return false;
  const state = mainContainerState(pod);
  return restartPolicyOf(pod) !== undefined && state.kind === "exited" && state.exitCode === 0;
}

/** Whether the pod's program runs or has run. */
export function hasStarted(pod: Pod): boolean {
  const { phase = "Pending" } = pod.status ?? {};
  return phase !== "Pending" && !isStartError(pod) && !resumptionOf(pod);
}

/** Returns the entries of `awaited` that will never be satisfied for `pod`, with the reasons. */
export function findDependencyFailures(
  awaited: readonly AwaitedWorkload[],
  pod: Pod,
  pods: readonly Pod[],
): ReadonlyMap<AwaitedWorkload, DependencyFailure> {
  return findFailures(awaited, pod, servicesInNamespaceOf(pod, pods));
}

function mainContainerState(pod: Pod): ServiceState {
  const [container] = pod.spec?.containers ?? [];
  const status = pod.status?.containerStatuses?.find(({ name }) => name === container?.name);
  const { running, terminated, waiting } = status?.state ?? {};
  if (hasEnded(pod)) {
    const code = pod.status?.phase === "Succeeded" ? 0 : KILLED_CODE;
    return { kind: "exited", exitCode: terminated?.exitCode ?? code };
  }
  if (resumptionOf(pod) && !waiting) return { kind: "starting", isRunning: false };
  // With the annotation, the node reports a container that will restart as waiting.
  if (terminated)
    return { kind: restartPolicyOf(pod) ? "exited" : "restarting", exitCode: terminated.exitCode };
  const last = status?.lastState?.terminated;
  if (last && waiting?.reason === "CrashLoopBackOff")
    return { kind: "restarting", exitCode: last.exitCode };
  if (!running) return { kind: "starting", isRunning: false };
  const health = healthOf(pod);
  if (health?.state === "unhealthy") return { kind: "unhealthy", output: health.output ?? "" };
  if (!health && !container?.readinessProbe) {
    // The node sets `started` when the container has not failed at once.
    return status?.started === false ? { kind: "starting", isRunning: false } : { kind: "running" };
  }
  return status?.ready ? { kind: "healthy" } : { kind: "starting", isRunning: true };
}

/** The pods of one namespace, by service. */
type Services = ReadonlyMap<string, readonly Pod[]>;

/**
 * Finds a failure among the service's own pods. `createdAtMs` is the waiting pod's creation time.
 */
type FindOwnFailure = (
  awaited: AwaitedWorkload,
  createdAtMs: number,
) => DependencyFailure | undefined;

interface DirectFailure {
  readonly failure: DependencyFailure;
  /**
   * The time when the service recovered, if it has. Only pods created before this time keep
   * waiting.
   */
  readonly untilMs?: number;
}

function findFailures(
  awaited: readonly AwaitedWorkload[],
  pod: Pod,
  services: Services,
): ReadonlyMap<AwaitedWorkload, DependencyFailure> {
  const findOwn = directFailureFinder(services);
  const blocked = findBlockedServices(awaited, { pod, services, findOwn });
  return new Map(
    awaited.flatMap((one) => {
      const failure = findOwn(one, creationMs(pod)) ?? blocked.get(one.name);
      return failure ? [[one, failure] as const] : [];
    }),
  );
}

/**
 * Follows the dependencies from `awaited` and finds the services that have a permanently blocked
 * pod. Visits each service once and without recursion, because dependencies may form cycles and
 * long chains.
 */
function findBlockedServices(
  awaited: readonly AwaitedWorkload[],
  search: { readonly pod: Pod; readonly services: Services; readonly findOwn: FindOwnFailure },
): ReadonlyMap<string, DependencyFailure> {
  const blocked = new Map<string, DependencyFailure>();
  const block = (service: string, pod: Pod, cause: DependencyFailure): void => {
    if (blocked.has(service)) return;
    const reason = `cannot start, because ${cause.service} ${cause.reason}`;
    blocked.set(service, { service, reason, pod });
  };
  // Maps each service to the services that require it. Each dependent comes with one of its waiting
  // pods.
  const dependents = new Map(awaited.map(({ name }) => [name, new Map<string, Pod>()]));
  // Both loops also visit the entries that they add to their map.
  for (const service of dependents.keys()) {
    for (const pod of search.services.get(service) ?? []) {
      if (pod === search.pod) continue;
      const createdAtMs = creationMs(pod);
      for (const one of pendingWorkloadsOf(pod).filter(({ isOptional }) => !isOptional)) {
        const cause = search.findOwn(one, createdAtMs);
        if (cause) block(service, pod, cause);
        const known = dependents.get(one.name) ?? new Map<string, Pod>();
        if (!known.has(service)) dependents.set(one.name, known.set(service, pod));
      }
    }
  }
  for (const [name, cause] of blocked)
    for (const [service, pod] of dependents.get(name) ?? []) block(service, pod, cause);
  return blocked;
}

/** Examines the pods of a service once for each condition. */
function directFailureFinder(services: Services): FindOwnFailure {
  const known = new Map<string, DirectFailure | undefined>();
  return (awaited, createdAtMs) => {
    const pods = services.get(awaited.name);
    if (!pods) return undefined;
    const key = `${awaited.name}=${awaited.condition}`;
    if (!known.has(key)) known.set(key, worstFailure(awaited, pods));
    const { failure, untilMs } = known.get(key) ?? {};
    return untilMs === undefined || createdAtMs < untilMs ? failure : undefined;
  };
}

/**
 * Returns the first permanent failure. If there is none, returns the failure that recovered last.
 */
function worstFailure(awaited: AwaitedWorkload, pods: readonly Pod[]): DirectFailure | undefined {
  let worst: DirectFailure | undefined;
  for (const pod of pods) {
    const found = failureOf(awaited, pod);
    if (!found) continue;
    if (found.untilMs === undefined) return found;
    if (found.untilMs > (worst?.untilMs ?? 0)) worst = found;
  }
  return worst;
}

function failureOf({ name, condition }: AwaitedWorkload, pod: Pod): DirectFailure | undefined {
  if (resumptionOf(pod)) return undefined;
  const because = (reason: string): DirectFailure => ({ failure: { service: name, reason, pod } });
  const state = mainContainerState(pod);
  // Without the annotation, a Job may try again with another pod.
  if (state.kind === "exited" && restartPolicyOf(pod)) {
    if (isStartError(pod)) return because("could not be started");
    // A Job that has succeeded also counts as ready.
    const isEnough = condition === "started" || pod.status?.phase === "Succeeded";
    return isEnough ? undefined : because(serviceStateText(state));
  }
  const health = condition === "ready" ? healthOf(pod) : undefined;
  if (health?.state === "unhealthy") return because("is unhealthy");
  if (health?.state !== "late") return undefined;
  return { ...because("was unhealthy at its start"), untilMs: health.sinceMs ?? 0 };
}

/** A pod that is resumed counts as new. */
function creationMs(pod: Pod): number {
  return resumptionOf(pod)?.sinceMs ?? Date.parse(pod.metadata.creationTimestamp ?? "");
}

function isConditionMet({ condition }: AwaitedWorkload, pods: readonly Pod[]): boolean {
  if (condition === "started") return pods.some(hasStarted);
  if (pods.some(({ status }) => status?.phase === "Succeeded")) return true;
  return condition === "ready" && pods.length > 0 && pods.every(isReady);
}

/**
 * Skips pods that are being deleted or that their node has given up, because other pods replace
 * them.
 */
function servicesInNamespaceOf(peer: Pod, pods: readonly Pod[]): Services {
  const current = pods.filter(
    ({ metadata, status }) =>
      metadata.namespace === peer.metadata.namespace &&
      metadata.deletionTimestamp === undefined &&
      !(status?.phase === "Failed" && status.reason !== undefined),
  );
  return Map.groupBy(current, (pod) => pod.metadata.labels?.["app"] ?? "");
}

function isStartError({ status }: Pod): boolean {
  const [{ state, lastState } = {}] = status?.containerStatuses ?? [];
  return !state?.running && (state?.terminated ?? lastState?.terminated)?.reason === "StartError";
}
