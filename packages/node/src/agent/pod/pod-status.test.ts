import type { Pod, PodStatus } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import type { ContainerState } from "../runtime/model/container-state.ts";
import { findInterruptedContainers } from "./interrupted-containers.ts";
import type { NodeContext } from "./node-context.ts";
import { planPod } from "./plan-pod-actions.ts";
import type { PodObservation } from "./pod-observation.ts";
import { podStatus } from "./pod-status.ts";
import { observePod } from "./testing/observe-pod.ts";

const CONTEXT = { hostIp: "127.0.0.1", scheme: "process" };
const SECOND_MS = 1_000;

const observe = (pod: Pod, nowMs: number, reported: PodStatus | undefined): PodObservation =>
  observePod(pod, { nowMs, reported });

describe("podStatus()", () => {
  const pod: Pod = {
    metadata: { name: "a", namespace: "default", uid: "1" },
    spec: { containers: [{ name: "main", image: "none" }] },
  };

  it("keeps unchanged timestamps even if the pod's stored status lags", () => {
    const first = podStatus(observe(pod, 10 * SECOND_MS, undefined), CONTEXT);
    // The pod's status does not contain the first report yet, and the clock has advanced by one
    // second.
    const second = podStatus(observe(pod, 11 * SECOND_MS, first), CONTEXT);
    expect(second).toEqual(first);
    // Now the status contains the first report, while a later one is being written.
    const lagging = { ...pod, status: { ...first, startTime: "1970-01-01T00:00:09Z" } };
    expect(podStatus(observe(lagging, 12 * SECOND_MS, second), CONTEXT)).toEqual(first);
  });

  it("uses the pod's stored status until this agent has reported one", () => {
    const former = podStatus(observe(pod, 10 * SECOND_MS, undefined), CONTEXT);
    const after = podStatus(
      observe({ ...pod, status: former }, 60 * SECOND_MS, undefined),
      CONTEXT,
    );
    expect(after).toEqual(former);
  });

  it("reports no error for a container that was stopped with its node", () => {
    const ended = {
      id: "id",
      name: "main",
      attempt: 0,
      phase: "exited",
      startedAtMs: 1,
      exitCode: 137,
      annotations: {},
    };
    const containers = [ended as ContainerState];
    const node = { stoppedContainers: new Set(["id"]) } as unknown as NodeContext;
    const interrupted = findInterruptedContainers(containers, { pod, node, watchedSinceMs: 5 });
    const observation = observePod(pod, { containers, interrupted });
    expect(podStatus(observation, CONTEXT)).toMatchObject({
      phase: "Running",
      containerStatuses: [
        {
          state: { waiting: { reason: "ContainerCreating" } },
          lastState: { terminated: { exitCode: 137 } },
        },
      ],
    });
  });

  it("reports why the node rejected a pod, instead of reporting its containers as waiting", () => {
    const eviction = { reason: "OutOfcpu", message: "too large" };
    const observation = { ...observe(pod, 10 * SECOND_MS, undefined), sandbox: undefined };
    const refused = podStatus({ ...observation, eviction }, CONTEXT);
    expect(refused).toMatchObject({ phase: "Failed", reason: "OutOfcpu" });
    expect(refused.containerStatuses).toBeUndefined();
    const after = podStatus({ ...observation, pod: { ...pod, status: refused } }, CONTEXT);
    expect(after.containerStatuses).toBeUndefined(); // The next agent reports the same.
  });

  it("keeps the status of an ended pod whose containers no longer exist on the node", () => {
    const terminatedStatus = (name: string) => ({ name, state: { terminated: { exitCode: 0 } } });
    const status = {
      phase: "Succeeded",
      podIP: "127.64.0.9",
      conditions: [{ type: "Initialized", status: "True", reason: "PodCompleted" }],
      initContainerStatuses: [terminatedStatus("init")],
      containerStatuses: [terminatedStatus("main")],
    } as unknown as PodStatus;
    const initContainers = [{ name: "init", image: "none" }];
    const spec = { containers: [{ name: "main", image: "none" }], initContainers };
    const observation = observePod({ ...pod, spec, status }, { sandbox: undefined });
    expect(podStatus(observation, CONTEXT)).toEqual(status);
    expect(planPod(observation).actions).toEqual([]);
  });

  it("keeps the exit code of a failed init container while a finalizer keeps the deleted pod", () => {
    const status = {
      phase: "Failed",
      initContainerStatuses: [{ name: "init", state: { terminated: { exitCode: 3 } } }],
      containerStatuses: [{ name: "main", state: { waiting: { reason: "PodInitializing" } } }],
    } as unknown as PodStatus;
    const metadata = { ...pod.metadata, deletionTimestamp: "now" };
    const spec = { containers: [{ name: "main" }], initContainers: [{ name: "init" }] };
    const observation = observePod({ metadata, spec, status }, { sandbox: undefined });
    expect(podStatus(observation, CONTEXT)).toEqual(status);
  });

  it("lists every incomplete init container, including a running one", () => {
    const containers = [{ name: "main", image: "none" }];
    const initContainers = ["init1", "init2"].map((name) => ({ name, image: "none" }));
    const initialized = { ...pod, spec: { containers, initContainers } };
    const conditionWith = (phase: "running" | "exited", exitCode?: number): unknown => {
      const init1 = { id: "1", name: "init1", attempt: 0, phase, exitCode, startedAtMs: 0 };
      const probes = new Map([["1", { started: true, ready: true, unhealthy: undefined }]]);
      const states = [{ ...init1, annotations: {} }] as unknown as readonly ContainerState[];
      const seen = observePod(initialized, { containers: states, probes });
      const { conditions = [] } = podStatus(seen, CONTEXT);
      return conditions.find(({ type }) => type === "Initialized")?.message;
    };
    const both = "containers with incomplete status: [init1 init2]";
    expect(conditionWith("running")).toBe(both);
    expect(conditionWith("exited", 1)).toBe(both);
    expect(conditionWith("exited", 0)).toBe("containers with incomplete status: [init2]");
  });

  it("announces no restart in a pod that an earlier agent has evicted", () => {
    const ended = { id: "1", name: "main", phase: "exited", exitCode: 137, attempt: 0 };
    const states = [{ ...ended, finishedAtMs: 0, annotations: {} }];
    const containers = states as unknown as readonly ContainerState[];
    const stateIn = (phase: "Failed" | "Running"): unknown =>
      podStatus(observePod({ ...pod, status: { phase } }, { containers }), CONTEXT)
        .containerStatuses?.[0]?.state;
    expect(stateIn("Running")).toHaveProperty("waiting");
    expect(stateIn("Failed")).toMatchObject({ terminated: { exitCode: 137 } });
  });

  it("marks a finished pod's unstarted containers as terminated, unless they are starting", () => {
    const eviction = { reason: "DeadlineExceeded", message: "too long" };
    const observation = { ...observe(pod, 10 * SECOND_MS, undefined), eviction };
    const stateOf = (busy: readonly string[]): unknown =>
      podStatus({ ...observation, busy: new Set(busy) }, CONTEXT).containerStatuses?.[0]?.state;
    expect(stateOf([])).toMatchObject({ terminated: { reason: "ContainerStatusUnknown" } });
    expect(stateOf(["main"])).toEqual({ waiting: { reason: "ContainerCreating" } });
  });

  it("reports which mounts are recursively read-only", () => {
    const mount = { name: "v", readOnly: true };
    const volumeMounts = [
      { name: "v", mountPath: "/rw" },
      { ...mount, mountPath: "/ro" },
      { ...mount, mountPath: "/all", recursiveReadOnly: "IfPossible" },
    ];
    const mounted = {
      ...pod,
      spec: { containers: [{ name: "main", image: "none", volumeMounts }] },
    };
    const statusWithSupport = (supportsRecursiveReadOnly: boolean): unknown =>
      podStatus(observe(mounted, 10 * SECOND_MS, undefined), {
        ...CONTEXT,
        supportsRecursiveReadOnly,
      }).containerStatuses?.[0]?.volumeMounts?.map((one) => one.recursiveReadOnly);
    expect(statusWithSupport(true)).toEqual([undefined, "Disabled", "Enabled"]);
    expect(statusWithSupport(false)).toEqual([undefined, "Disabled", "Disabled"]);
  });

  it("reports the pod as scheduled, with the generation that the node has seen", () => {
    const changed = { ...pod, metadata: { ...pod.metadata, generation: 2 } };
    expect(podStatus(observe(changed, 0, undefined), CONTEXT).conditions).toContainEqual(
      expect.objectContaining({ type: "PodScheduled", status: "True", observedGeneration: 2 }),
    );
  });

  it("updates a condition's transition time when its status changes", () => {
    const before = podStatus(
      { ...observe(pod, 10 * SECOND_MS, undefined), sandbox: undefined },
      CONTEXT,
    );
    expect(before.conditions?.[0]).toMatchObject({
      reason: "PodSandboxNotReady",
      message: "no pod sandbox exists",
    });
    const after = podStatus(observe(pod, 20 * SECOND_MS, before), CONTEXT);
    const timeOf = (status: PodStatus, wanted: string): string | undefined =>
      status.conditions?.find(({ type }) => type === wanted)?.lastTransitionTime;
    expect(timeOf(after, "PodReadyToStartContainers")).toBe("1970-01-01T00:00:20Z");
    expect(timeOf(after, "Initialized")).toBe("1970-01-01T00:00:10Z");
  });
});
