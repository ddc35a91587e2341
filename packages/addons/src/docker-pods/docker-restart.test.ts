import type { Pod, PodStatus } from "@sagong/api/gen/core-v1";
import type { NodeContext } from "@sagong/node/for-add-ons";
import type { ContainerState } from "@sagong/node/runtime";
import { describe, expect, it } from "vitest";
import { findInterruptedContainers } from "../../../node/src/agent/pod/interrupted-containers.ts";
import { planPod } from "../../../node/src/agent/pod/plan-pod-actions.ts";
import { podStatus } from "../../../node/src/agent/pod/pod-status.ts";
import { observePod as observe } from "../../../node/src/agent/pod/testing/observe-pod.ts";
import {
  RESTART_POLICY,
  RUN_REQUEST,
  serviceState,
  serviceStateText,
} from "../annotations/index.ts";
import { dockerDelayMs, dockerRestartAnnotations, dockerRestartsOf } from "./docker-restart.ts";

const container = { name: "c", image: "i" };
const node = { bootId: "first" } as NodeContext;
const podWith = (policy: string, status: PodStatus = {}): Pod => ({
  metadata: { annotations: { [RESTART_POLICY]: policy } },
  spec: { containers: [container] },
  status,
});
const observePod: typeof observe = (pod, more) =>
  observe(pod, { restarts: dockerRestartsOf(pod), ...more });

function exitedAttempt(
  pod: Pod,
  exitCode: number,
  previous?: ContainerState,
  isBack = false,
): ContainerState {
  const annotations = dockerRestartAnnotations(container, { previous, isBack }, { pod, node });
  const run = { id: "id", name: "c", attempt: 0, phase: "exited", startedAtMs: 1, finishedAtMs: 2 };
  return { ...run, exitCode, annotations } as ContainerState;
}

/** Returns the first runs (at most 20) of a container that always exits with the same code. */
function simulateAttempts(pod: Pod, exitCode: number, isBack = false): readonly ContainerState[] {
  const runs = [exitedAttempt(pod, exitCode, undefined, isBack)];
  while (runs.length < 20) {
    const observation = observePod(pod, { containers: runs.slice(-1), nowMs: 100_000 });
    const [action] = planPod(observation).actions;
    if (action?.kind !== "start-container") break;
    runs.push(exitedAttempt(pod, exitCode, action.previous));
  }
  return runs;
}

describe("Docker's restart policies", () => {
  it.each([
    ["no", 0, 1, "exited with code 0"],
    ["no", 1, 1, "exited with code 1"],
    ["on-failure", 0, 1, "exited with code 0"],
    ["on-failure:2", 1, 3, "exited with code 1"],
    ["on-failure", 1, 20, "restarting after exit code 1"],
    ["always", 0, 20, "restarting after exit code 0"],
  ])(
    "the policy %s with exit code %i runs the container %i times, and the state is %s",
    (policy, code, count, text) => {
      const pod = podWith(policy);
      const runs = simulateAttempts(pod, code);
      expect(runs).toHaveLength(count);
      const observation = observePod(pod, { containers: runs.slice(-1), nowMs: 100_000 });
      const status = podStatus(observation, { hostIp: "", scheme: "x" });
      expect(serviceStateText(serviceState({ ...pod, status }, []))).toBe(text);
      // A controller would replace a pod in a final phase.
      expect(status.phase).toBe("Running");
    },
  );

  it("gives the pod of a Job its final phase", () => {
    const pod = { ...podWith("no"), spec: { containers: [container], restartPolicy: "Never" } };
    const observation = observePod(pod, { containers: [exitedAttempt(pod, 1)] });
    expect(podStatus(observation, { hostIp: "", scheme: "x" }).phase).toBe("Failed");
  });

  it("doubles the delay from 100 ms to a minute, and resets it after 10 s of running", () => {
    const runs = simulateAttempts(podWith("always"), 1);
    expect(runs.map(dockerDelayMs).slice(0, 3)).toEqual([100, 200, 400]);
    expect(runs.slice(-1).map(dockerDelayMs)).toEqual([60_000]);
    expect(runs.slice(-1).map((run) => dockerDelayMs({ ...run, finishedAtMs: 10_001 }))).toEqual([
      100,
    ]);
  });

  it("retries a container that fails soon after its node restarted", () => {
    const pod = podWith("no");
    expect(simulateAttempts(pod, 1, true)).toHaveLength(13);
    expect(simulateAttempts(pod, 0, true)).toHaveLength(1);
    const late = { ...exitedAttempt(pod, 1, undefined, true), finishedAtMs: 60_001 };
    expect(planPod(observePod(pod, { containers: [late], nowMs: 100_000 })).actions).toEqual([]);
  });

  it("names an invalid policy in the error", () => {
    expect(() => exitedAttempt(podWith("never"), 0)).toThrow(
      `${RESTART_POLICY}: "never" is invalid, expected no`,
    );
  });
});

