import { describe, expect, it } from "vitest";
import type { ContainerState, Pod } from "../gen/core-v1.js";
import {
  type Health,
  HEALTH_CONDITION,
  healthCheckText,
  healthFinding,
  parseHealthCheck,
} from "./health-check-annotation.js";
import { RESTART_POLICY } from "./restart-policy-annotation.js";
import { serviceState, serviceStateText } from "./service-state.js";
import { awaitedBy, parseWaitFor, WAIT_FOR } from "./wait-for-annotation.js";

const containers = [{ name: "c" }];
const RUNNING = { running: {} };
const exited = (exitCode: number, reason = "Error") => ({ terminated: { exitCode, reason } });

function db(state: ContainerState, health?: Health["state"], phase = "Running"): Pod {
  const ready = state === RUNNING && health !== "starting" && health !== "unhealthy";
  const lastTransitionTime = "2026-01-01T00:01:00Z";
  const conditions = [
    { type: "Ready", status: ready ? "True" : "False" },
    ...(health
      ? [{ type: HEALTH_CONDITION, ...healthFinding({ state: health }), lastTransitionTime }]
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

function waiting(app: string, text: string, creationTimestamp = "2026-01-01T00:00:00Z"): Pod {
  return {
    metadata: { labels: { app }, annotations: { [WAIT_FOR]: text }, creationTimestamp },
    spec: { containers, schedulingGates: [{ name: WAIT_FOR }] },
  };
}

const textOf = (pod: Pod, ...others: Pod[]) =>
  serviceStateText(serviceState(pod, [pod, ...others]));

describe("serviceState()", () => {
  it.each([
    ["running", db(RUNNING)],
    ["starting", db(RUNNING, "starting")],
    ["healthy", db(RUNNING, "healthy")],
    ["unhealthy", db(RUNNING, "unhealthy")],
    ["exited with code 3", db(exited(3))],
    ["restarting after exit code 2", db({ waiting: { reason: "CrashLoopBackOff" } })],
  ])("recognizes the state %s", (text, pod) => {
    expect(textOf(pod)).toBe(text);
  });

  it.each([
    ["db=started", "starting", db(exited(1))],
    ["db=started", "not started: db could not be started", db(exited(128, "StartError"))],
    ["db=ready", "waiting for db", db(RUNNING, "starting")],
    ["db=ready", "starting", db(RUNNING, "healthy")],
    ["db=ready", "not started: db is unhealthy", db(RUNNING, "unhealthy")],
    ["db=ready", "not started: db was unhealthy at its start", db(RUNNING, "late")],
    ["db=ready", "not started: db exited with code 0", db(exited(0))],
    ["db=ready?", "waiting for db", db(RUNNING, "unhealthy")],
    ["db=complete", "starting", db(exited(0), undefined, "Succeeded")],
    ["db=complete", "not started: db exited with code 1", db(exited(1), undefined, "Failed")],
  ])("judges a pod with %s as %s", (awaited, text, dependency) => {
    expect(textOf(waiting("web", awaited), dependency)).toBe(text);
  });

  it("lets a pod start if it was created after its dependency recovered", () => {
    expect(textOf(waiting("web", "db", "2026-01-01T00:02:00Z"), db(RUNNING, "late"))).toBe(
      "starting",
    );
  });

  it("follows a chain of dependencies, and terminates if they form a cycle", () => {
    const web = waiting("web", "api=started");
    expect(textOf(web, waiting("api", "db"), db(exited(1)))).toBe(
      "not started: api cannot start, because db exited with code 1",
    );
    expect(textOf(web, waiting("api", "web"))).toBe("waiting for api");
  });

  it("reads each pod only a few times, however many pods wait for its service", () => {
    let reads = 0;
    const pods = Array.from({ length: 200 }, (): Pod => {
      const { metadata, spec } = waiting("a", "a,a,a=started");
      return {
        spec,
        get metadata() {
          reads++;
          return metadata;
        },
      };
    });
    expect(textOf(waiting("web", "a"), ...pods)).toBe("waiting for a");
    expect(reads).toBeLessThan(20 * pods.length);
  });

  it("follows a chain that is longer than the call stack", () => {
    const chain = Array.from({ length: 10_000 }, (_, at) => waiting(`s${at}`, `s${at + 1}`));
    expect(serviceState(waiting("web", "s0"), chain).kind).toBe("waiting");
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
    expect(awaitedBy(waiting("web", names(257)))).toHaveLength(256);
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
