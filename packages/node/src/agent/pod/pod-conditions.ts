/**
 * Builds the conditions that the node reports for a pod, with the kubelet's texts
 * (status/generate.go). Pure.
 */
import { allContainers } from "@sagong/api";
import type { ContainerStatus, PodCondition } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import { mayRestartAll } from "@sagong/api/types";
import { findRestartAllTrigger } from "./plan-pod-actions.ts";
import { isSidecar, type PodObservation } from "./pod-observation.ts";
import { isResizeInProgress } from "./resize/resize-progress.ts";

export interface ConditionInput {
  readonly phase: string;
  readonly isInitialized: boolean;
  /** Statuses of the init containers and the main containers. */
  readonly statuses: readonly ContainerStatus[];
}

type Finding = Pick<PodCondition, "status" | "reason" | "message">;

export const RESIZE_IN_PROGRESS = "PodResizeInProgress";
const TRUE: Finding = { status: "True" };

export function podConditions(observation: PodObservation, input: ConditionInput): PodCondition[] {
  const { pod } = observation;
  const isOver = input.phase === "Succeeded" || input.phase === "Failed";
  const containersReady = containersReadiness(observation, input);
  const own: (readonly [type: string, finding: Finding])[] = [
    ["PodReadyToStartContainers", checkSandbox(observation, isOver)],
    ["Initialized", checkInitialized(observation, input)],
    ["Ready", checkReady(observation, containersReady)],
    ["ContainersReady", containersReady],
    ...restartAllConditions(observation, input.phase),
    ...disruptionConditions(observation),
    ...checkConditions(observation),
    ...(isOver ? [] : resizeConditions(observation)),
    // A pod that was created with a node name has no such condition from the scheduler.
    ["PodScheduled", TRUE],
  ];
  const before = (observation.reported ?? pod.status)?.conditions ?? [];
  const now = timeText(observation.nowMs);
  const { generation: observedGeneration } = pod.metadata;
  return own.map(([type, finding]) => {
    const old = before.find((one) => one.type === type);
    const time = old?.status === finding.status ? (old.lastTransitionTime ?? now) : now;
    return {
      type,
      ...(observedGeneration === undefined ? {} : { observedGeneration }),
      ...finding,
      lastTransitionTime: time,
    };
  });
}

/**
 * Returns the condition for pods in which one container's exit can restart all containers
 * (KEP-5532).
 */
function restartAllConditions(
  observation: PodObservation,
  phase: string,
): (readonly [type: string, finding: Finding])[] {
  if (!allContainers(observation.pod).some(mayRestartAll)) return [];
  const isUnderWay = phase !== "Failed" && findRestartAllTrigger(observation) !== undefined;
  const reason = "RestartAllContainersStarted";
  const message = "container exited with restart policy rule";
  const finding = isUnderWay ? { ...TRUE, reason, message } : { status: "False" };
  return [["AllContainersRestarting", finding]];
}

function disruptionConditions({
  eviction,
}: PodObservation): (readonly [type: string, finding: Finding])[] {
  if (!eviction?.isDisruption) return [];
  const { message } = eviction;
  return [["DisruptionTarget", { status: "True", reason: "TerminationByKubelet", message }]];
}

function checkConditions({
  probes,
}: PodObservation): (readonly [type: string, finding: Finding])[] {
  return [...probes.values()].flatMap(({ condition }) =>
    condition ? [[condition.type, condition] as const] : [],
  );
}

/** Conditions that only exist while they apply. No other component writes them. */
export const PASSING_CONDITIONS: readonly string[] = ["PodResizePending", RESIZE_IN_PROGRESS];

/**
 * Conditions of a resize (KEP-1287). Both can be true if a new resize is requested during the
 * previous one.
 */
function resizeConditions(
  observation: PodObservation,
): (readonly [type: string, finding: Finding])[] {
  const { pendingResize, resizeError: message } = observation;
  const progress = message === undefined ? TRUE : { ...TRUE, reason: "Error", message };
  return [
    ...(pendingResize ? [["PodResizePending", { status: "True", ...pendingResize }] as const] : []),
    ...(isResizeInProgress(observation) ? [[RESIZE_IN_PROGRESS, progress] as const] : []),
  ];
}

/** Sidecars count like main containers. */
function containersReadiness(
  { pod }: PodObservation,
  { phase, statuses }: ConditionInput,
): Finding {
  if (phase === "Succeeded") return { status: "False", reason: "PodCompleted" };
  if (phase === "Failed") return { status: "False", reason: "PodFailed" };
  const { containers = [], initContainers = [] } = pod.spec ?? {};
  const unready = [...initContainers.filter((one) => isSidecar(pod, one)), ...containers]
    .map(({ name }) => name)
    .filter((name) => !statuses.some((status) => status.name === name && status.ready));
  if (unready.length === 0) return TRUE;
  const message = `containers with unready status: [${unready.join(" ")}]`;
  return { status: "False", reason: "ContainersNotReady", message };
}

function checkInitialized(
  { pod, reported }: PodObservation,
  { phase, isInitialized, statuses }: ConditionInput,
): Finding {
  if (phase === "Succeeded") return { ...TRUE, reason: "PodCompleted" };
  // A pod stays initialized even if its init containers run again.
  const before = (reported ?? pod.status)?.conditions?.find(({ type }) => type === "Initialized");
  const isAgain = before?.status === "True" && allContainers(pod).some(mayRestartAll);
  if (isInitialized || isAgain) return TRUE;
  const pending = (pod.spec?.initContainers ?? []).filter((container) => {
    const status = statuses.find(({ name }) => name === container.name);
    return !(isSidecar(pod, container) ? status?.started : status?.ready);
  });
  const names = pending.map(({ name }) => name).join(" ");
  const message = `containers with incomplete status: [${names}]`;
  return { status: "False", reason: "ContainersNotInitialized", message };
}

function checkReady({ pod, unready }: PodObservation, containersReady: Finding): Finding {
  if (unready) return { status: "False", ...unready };
  if (containersReady.status !== "True") return containersReady;
  const closed = (pod.spec?.readinessGates ?? []).flatMap(({ conditionType }) => {
    const condition = pod.status?.conditions?.find(({ type }) => type === conditionType);
    if (condition?.status === "True") return [];
    return condition
      ? `the status of pod readiness gate "${conditionType}" is not "True", but ${condition.status}`
      : `corresponding condition of pod readiness gate "${conditionType}" does not exist.`;
  });
  if (closed.length === 0) return TRUE;
  return { status: "False", reason: "ReadinessGatesNotReady", message: closed.join(", ") };
}

function checkSandbox({ sandbox }: PodObservation, isOver: boolean): Finding {
  if (sandbox && sandbox.isReady !== false && !isOver) return TRUE;
  const message = sandbox ? "pod sandbox is not ready" : "no pod sandbox exists";
  return { status: "False", reason: "PodSandboxNotReady", message };
}
