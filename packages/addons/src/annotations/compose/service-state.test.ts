import type { ContainerState, Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import {
  type Health,
  HEALTH_CONDITION,
  healthCheckText,
  healthConditionFields,
  parseHealthCheck,
} from "./health-check-annotation.ts";
import { RESTART_POLICY } from "./restart-policy-annotation.ts";
import { serviceState, serviceStateText } from "./service-state.ts";
import { pendingWorkloadsOf, parseWaitFor, WAIT_FOR } from "./wait-for-annotation.ts";

const containers = [{ name: "c" }];
const RUNNING = { running: {} };
const exited = (exitCode: number, reason = "Error") => ({ terminated: { exitCode, reason } });

function dbPod(state: ContainerState, health?: Health["state"], phase = "Running"): Pod {
  const ready = state === RUNNING && health !== "starting" && health !== "unhealthy";
  const lastTransitionTime = "2026-01-01T00:01:00Z";
  const conditions = [
    { type: "Ready", status: ready ? "True" : "False" },
    ...(health
      ? [
          {
            type: HEALTH_CONDITION,
            ...healthConditionFields({ state: health }),
            lastTransitionTime,
          },
        ]
      : []),
  ];
  const status = { name: "c", image: "", imageID: "", restartCount: 0, ready, state };
  const lastState = state.waiting ? exited(2) : {};
  return {
    metadata: { labels: { app: "db" }, annotations: { [RESTART_POLICY]: "no" } },
    spec: { containers },
    status: { phase, conditions, containerStatuses: [{ ...status, lastState }] },
  };
}

function waitingPod(app: string, text: string, creationTimestamp = "2026-01-01T00:00:00Z"): Pod {
  return {
    metadata: { labels: { app }, annotations: { [WAIT_FOR]: text }, creationTimestamp },
    spec: { containers, schedulingGates: [{ name: WAIT_FOR }] },
  };
}

const textOf = (pod: Pod, ...others: Pod[]) =>
  serviceStateText(serviceState(pod, [pod, ...others]));

describe("serviceState()", () => {
  it.each([
    ["running", dbPod(RUNNING)],
    ["starting", dbPod(RUNNING, "starting")],
    ["healthy", dbPod(RUNNING, "healthy")],
    ["unhealthy", dbPod(RUNNING, "unhealthy")],
    ["exited with code 3", dbPod(exited(3))],
    ["restarting after exit code 2", dbPod({ waiting: { reason: "CrashLoopBackOff" } })],
  ])("recognizes the state %s", (text, pod) => {
    expect(textOf(pod)).toBe(text);
  });

  it.each([
    ["db=started", "starting", dbPod(exited(1))],
    ["db=started", "not started: db could not be started", dbPod(exited(128, "StartError"))],
    ["db=ready", "waiting for db", dbPod(RUNNING, "starting")],
    ["db=ready", "starting", dbPod(RUNNING, "healthy")],
    ["db=ready", "not started: db is unhealthy", dbPod(RUNNING, "unhealthy")],
    ["db=ready", "not started: db was unhealthy at its start", dbPod(RUNNING, "late")],
    ["db=ready", "not started: db exited with code 0", dbPod(exited(0))],
    ["db=ready?", "waiting for db", dbPod(RUNNING, "unhealthy")],
    ["db=complete", "starting", dbPod(exited(0), undefined, "Succeeded")],
    ["db=complete", "not started: db exited with code 1", dbPod(exited(1), undefined, "Failed")],
  ])("evaluates a pod with %s and returns %s", (awaited, text, dependency) => {
    expect(textOf(waitingPod("web", awaited), dependency)).toBe(text);
  });

  it("lets dependents start before the node trusts a new container", () => {
    const { status, ...rest } = dbPod(RUNNING);
    const containerStatuses = status?.containerStatuses?.map((one) => ({ ...one, started: false }));
    const fresh = { ...rest, status: { ...status, containerStatuses } };
    expect(textOf(fresh)).toBe("starting");
    expect(textOf(waitingPod("web", "db=started"), fresh)).toBe("starting");
  });

  it("lets a pod start if it was created after its dependency recovered", () => {
    expect(textOf(waitingPod("web", "db", "2026-01-01T00:02:00Z"), dbPod(RUNNING, "late"))).toBe(
      "starting",
    );
  });

  it("follows a chain of dependencies, and terminates if they form a cycle", () => {
    const web = waitingPod("web", "api=started");
    expect(textOf(web, waitingPod("api", "db"), dbPod(exited(1)))).toBe(
      "not started: api cannot start, because db exited with code 1",
    );
    expect(textOf(web, waitingPod("api", "web"))).toBe("waiting for api");
  });

  it("reads each pod only a few times, however many pods wait for its service", () => {
    let reads = 0;
    const pods = Array.from({ length: 200 }, (): Pod => {
      const { metadata, spec } = waitingPod("a", "a,a,a=started");
      return {
        spec,
        get metadata() {
          reads++;
          return metadata;
        },
      };
    });
    expect(textOf(waitingPod("web", "a"), ...pods)).toBe("waiting for a");
    expect(reads).toBeLessThan(20 * pods.length);
  });

  it("follows a very long dependency chain without a stack overflow", () => {
    const chain = Array.from({ length: 10_000 }, (_, at) => waitingPod(`s${at}`, `s${at + 1}`));
    expect(serviceState(waitingPod("web", "s0"), chain).kind).toBe("waiting");
  });
});

describe("parseWaitFor()", () => {
  const names = (length: number) => Array.from({ length }, (_, at) => `s${at}`).join(",");

  it("counts a repeated entry once", () => {
    expect(parseWaitFor("a, ".repeat(10_000))).toHaveLength(1);
  });

  it("limits the number of distinct entries, even after the pod is edited", () => {
    expect(parseWaitFor(names(256))).toHaveLength(256);
    expect(() => parseWaitFor(names(257))).toThrow("257 different entries, expected at most 256");
    expect(pendingWorkloadsOf(waitingPod("web", names(257)))).toHaveLength(256);
  });
});

describe("parseHealthCheck()", () => {
  it.each(["default", "interval=1500ms,timeout=3s,retries=5,start-period=60s,start-interval=1s"])(
    "reads %s",
    (text) => expect(healthCheckText(parseHealthCheck(text))).toBe(text),
  );

  it.each(["", "interval=0s", "retries=1s", "period=1s"])("refuses %j", (text) => {
    expect(() => parseHealthCheck(text)).toThrow(`"${text}" is invalid, expected default`);
  });
});
