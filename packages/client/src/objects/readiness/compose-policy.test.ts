import { HEALTH_CONDITION, RESTART_POLICY, WAIT_FOR } from "@sagong/api/extensions";
import type { ContainerStatus, Pod } from "@sagong/api/gen/core-v1";
import { VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import {
  createStabilityCheck,
  type ServiceObservation,
  type WaitPolicy,
  serviceVerdict,
} from "./compose-policy.js";

function podOf(app: string, status: Partial<ContainerStatus>, isUnhealthy = false): Pod {
  const health = {
    type: HEALTH_CONDITION,
    status: "False",
    reason: "Unhealthy",
    message: "a\nrefused\n",
  };
  const container = {
    name: app,
    image: "app:1",
    imageID: "",
    ready: false,
    restartCount: 0,
    ...status,
  };
  return {
    metadata: { name: app, labels: { app }, annotations: { [RESTART_POLICY]: "no" } },
    spec: { containers: [{ name: app }] },
    status: {
      phase: "Running",
      containerStatuses: [container],
      conditions: isUnhealthy ? [health] : [],
    },
  };
}
const running = podOf("db", { state: { running: {} } });
const unhealthy = podOf("db", { state: { running: {} } }, true);
const exited = (exitCode: number): Pod => podOf("db", { state: { terminated: { exitCode } } });
const crashing = podOf("db", {
  state: { waiting: { reason: "CrashLoopBackOff" } },
  lastState: { terminated: { exitCode: 2 } },
  restartCount: 5,
});
const waiting = (condition: string): Pod => ({
  metadata: { name: "api", annotations: { [WAIT_FOR]: `db=${condition}` } },
  spec: { containers: [], schedulingGates: [{ name: WAIT_FOR }] },
});

function verdictText(
  pod: Pod,
  more: Partial<ServiceObservation & WaitPolicy> = {},
): string | undefined {
  const seen = { pods: [pod], all: [pod], replicas: 1, isJob: false, hasSettled: () => true };
  const verdict = serviceVerdict({ ...seen, ...more }, { isStrict: false, waitedMs: 0, ...more });
  return verdict && `${verdict.isFailure ? "FAILS: " : ""}${verdict.text}`;
}

it("waits until all replicas have stayed up, and until a Job has ended", () => {
  expect(verdictText(running)).toBe("is ready");
  expect(verdictText(running, { hasSettled: () => false })).toBeUndefined();
  expect(verdictText(running, { replicas: 2 })).toBeUndefined();
  expect(verdictText(running, { isJob: true })).toBeUndefined();
});

it("treats only a non-zero exit code as a failure", () => {
  expect(verdictText(exited(0))).toBe("is done");
  expect(verdictText(exited(3))).toBe("FAILS: exited with code 3");
});

it("fails at once if a dependency cannot meet its condition", () => {
  expect(verdictText(waiting("ready"), { all: [running] })).toBeUndefined();
  expect(verdictText(waiting("ready"), { all: [unhealthy] })).toBe(
    "FAILS: is not started: db is unhealthy",
  );
  expect(verdictText(waiting("complete"), { all: [exited(1)] })).toBe(
    "FAILS: is not started: db exited with code 1",
  );
});

it("fails for an unhealthy service itself only in strict mode", () => {
  expect(verdictText(unhealthy)).toBe("is unhealthy: refused");
  expect(verdictText(unhealthy, { isStrict: true })).toBe("FAILS: is unhealthy: refused");
});

it("waits for a restarting service, but fails at once for a missing image", () => {
  expect(verdictText(crashing)).toBeUndefined();
  expect(verdictText(crashing, { waitedMs: 30_000 })).toBe(
    "FAILS: keeps restarting after exit code 2",
  );
  expect(verdictText(crashing, { waitedMs: 30_000, isStrict: true })).toBeUndefined();
  const withoutImage = podOf("db", { state: { waiting: { reason: "ImagePullBackOff" } } });
  expect(verdictText(withoutImage)).toBe("FAILS: cannot start without its image app:1");
});

it("createStabilityCheck() requires a quarter of the time since the pod appeared", () => {
  const clock = new VirtualClock();
  const hasSettled = createStabilityCheck(clock, () => clock.monotonicMs() - 2_000);
  const running: Pod = { metadata: { uid: "a" } };
  expect(hasSettled(running)).toBe(false);
  clock.advance(499);
  expect(hasSettled(running)).toBe(false);
  clock.advance(1);
  expect(hasSettled(running)).toBe(true);
});
