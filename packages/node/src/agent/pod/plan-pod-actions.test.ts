import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import type { ContainerState } from "../runtime/model/container-state.ts";
import { type PodAction, planPod } from "./plan-pod-actions.ts";
import type { PodObservation } from "./pod-observation.ts";
import { podStatus } from "./pod-status.ts";
import { BACKOFF_ANNOTATION } from "./restart-backoff.ts";
import { observePod } from "./testing/observe-pod.ts";

const NOW = 1_000_000;
const NAMES = ["a", "b"];

interface PodOptions {
  readonly restartPolicy?: string;
  readonly inits?: readonly Container[];
  readonly going?: boolean;
  readonly grace?: number;
}

function pod({
  restartPolicy = "Always",
  inits = [],
  going = false,
  grace = 30,
}: PodOptions = {}): Pod {
  return {
    metadata: {
      name: "p",
      namespace: "ns",
      uid: "u",
      ...(going ? { deletionTimestamp: "now", deletionGracePeriodSeconds: grace } : {}),
    },
    spec: {
      restartPolicy,
      initContainers: [...inits],
      containers: NAMES.map((name) => ({ name })),
    },
  };
}

function state(name: string, more: Partial<ContainerState> = {}): ContainerState {
  const { attempt = 0 } = more;
  return {
    id: `${name}-${attempt}`,
    sandboxId: "s",
    name,
    attempt,
    image: "",
    phase: "running",
    createdAtMs: NOW - 5_000,
    startedAtMs: NOW - 5_000,
    finishedAtMs: undefined,
    exitCode: undefined,
    reason: undefined,
    message: undefined,
    logPath: "",
    annotations: { [BACKOFF_ANNOTATION]: "0" },
    ...more,
  };
}

const exitedState = (name: string, exitCode: number, more: Partial<ContainerState> = {}) =>
  state(name, { phase: "exited", exitCode, finishedAtMs: NOW - 1_000, ...more });

const observe = (
  of: Pod,
  containers: readonly ContainerState[],
  more: Partial<PodObservation> = {},
): PodObservation => observePod(of, { nowMs: NOW, containers, ...more });

function textOf(action: PodAction): string {
  switch (action.kind) {
    case "start-container":
      return `start ${action.container.name} ${action.attempt}`;
    case "stop-container":
      return [
        `stop ${action.containerId} in ${action.graceMs / 1000}s`,
        ...(action.after ?? []),
      ].join(" after ");
    default:
      return action.kind;
  }
}

const plan = (...input: Parameters<typeof observe>): string[] =>
  planPod(observe(...input)).actions.map(textOf);
const phaseOf = (...input: Parameters<typeof observe>): string | undefined =>
  podStatus(observe(...input), { hostIp: "127.0.0.1", scheme: "process" }).phase;

