import { HEALTH_CONDITION, RESTART_POLICY, WAIT_FOR } from "@sagong/addons/annotations";
import { DEPLOYMENTS, JOBS } from "@sagong/api";
import type { ContainerStatus, Pod } from "@sagong/api/gen/core-v1";
import { VirtualClock } from "@sagong/base";
import { createStabilityCheck, type Observation } from "@sagong/client/objects";
import { expect, it } from "vitest";
import type { ComposePolicy } from "./compose-policy.ts";
import { judgeReadiness } from "./judge-readiness.ts";
import { verdictText } from "./verdict-text.ts";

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

function judge(
  pod: Pod,
  more: Partial<Observation & ComposePolicy> & { replicas?: number; isJob?: boolean } = {},
): string | undefined {
  const object = { metadata: {}, spec: { replicas: more.replicas } };
  const resource = more.isJob ? JOBS : DEPLOYMENTS;
  const verdict = judgeReadiness(
    { resource, object, pods: [pod], hasSettled: () => true, ...more },
    { kind: "compose", all: [pod], isStrict: false, waitedMs: 0, ...more },
  );
  if (verdict.kind === "waiting") return undefined;
  return `${verdict.kind === "failed" ? "FAILS: " : ""}${verdictText(verdict)}`;
}

it("waits until all replicas have stayed up, and until a Job has ended", () => {
  expect(judge(running)).toBe("is ready");
  expect(judge(running, { hasSettled: () => false })).toBeUndefined();
  expect(judge(running, { replicas: 2 })).toBeUndefined();
  expect(judge(running, { isJob: true })).toBeUndefined();
});

it("treats only a non-zero exit code as a failure", () => {
  expect(judge(exited(0))).toBe("is done");
  expect(judge(exited(3))).toBe("FAILS: exited with code 3");
});

it("fails at once if a dependency cannot meet its condition", () => {
  expect(judge(waiting("ready"), { all: [running] })).toBeUndefined();
  expect(judge(waiting("ready"), { all: [unhealthy] })).toBe(
    "FAILS: is not started: db is unhealthy",
  );
  expect(judge(waiting("complete"), { all: [exited(1)] })).toBe(
    "FAILS: is not started: db exited with code 1",
  );
});

it("fails for an unhealthy service itself only in strict mode", () => {
  expect(judge(unhealthy)).toBe("is unhealthy: refused");
  expect(judge(unhealthy, { isStrict: true })).toBe("FAILS: is unhealthy: refused");
});

it("waits for a restarting service, but fails at once for a missing image", () => {
  expect(judge(crashing)).toBeUndefined();
  expect(judge(crashing, { waitedMs: 30_000 })).toBe("FAILS: keeps restarting after exit code 2");
  expect(judge(crashing, { waitedMs: 30_000, isStrict: true })).toBeUndefined();
  const withoutImage = podOf("db", { state: { waiting: { reason: "ImagePullBackOff" } } });
  expect(judge(withoutImage)).toBe("FAILS: cannot start without its image app:1");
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

it("fails at once if the node could only run the service as a forbidden host process", () => {
  const refused = podOf("db", { state: { waiting: { reason: "HostProcessForbidden" } } });
  expect(judge(refused)).toBe("FAILS: cannot start: db HostProcessForbidden");
});
