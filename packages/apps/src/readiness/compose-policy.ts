/** Decides whether the start of a compose service has succeeded or failed. Pure. */
import { isStopRequested, serviceState } from "@sagong/addons/annotations";
import { HOST_PROCESS_FORBIDDEN, POD_NETWORK_MISSING } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Observation } from "@sagong/client/objects";
import { replicasOf } from "../project/object-kinds.ts";
import type { Verdict } from "./verdict.ts";

export interface ComposePolicy {
  readonly kind: "compose";
  /** The current pods of all services of the project. */
  readonly all: readonly Pod[];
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

const READY: Verdict = { kind: "ready", cause: { kind: "up" } };
const STARTING: Verdict = { kind: "waiting", cause: { kind: "starting" } };

export function judgeService(seen: Observation, policy: ComposePolicy): Verdict {
  const replicas = replicasOf(seen.object);
  if (replicas === 0) return { kind: "ready", cause: { kind: "no-replicas" } };
  const verdicts = seen.pods.map((pod) => judgePod(pod, seen, policy));
  const failure = verdicts.find(({ kind }) => kind === "failed");
  if (failure) return failure;
  if (verdicts.length < replicas || verdicts.includes(STARTING)) return STARTING;
  return verdicts.find((one) => one !== READY) ?? READY;
}

function judgePod(pod: Pod, seen: Observation, policy: ComposePolicy): Verdict {
  if (isStopRequested(pod)) return { kind: "ready", cause: { kind: "stopped" } };
  const isJob = seen.resource.resource === "jobs";
  const cause = serviceState(pod, policy.all);
  const {
    name = "",
    state,
    image = "",
    restartCount = 0,
  } = pod.status?.containerStatuses?.[0] ?? {};
  switch (cause.kind) {
    case "waiting":
      return STARTING;
    case "blocked":
      return { kind: "failed", cause };
    case "starting": {
      const reason = state?.waiting?.reason ?? "";
      if (reason === HOST_PROCESS_FORBIDDEN || reason === POD_NETWORK_MISSING)
        return { kind: "failed", cause: { kind: "stuck", container: name, reason } };
      if (!WITHOUT_IMAGE.includes(reason)) return STARTING;
      return { kind: "failed", cause: { kind: "no-image", image } };
    }
    case "running":
      return !isJob && seen.hasSettled(pod) ? READY : STARTING;
    case "healthy":
      return isJob ? STARTING : READY;
    case "unhealthy":
      return isJob ? STARTING : { kind: policy.isStrict ? "failed" : "ready", cause };
    case "restarting": {
      if (cause.exitCode === 0) return { kind: "ready", cause: { kind: "repeats" } };
      const isHopeless = restartCount >= CRASHES.count && policy.waitedMs >= CRASHES.waitedMs;
      return isHopeless && !policy.isStrict ? { kind: "failed", cause } : STARTING;
    }
    case "exited":
      if (cause.exitCode === 0) return { kind: "ready", cause: { kind: "done" } };
      return { kind: "failed", cause };
  }
}