describe("planPod()", () => {
  it("prepares the sandbox, then volumes, then containers", () => {
    expect(plan(pod(), [], { sandbox: undefined })).toEqual(["run-sandbox"]);
    expect(plan(pod(), [], { volumes: "pending" })).toEqual(["prepare-volumes"]);
    expect(plan(pod(), [])).toEqual(["start a 0", "start b 0"]);
    expect(plan(pod(), [state("a")], { busy: new Set(["b"]) })).toEqual([]);
    expect(plan(pod(), [state("a"), state("b")])).toEqual([]);
  });

  it.each<[string, number, string[]]>([
    ["Always", 0, ["start a 1"]],
    ["Always", 1, ["start a 1"]],
    ["OnFailure", 0, []],
    ["OnFailure", 1, ["start a 1"]],
    ["Never", 1, []],
  ])("with the policy %s and exit code %i, plans %j", (restartPolicy, code, wanted) => {
    expect(plan(pod({ restartPolicy }), [exitedState("a", code), state("b")])).toEqual(wanted);
  });

  it("counts the backoff from the container's exit, and plans again when the backoff expires", () => {
    const crashed = exitedState("a", 1, { annotations: { [BACKOFF_ANNOTATION]: "10000" } });
    const waiting = planPod(observe(pod(), [crashed, state("b")]));
    expect(waiting).toEqual({ actions: [], wakeAtMs: NOW + 9_000 });
    expect(plan(pod(), [crashed, state("b")], { nowMs: NOW + 9_000 })).toEqual(["start a 1"]);
  });

  it("does not count a container as started if its process never ran", () => {
    const left = { phase: "created", startedAtMs: undefined } as const;
    const lost = { startedAtMs: undefined, exitCode: 137, reason: "ContainerStatusUnknown" };
    const never = pod({ restartPolicy: "Never" });
    expect(plan(never, [state("a", left), exitedState("b", 0, lost)])).toEqual([
      "start a 0",
      "start b 0",
    ]);
    const failed = exitedState("a", 1);
    expect(plan(pod(), [failed, state("a", { ...left, attempt: 1 }), state("b")])).toEqual([
      "start a 1",
    ]);
  });

  it("applies restart policy and backoff to a program that failed to start", () => {
    const refused = exitedState("a", 128, { reason: "StartError", startedAtMs: undefined });
    expect(plan(pod(), [refused, state("b")])).toEqual(["start a 1"]);
    const never = pod({ restartPolicy: "Never" });
    expect(plan(never, [refused, state("b")])).toEqual([]);
    expect(phaseOf(never, [refused, exitedState("b", 0)])).toBe("Failed");
    const again = { ...refused, annotations: { [BACKOFF_ANNOTATION]: "10000" } };
    const message = 'exec: "no": executable file not found in $PATH';
    const failure = { reason: "RunContainerError", message, atMs: NOW, count: 9 };
    const startFailures = new Map([["a", { ...failure, containerId: "a-0" }]]);
    const waitingAt = (nowMs: number) =>
      podStatus(observe(pod(), [again, state("b")], { startFailures, nowMs }), {
        hostIp: "127.0.0.1",
        scheme: "process",
      }).containerStatuses?.[0];
    expect(planPod(observe(pod(), [again, state("b")], { startFailures }))).toEqual({
      actions: [],
      wakeAtMs: NOW + 1_000,
    });
    expect(waitingAt(NOW)).toMatchObject({
      state: { waiting: { reason: "RunContainerError", message } },
      lastState: { terminated: { exitCode: 128, reason: "StartError" } },
    });
    expect(waitingAt(NOW + 1_000)?.state?.waiting?.reason).toBe("CrashLoopBackOff");
    expect(plan(pod(), [again, state("b")], { startFailures, nowMs: NOW + 9_000 })).toEqual([
      "start a 1",
    ]);
  });

  it("delays the retry of a start that failed before the container was created", () => {
    const failure = { reason: "RunContainerError", message: "no", atMs: NOW - 1_000, count: 2 };
    const startFailures = new Map([["a", failure]]);
    const waiting = planPod(observe(pod(), [state("b")], { startFailures }));
    expect(waiting).toEqual({ actions: [], wakeAtMs: NOW + 19_000 });
    expect(plan(pod(), [state("b")], { startFailures, nowMs: NOW + 19_000 })).toEqual([
      "start a 0",
    ]);
  });

  it("restarts containers that fail their probes", () => {
    const unhealthy = { started: true, ready: false, unhealthy: "failed liveness probe" };
    const probes = new Map([["a-0", unhealthy]]);
    expect(plan(pod(), [state("a"), state("b")], { probes })).toEqual(["stop a-0 in 30s"]);
  });

  const side: Container = { name: "side", restartPolicy: "Always" };
  const inits: Container[] = [{ name: "i1" }, side, { name: "i2" }];
  const up = new Map([["side-0", { started: true, ready: true, unhealthy: undefined }]]);

  it("runs init containers in order, and continues once a sidecar has started", () => {
    const of = pod({ inits });
    expect(plan(of, [])).toEqual(["start i1 0"]);
    expect(plan(of, [exitedState("i1", 1)])).toEqual(["start i1 1"]);
    expect(plan(of, [exitedState("i1", 0)])).toEqual(["start side 0"]);
    expect(plan(of, [exitedState("i1", 0), state("side")])).toEqual([]);
    expect(plan(of, [exitedState("i1", 0), state("side")], { probes: up })).toEqual(["start i2 0"]);
    const done = [exitedState("i1", 0), state("side"), exitedState("i2", 0)];
    expect(plan(of, done, { probes: up })).toEqual(["start a 0", "start b 0"]);
  });

  it("does not rerun init containers after the main containers have run", () => {
    const of = pod({ inits: [{ name: "i1" }] });
    expect(plan(of, [exitedState("i1", 1), state("a"), state("b")])).toEqual([]);
  });

  it("stops all containers and reruns the init containers if a restart rule says so", () => {
    const restartPolicyRules = [
      { action: "RestartAllContainers", exitCodes: { operator: "In", values: [88] } },
    ];
    const all = pod({ restartPolicy: "Never", inits: [{ name: "init" }] });
    const a = { name: "a", restartPolicy: "Never", restartPolicyRules };
    const ruled = { ...all, spec: { ...all.spec, containers: [a, { name: "b" }] } };
    const init = exitedState("init", 0);
    const cause = exitedState("a", 88, { annotations: { [BACKOFF_ANNOTATION]: "10000" } });
    expect(plan(ruled, [init, exitedState("a", 1), state("b")])).toEqual([]);
    expect(plan(ruled, [init, cause, state("b")])).toEqual(["stop b-0 in 0s"]);
    expect(plan(ruled, [init, cause, state("b")], { busy: new Set(["b"]) })).toEqual([]);
    const ended = [init, cause, exitedState("b", 137)];
    expect(plan(ruled, ended)).toEqual(["reset-containers"]);
    const side = { ...a, name: "side", restartPolicy: "Always" };
    const ofSidecar = pod({ restartPolicy: "Never", inits: [side] });
    const allEnded = [exitedState("side", 88), exitedState("a", 137), exitedState("b", 137)];
    expect(plan(ofSidecar, allEnded)).toEqual(["reset-containers"]);
    expect(phaseOf(ofSidecar, allEnded)).toBe("Running");
    const reset = new Set(ended.map(({ id }) => id));
    expect(phaseOf(ruled, ended, { reset })).toBe("Running");
    expect(plan(ruled, ended, { reset })).toEqual(["start init 1"]);
    const again = [...ended, exitedState("init", 0, { attempt: 1 })];
    expect(plan(ruled, again, { reset })).toEqual(["start b 1"]);
    const { actions } = planPod(observe(ruled, again, { reset, nowMs: NOW + 9_000 }));
    expect(actions).toMatchObject([
      { kind: "start-container", attempt: 1, previous: cause },
      { kind: "start-container", attempt: 1, previous: undefined },
    ]);
  });

  it("stops main containers together, then sidecars, then the sandbox", () => {
    const of = pod({ inits, going: true, grace: 7 });
    const all = [exitedState("i1", 0), state("side"), state("a"), state("b")];
    expect(plan(of, all)).toEqual([
      "stop a-0 in 7s",
      "stop b-0 in 7s",
      "stop side-0 in 7s after a-0 after b-0",
    ]);
    const half = [state("side"), exitedState("a", 0), state("b")];
    expect(plan(of, half, { busy: new Set(["b"]) })).toEqual(["stop side-0 in 7s after b-0"]);
    expect(plan(of, half, { busy: new Set(["b", "side"]) })).toEqual([]);
    expect(plan(of, [state("side")], { busy: new Set(["b"]) })).toEqual([]);
    expect(plan(of, [state("side"), exitedState("a", 0), exitedState("b", 0)])).toEqual([
      "stop side-0 in 7s",
    ]);
    expect(plan(of, [exitedState("side", 0), exitedState("a", 0), exitedState("b", 0)])).toEqual([
      "teardown",
    ]);
  });

  it("stops sidecars in the reverse order of their start", () => {
    const of = pod({ inits: [side, { ...side, name: "late" }], going: true });
    expect(plan(of, [state("side"), state("late")])).toEqual([
      "stop late-0 in 30s",
      "stop side-0 in 30s after late-0",
    ]);
  });

  it.each(["sandbox", "volumes", "devices"])(
    "delays a pod's cleanup while an operation on its %s is in progress",
    (name) => {
      const busy = new Set([name]);
      expect(plan(pod({ going: true }), [], { busy })).toEqual([]);
      expect(plan(pod({ going: true }), [state("a")], { busy })).toEqual(["stop a-0 in 30s"]);
      const ended = pod({ restartPolicy: "Never" });
      expect(plan(ended, [exitedState("a", 0), exitedState("b", 0)], { busy })).toEqual([]);
    },
  );

  it("stops the sidecars of a finished pod, and keeps the pod until it is deleted", () => {
    const of = pod({ inits: [side], restartPolicy: "Never" });
    const done = [exitedState("a", 0), exitedState("b", 0)];
    expect(plan(of, [state("side"), ...done])).toEqual(["stop side-0 in 30s"]);
    expect(plan(of, [exitedState("side", 0), ...done])).toEqual([]);
  });

  it("stops an evicted pod, and keeps it until it is deleted", () => {
    const eviction = { reason: "DeadlineExceeded", message: "too long" };
    expect(plan(pod(), [state("a"), state("b")], { eviction })).toEqual([
      "stop a-0 in 30s",
      "stop b-0 in 30s",
    ]);
    expect(plan(pod(), [exitedState("a", 143), exitedState("b", 143)], { eviction })).toEqual([]);
    expect(phaseOf(pod(), [exitedState("a", 143), exitedState("b", 143)], { eviction })).toBe(
      "Failed",
    );
  });
});

