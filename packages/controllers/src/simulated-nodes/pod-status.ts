/** Builds the statuses that a kubelet would report for a simulated pod. Pure. */
import type {
  Container,
  ContainerStatus,
  Pod,
  PodCondition,
  PodStatus,
} from "@sagong/api/gen/core-v1";
import { controllerOf } from "@sagong/client/controller";

/** Annotation that chooses what happens to a pod. */
export const SIMULATE = "sagong.dev/simulate";

export interface StatusInput {
  readonly now: string;
  readonly hostIp: string;
  readonly podIp: string;
}

type Finding = Pick<PodCondition, "status" | "reason" | "message">;
type ContainerState = Pick<ContainerStatus, "ready" | "started" | "state" | "lastState"> & {
  readonly restartCount?: number;
};
type NamedContainer = Pick<Container, "name" | "image" | "resources">;

interface Outcome {
  readonly phase: string;
  readonly main: ContainerState;
}

const TRUE: Finding = { status: "True" };
/** Restarts of a crashing container. They reach the default `backoffLimit` of a Job. */
const CRASH_RESTARTS = 6;
const EXIT_CODE_OF_SIGTERM = 143;

/** The value of the annotation, or its default. */
export function behaviorOf(pod: Pod): string {
  const ofJob = controllerOf(pod)?.kind === "Job";
  return pod.metadata.annotations?.[SIMULATE] ?? (ofJob ? "succeeded" : "ready");
}

/** Whether neither a node nor a test has reported on the pod. */
export function isUnreported({ status = {} }: Pod): boolean {
  const { phase = "Pending" } = status;
  return phase === "Pending" && status.startTime === undefined && !status.containerStatuses?.length;
}

/** The whole status for the pod's behavior. */
export function simulatedStatus(pod: Pod, { now, hostIp, podIp }: StatusInput): PodStatus {
  return {
    ...statusOf(pod, outcomeOf(pod, now), now),
    hostIP: hostIp,
    hostIPs: [{ ip: hostIp }],
    podIP: podIp,
    podIPs: [{ ip: podIp }],
  };
}

/** The status of a pod that was deleted before it ended. */
export function killedStatus(pod: Pod, now: string): PodStatus {
  return statusOf(pod, { phase: "Failed", main: exited(EXIT_CODE_OF_SIGTERM, now) }, now);
}

/** Derives the condition Ready from ContainersReady and the readiness gates. */
export function withReadiness({ spec, status = {}, metadata }: Pod, now: string): PodStatus {
  const conditionOf = (type: string): PodCondition | undefined =>
    status.conditions?.find((one) => one.type === type);
  const containers = conditionOf("ContainersReady");
  if (!containers) return status;
  const closed = (spec?.readinessGates ?? [])
    .map(({ conditionType }) => conditionType)
    .filter((type) => conditionOf(type)?.status !== "True");
  const message = closed
    .map((type) => `the status of pod readiness gate "${type}" is not "True"`)
    .join(", ");
  const ready: Finding =
    containers.status === "True" && closed.length > 0
      ? { status: "False", reason: "ReadinessGatesNotReady", message }
      : { status: containers.status, reason: containers.reason, message: containers.message };
  return withConditions({ metadata, status }, { Ready: ready }, now);
}

/** Reports a changed spec: images, resources and ephemeral containers. States do not change. */
export function withCurrentSpec(pod: Pod, now: string): PodStatus {
  const { metadata, spec, status = {} } = pod;
  const update = (
    statuses: readonly ContainerStatus[] | undefined,
    containers: readonly NamedContainer[] = [],
  ): ContainerStatus[] | undefined =>
    statuses?.map((one) => {
      const container = containers.find(({ name }) => name === one.name);
      return container ? { ...one, ...specFields(container) } : one;
    });
  return {
    ...status,
    observedGeneration: metadata.generation,
    initContainerStatuses: update(status.initContainerStatuses, spec?.initContainers),
    containerStatuses: update(status.containerStatuses, spec?.containers),
    ephemeralContainerStatuses: spec?.ephemeralContainers?.map(
      (one) =>
        status.ephemeralContainerStatuses?.find(({ name }) => name === one.name) ??
        containerStatus(pod, one, { ready: false, state: { running: { startedAt: now } } }),
    ),
  };
}

