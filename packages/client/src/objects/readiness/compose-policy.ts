/** Decides whether the start of a compose service has succeeded or failed. Pure. */
import {
  isStopRequested,
  type ServiceState,
  serviceState,
  serviceStateText,
} from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Clock } from "@sagong/base";

export interface Verdict {
  /** Rest of a sentence that begins with the service: `is ready`. */
  readonly text: string;
  readonly isFailure: boolean;
}

export interface ServiceObservation {
  /** The service's pods that have its current settings. */
  readonly pods: readonly Pod[];
  /** Like `pods`, but for all services of the project. */
  readonly all: readonly Pod[];
  readonly replicas: number;
  /** Whether the service is meant to run to its end. */
  readonly isJob: boolean;
  /** Whether a running pod without a health check has stayed up long enough to be trusted. */
  readonly hasSettled: (pod: Pod) => boolean;
}

export interface WaitPolicy {
  /**
   * Whether every service must become healthy, with as many attempts as the timeout allows.
   * Otherwise health only determines the start order.
   */
  readonly isStrict: boolean;
  readonly waitedMs: number;
}

/** A service often restarts a few times until its database answers. */
const CRASHES = { count: 3, waitedMs: 30_000 };
/** Container waiting reasons that the node's retries will not fix soon. */
const WITHOUT_IMAGE = ["ImagePullBackOff", "ErrImagePull", "ErrImageNeverPull", "InvalidImageName"];

const MOMENT_MIN_MS = 200;
const MOMENT_MAX_MS = 1_000;
/** The time that a pod must stay up, as a share of the wait so far. */
const MOMENT_SHARE = 0.25;
/** `startedAt` has a resolution of one second. */
const SETTLED_MS = MOMENT_MAX_MS + 1_000;

const READY: Verdict = { text: "is ready", isFailure: false };

/** Undefined while the service is still starting. */
export function serviceVerdict(
  seen: ServiceObservation,
  patience: WaitPolicy,
): Verdict | undefined {
  if (seen.replicas === 0) return { text: "has no replicas", isFailure: false };
  const verdicts = seen.pods.map((pod) => podVerdict(pod, seen, patience));
  const failure = verdicts.find((one) => one?.isFailure);
  if (failure) return failure;
  if (verdicts.length < seen.replicas || verdicts.includes(undefined)) return undefined;
  return verdicts.find((one) => one !== READY) ?? READY;
}

/**
 * Returns a predicate that tells whether a pod has stayed up long enough. On a slow machine, a
 * broken program also takes longer to fail, so the required time grows with the wait so far. The
 * wait includes the time since the pod appeared, which `appearedAtMs` returns for a uid.
 */
export function createStabilityCheck(
  clock: Clock,
  appearedAtMs: (uid: string) => number | undefined,
): ServiceObservation["hasSettled"] {
  const beganAtMs = clock.monotonicMs();
  const settledAtMs = new Map<string, number>();
  return ({ metadata, status }) => {
    const { restartCount, state } = status?.containerStatuses?.[0] ?? {};
    if (clock.wallMs() - Date.parse(state?.running?.startedAt ?? "") >= SETTLED_MS) return true;
    const [run, nowMs] = [`${metadata.uid} ${restartCount}`, clock.monotonicMs()];
    const sinceMs = Math.min(beganAtMs, appearedAtMs(metadata.uid ?? "") ?? beganAtMs);
    const momentMs = Math.min(
      Math.max((nowMs - sinceMs) * MOMENT_SHARE, MOMENT_MIN_MS),
      MOMENT_MAX_MS,
    );
    const atMs = settledAtMs.get(run) ?? nowMs + momentMs;
    settledAtMs.set(run, atMs);
    return nowMs >= atMs;
  };
}

function podVerdict(pod: Pod, seen: ServiceObservation, patience: WaitPolicy): Verdict | undefined {
  if (isStopRequested(pod)) return { text: "is stopped", isFailure: false };
  const state = serviceState(pod, seen.all);
  const [status] = pod.status?.containerStatuses ?? [];
  switch (state.kind) {
    case "waiting":
      return undefined;
    case "blocked":
      return failureVerdict(state, "is ");
    case "starting":
      return WITHOUT_IMAGE.includes(status?.state?.waiting?.reason ?? "")
        ? { text: `cannot start without its image ${status?.image}`, isFailure: true }
        : undefined;
    case "running":
      return !seen.isJob && seen.hasSettled(pod) ? READY : undefined;
    case "healthy":
      return seen.isJob ? undefined : READY;
    case "unhealthy": {
      const [line = ""] = state.output.trim().split("\n").slice(-1);
      const text = line === "" ? "is unhealthy" : `is unhealthy: ${line}`;
      return seen.isJob ? undefined : { text, isFailure: patience.isStrict };
    }
    case "restarting": {
      if (state.exitCode === 0) return { text: "is done, and restarts", isFailure: false };
      const isHopeless =
        (status?.restartCount ?? 0) >= CRASHES.count && patience.waitedMs >= CRASHES.waitedMs;
      return isHopeless && !patience.isStrict ? failureVerdict(state, "keeps ") : undefined;
    }
    case "exited":
      return state.exitCode === 0
        ? { text: "is done", isFailure: false }
        : failureVerdict(state, "");
  }
}

function failureVerdict(state: ServiceState, verb: string): Verdict {
  return { text: `${verb}${serviceStateText(state)}`, isFailure: true };
}