describe("podStatus() phase", () => {
  const never = pod({ restartPolicy: "Never" });
  const escorted = pod({
    restartPolicy: "Never",
    inits: [{ name: "side", restartPolicy: "Always" }],
  });
  const done = [exitedState("a", 0), exitedState("b", 0)];
  it.each<[string, Pod, readonly ContainerState[]]>([
    ["Pending", pod(), []],
    ["Pending", pod(), [state("a")]],
    ["Running", pod(), [state("a"), state("b")]],
    ["Running", pod(), [exitedState("a", 1), exitedState("b", 1)]], // Both will be restarted.
    ["Succeeded", never, [exitedState("a", 0), exitedState("b", 0)]],
    ["Failed", never, [exitedState("a", 0), exitedState("b", 2)]],
    ["Running", never, [exitedState("a", 0), state("b")]],
    ["Failed", pod({ going: true }), [exitedState("a", 0), exitedState("b", 137)]],
    ["Failed", pod({ going: true }), []],
    ["Failed", pod({ going: true }), [exitedState("a", 0)]],
    ["Pending", pod({ going: true }), [state("a")]],
    ["Running", escorted, [state("side"), ...done]],
    ["Succeeded", escorted, [exitedState("side", 143), ...done]],
    ["Failed", { ...pod(), status: { phase: "Failed" } }, [state("a"), state("b")]],
  ])("is %s", (phase, of, containers) => {
    expect(phaseOf(of, containers)).toBe(phase);
  });

  it("is not final while a container of a deleted pod is starting", () => {
    expect(phaseOf(pod({ going: true }), [], { busy: new Set(["a"]) })).toBe("Pending");
  });

  it("comes with no announced restart of a sidecar when it is final", () => {
    const side = exitedState("side", 143, { annotations: { [BACKOFF_ANNOTATION]: "10000" } });
    const status = podStatus(observe(escorted, [side, ...done]), { hostIp: "", scheme: "process" });
    expect(status.initContainerStatuses?.[0]?.state).toHaveProperty("terminated.exitCode", 143);
  });
});