describe("the annotation sagong.dev/run-request", () => {
  const requested = (policy: string, request: string): Pod => ({
    ...podWith(policy),
    metadata: { annotations: { [RESTART_POLICY]: policy, [RUN_REQUEST]: request } },
  });
  const actionsFor = (pod: Pod, ...containers: readonly ContainerState[]): readonly string[] =>
    planPod(observePod(pod, { containers, nowMs: 2 })).actions.map(({ kind }) => kind);
  const runningIn = (pod: Pod): ContainerState => ({
    ...exitedAttempt(pod, 0),
    phase: "running",
    image: "i",
  });

  it("stops a container, and keeps it stopped under the policy always", () => {
    const [before, pod] = [podWith("always"), requested("always", "stop")];
    expect(actionsFor(pod, runningIn(before))).toEqual(["stop-container"]);
    expect(planPod(observePod(pod, { containers: [exitedAttempt(before, 143)] }))).toEqual({
      actions: [],
    });
    expect(actionsFor(pod)).toEqual([]);
  });

  it("restarts a container once for each new value, without a delay", () => {
    const [before, pod] = [requested("no", "1"), requested("no", "2")];
    expect(actionsFor(pod, runningIn(before))).toEqual(["stop-container"]);
    expect(actionsFor(pod, exitedAttempt(before, 143))).toEqual(["start-container"]);
    expect(actionsFor(pod, runningIn(pod))).toEqual([]);
    expect(simulateAttempts(pod, 1)).toHaveLength(1);
  });

  it("resets the delay and the retries", () => {
    const pod = requested("on-failure:2", "1");
    const last = simulateAttempts(podWith("on-failure:2"), 1).at(-1);
    expect(exitedAttempt(pod, 1, last).annotations).toEqual(exitedAttempt(pod, 1).annotations);
  });

  it("has no effect without one of Docker's policies", () => {
    const pod = { ...podWith("no"), metadata: { annotations: { [RUN_REQUEST]: "stop" } } };
    expect(actionsFor(pod)).toEqual(["start-container"]);
  });
});

describe("findInterruptedContainers()", () => {
  const reported = {
    containerStatuses: [{ containerID: "x://id", state: { terminated: {} } }],
  } as unknown as PodStatus;
  it.each([
    ["a reboot", true, 0, { bootId: "second" }, {}],
    ["a shutdown of the node", true, 0, { stoppedContainers: new Set(["id"]) }, {}],
    ["a kill while no agent ran", true, 137, {}, {}],
    ["its own end while no agent ran", false, 1, {}, {}],
    ["its own end before a reboot", false, 0, { bootId: "second" }, reported],
  ])(
    "checks a container after %s (needs a restart: %s)",
    (_cause, isAgain, exitCode, now, status) => {
      const pod = podWith("no", status);
      const containers = [exitedAttempt(pod, exitCode)];
      const interrupted = findInterruptedContainers(containers, {
        pod,
        node: { ...node, ...now },
        watchedSinceMs: 5,
      });
      const { actions } = planPod(observePod(pod, { containers, interrupted, nowMs: 5 }));
      expect(actions.map(({ kind }) => kind)).toEqual(isAgain ? ["start-container"] : []);
    },
  );
});
