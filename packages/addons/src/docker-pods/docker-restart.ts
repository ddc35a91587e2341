/**
 * Applies Docker's restart rules to pods with the annotation `sagong.dev/restart-policy`. The
 * counts are stored in container annotations, so they survive an agent restart. Pure.
 */
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import {
  BACKOFF_ANNOTATION,
  BOOT_ANNOTATION,
  type NodeContext,
  type PodRestarts,
} from "@sagong/node/for-add-ons";
import { type ContainerState, RuntimeError } from "@sagong/node/runtime";
import {
  keepsStopped,
  RESTART_POLICY,
  RESTART_POLICY_FORMS,
  type RestartPolicy,
  restartPolicyOf,
  RUN_REQUEST,
  runRequestOf,
} from "../annotations/index.ts";

/**
 * Number of consecutive restarts caused by the container's own exit. A start for any other reason
 * resets it.
 */
const RETRIES_ANNOTATION = "sagong.dev/retries";
/** Number of extra restarts after a failure, on top of those that the container's policy allows. */
const SPARE_ANNOTATION = "sagong.dev/spare-retries";

const DELAY_MS_MIN = 100;
const DELAY_MS_MAX = 60_000;
const RESET_AFTER_MS = 10_000;
/**
 * Extra retries for a container that was stopped together with its node. All of a node's pods
 * restart at once, so a program may fail until its database is up. The delays add up to almost four
 * minutes.
 */
const SPARE_RETRIES = 12;
/** A container that runs this long has recovered, and loses its spare retries. */
const RECOVERED_AFTER_MS = 60_000;

export function dockerRestartsOf(pod: Pod): PodRestarts | undefined {
  const policy = restartPolicyOf(pod);
  if (!policy) return undefined;
  return {
    // If the pod reached a final phase, its controller would replace it and the program would run again.
    staysRunning: (pod.spec?.restartPolicy ?? "Always") === "Always",
    request: runRequestOf(pod),
    covers: (container) => dockerPolicyOf(pod, container) !== undefined,
    openRequest: (container, current) => openRequestOf(pod, container, current),
    shouldRestart: (ended) => dockerPolicyRestarts(policy, ended),
    delayMs: dockerDelayMs,
  };
}

/**
 * Returns undefined if Kubernetes' restart rules apply. They always apply to init containers and to
 * containers with their own policy.
 */
export function dockerPolicyOf(pod: Pod, container: Container): RestartPolicy | undefined {
  const isMain = pod.spec?.containers.some(({ name }) => name === container.name) ?? false;
  return isMain && container.restartPolicy === undefined ? restartPolicyOf(pod) : undefined;
}

/**
 * Returns what the pod's `sagong.dev/run-request` demands of a container's current attempt. Each
 * attempt records the request under which it started, so a restart happens only once.
 */
function openRequestOf(
  pod: Pod,
  container: Container,
  current: Pick<ContainerState, "annotations"> | undefined,
): "stop" | "restart" | undefined {
  const request = dockerPolicyOf(pod, container) && runRequestOf(pod);
  if (keepsStopped(request)) return "stop";
  const isNew = request !== undefined && current && current.annotations[RUN_REQUEST] !== request;
  return isNew ? "restart" : undefined;
}

function dockerPolicyRestarts(
  { when, retries = Infinity }: RestartPolicy,
  ended: ContainerState,
): boolean {
  if (ended.exitCode !== 0 && spareRetriesOf(ended) > 0) return true;
  if (when !== "on-failure") return when === "always";
  return ended.exitCode !== 0 && retriesOf(ended) < retries;
}

/** The delay starts at 100 ms and doubles up to a minute. Ten seconds of running reset it. */
export function dockerDelayMs(ended: ContainerState): number {
  if (runMsOf(ended) >= RESET_AFTER_MS) return DELAY_MS_MIN;
  return Number(ended.annotations[BACKOFF_ANNOTATION]) || DELAY_MS_MIN;
}

/**
 * Returns the annotations for the attempt after `previous`. `isBack` is true if `previous` did not
 * exit by itself. Throws `RuntimeError` if the pod's policy is invalid.
 */
export function dockerRestartAnnotations(
  container: Container,
  { previous, isBack }: { readonly previous: ContainerState | undefined; readonly isBack: boolean },
  { pod, node }: { readonly pod: Pod; readonly node: NodeContext },
): Readonly<Record<string, string>> {
  const text = pod.metadata.annotations?.[RESTART_POLICY];
  if (text !== undefined && !restartPolicyOf(pod)) {
    const message = `annotation ${RESTART_POLICY}: ${JSON.stringify(text)} is invalid, expected ${RESTART_POLICY_FORMS}`;
    throw new RuntimeError("CreateContainerConfigError", message, {
      details: { field: "metadata.annotations" },
    });
  }
  if (!dockerPolicyOf(pod, container)) return {};
  // A requested start resets the delay and the counts.
  const last = openRequestOf(pod, container, previous) ? undefined : previous;
  const delayMs = last ? Math.min(2 * dockerDelayMs(last), DELAY_MS_MAX) : DELAY_MS_MIN;
  const spare = last ? spareRetriesOf(last) : 0;
  const request = runRequestOf(pod);
  return {
    ...(request === undefined ? {} : { [RUN_REQUEST]: request }),
    [SPARE_ANNOTATION]: String(isBack ? SPARE_RETRIES : Math.max(0, spare - 1)),
    [BACKOFF_ANNOTATION]: String(delayMs),
    [RETRIES_ANNOTATION]: String(last && spare === 0 ? retriesOf(last) + 1 : 0),
    [BOOT_ANNOTATION]: node.bootId ?? "",
  };
}

function retriesOf({ annotations }: ContainerState): number {
  return Number(annotations[RETRIES_ANNOTATION] ?? 0);
}

function spareRetriesOf(ended: ContainerState): number {
  return runMsOf(ended) < RECOVERED_AFTER_MS ? Number(ended.annotations[SPARE_ANNOTATION] ?? 0) : 0;
}

function runMsOf({ startedAtMs, finishedAtMs = 0 }: ContainerState): number {
  return finishedAtMs - (startedAtMs ?? finishedAtMs);
}