function outcomeOf(pod: Pod, now: string): Outcome {
  const behavior = behaviorOf(pod);
  const policy = pod.spec?.restartPolicy;
  switch (behavior) {
    case "ready":
    case "unready":
      return { phase: "Running", main: running(behavior === "ready", now) };
    case "succeeded":
      return policy === "Always" ? crashLoop(0, now) : { phase: "Succeeded", main: exited(0, now) };
    case "failed":
      return policy === "Never" ? { phase: "Failed", main: exited(1, now) } : crashLoop(1, now);
    default: {
      const message = `annotation ${SIMULATE} is "${behavior}": expected ready, unready, succeeded or failed`;
      const main = waiting("CreateContainerConfigError", message);
      return { phase: pod.status?.phase ?? "Pending", main };
    }
  }
}

function statusOf(pod: Pod, { phase, main }: Outcome, now: string): PodStatus {
  const { metadata, spec, status = {} } = pod;
  const isOver = phase === "Succeeded" || phase === "Failed";
  const containers = spec?.containers ?? [];
  const initState = ({ restartPolicy }: Container): ContainerState => {
    if (restartPolicy !== "Always") return { ...exited(0, status.startTime ?? now), ready: true };
    return isOver ? exited(0, now) : running(true, now);
  };
  const names = containers.map(({ name }) => name).join(" ");
  const unready: Finding = isOver
    ? { status: "False", reason: phase === "Failed" ? "PodFailed" : "PodCompleted" }
    : {
        status: "False",
        reason: "ContainersNotReady",
        message: `containers with unready status: [${names}]`,
      };
  const findings = {
    PodScheduled: TRUE,
    PodReadyToStartContainers: { status: isOver ? "False" : "True" },
    Initialized: TRUE,
    ContainersReady: main.ready ? TRUE : unready,
  };
  const reported = {
    ...withConditions({ metadata, status: withCurrentSpec(pod, now) }, findings, now),
    phase,
    startTime: status.startTime ?? now,
    initContainerStatuses: spec?.initContainers?.map((one) =>
      containerStatus(pod, one, initState(one)),
    ),
    containerStatuses: containers.map((one) => containerStatus(pod, one, main)),
  };
  return withReadiness({ ...pod, status: reported }, now);
}

function withConditions(
  { metadata, status = {} }: Pod,
  findings: Readonly<Record<string, Finding>>,
  now: string,
): PodStatus {
  const { conditions: before = [] } = status;
  const own = Object.entries(findings).map(([type, finding]) => {
    const old = before.find((one) => one.type === type);
    const lastTransitionTime = old?.status === finding.status ? old.lastTransitionTime : now;
    return { type, observedGeneration: metadata.generation, ...finding, lastTransitionTime };
  });
  const others = before.filter(({ type }) => !Object.hasOwn(findings, type));
  return { ...status, conditions: [...others, ...own] };
}

function containerStatus(
  { metadata, status }: Pod,
  container: NamedContainer,
  state: ContainerState,
): ContainerStatus {
  const { name } = container;
  const before = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const old = before.find((one) => one.name === name);
  const keepsRunning = old?.state?.running && state.state?.running;
  return {
    name,
    ...specFields(container),
    imageID: "",
    containerID: `simulated://${metadata.uid}-${name}`,
    ...state,
    ...(keepsRunning ? { state: old.state } : {}),
    restartCount: Math.max(old?.restartCount ?? 0, state.restartCount ?? 0),
  };
}

function specFields({
  image = "",
  resources,
}: NamedContainer): Pick<ContainerStatus, "image" | "resources" | "allocatedResources"> {
  return { image, resources, allocatedResources: resources?.requests };
}

function running(ready: boolean, now: string): ContainerState {
  return { ready, started: true, state: { running: { startedAt: now } } };
}

function waiting(reason: string, message: string): ContainerState {
  return { ready: false, started: false, state: { waiting: { reason, message } } };
}

function exited(exitCode: number, now: string): ContainerState {
  const reason = exitCode === 0 ? "Completed" : "Error";
  const terminated = { exitCode, reason, startedAt: now, finishedAt: now };
  return { ready: false, started: false, state: { terminated } };
}

function crashLoop(exitCode: number, now: string): Outcome {
  const main = {
    ...waiting("CrashLoopBackOff", `the annotation ${SIMULATE} lets the container exit`),
    lastState: exited(exitCode, now).state,
    restartCount: CRASH_RESTARTS,
  };
  return { phase: "Running", main };
}
