import type { Container, PodSpec } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { containerOf, podOf } from "../testing/cluster-objects.ts";
import { podNonZeroRequests, podRequests } from "./pod-requests.ts";

const MI = 1024 * 1024;

const init = (requests: Readonly<Record<string, string>>): Container =>
  containerOf(requests, { name: "init" });
const sidecar = (requests: Readonly<Record<string, string>>): Container =>
  containerOf(requests, { name: "sidecar", restartPolicy: "Always" });
const requestsOf = (spec: PodSpec): ReturnType<typeof podRequests> =>
  podRequests(podOf("pod", { spec }));

describe("podRequests()", () => {
  it("counts the larger of the desired and allocated amounts, unless the resize is infeasible", () => {
    const cpu = (amount: string) => ({ requests: { cpu: amount } });
    const requests = (wished: string, given: string, reason?: string) => {
      const pod = podOf("pod", { spec: { containers: [{ name: "a", resources: cpu(wished) }] } });
      const status = { name: "a", allocatedResources: { cpu: given }, resources: cpu(given) };
      const containerStatuses = [
        { ready: true, restartCount: 0, image: "", imageID: "", ...status },
      ];
      const conditions = reason ? [{ type: "PodResizePending", status: "True", reason }] : [];
      return podRequests({ ...pod, status: { containerStatuses, conditions } })["cpu"];
    };
    expect([requests("1", "2"), requests("2", "1")]).toEqual([2_000, 2_000]);
    expect(requests("9", "1", "Deferred")).toBe(9_000);
    expect(requests("9", "1", "Infeasible")).toBe(1_000);
  });

  it("counts no more for a resize that moves resources between containers", () => {
    const containers = ["1", "3"].map((cpu, i) => containerOf({ cpu }, { name: `c${i}` }));
    const containerStatuses = ["3", "1"].map((cpu, i) => ({
      name: `c${i}`,
      ready: true,
      restartCount: 0,
      image: "",
      imageID: "",
      allocatedResources: { cpu },
    }));
    const pod = { ...podOf("pod", { spec: { containers } }), status: { containerStatuses } };
    expect(podRequests(pod)["cpu"]).toBe(4_000);
  });

  it("counts the larger of desired and allocated pod-level resources", () => {
    const requests = (wished: string, given: string, reason?: string) => {
      const resources = { requests: { cpu: wished } };
      const pod = podOf("pod", { spec: { containers: [{ name: "a" }], resources } });
      const conditions = reason ? [{ type: "PodResizePending", status: "True", reason }] : [];
      const allocatedResources = { cpu: given, memory: "1Gi" };
      const status = { conditions, allocatedResources, resources: { requests: { cpu: given } } };
      return podRequests({ ...pod, status });
    };
    expect(requests("1", "2")).toEqual({ cpu: 2_000 });
    expect(requests("2", "1")).toEqual({ cpu: 2_000 });
    expect(requests("9", "1", "Infeasible")).toEqual({ cpu: 1_000 });
  });

  it("adds up containers", () => {
    const containers = [
      containerOf({ cpu: "1", memory: "1Mi" }),
      containerOf({ cpu: "500m", "example.com/gpu": "2" }),
    ];
    expect(requestsOf({ containers })).toEqual({
      cpu: 1500,
      memory: MI,
      "example.com/gpu": 2,
    });
  });

  // The example in the comment of computePodResourceRequest in kube-scheduler's fit.go.
  it("uses the largest init container's request for a resource if it exceeds the containers' total", () => {
    const initContainers = [init({ cpu: "2", memory: "1Mi" }), init({ cpu: "2", memory: "3Mi" })];
    const containers = [
      containerOf({ cpu: "2", memory: "1Mi" }),
      containerOf({ cpu: "1", memory: "1Mi" }),
    ];
    expect(requestsOf({ initContainers, containers })).toEqual({ cpu: 3000, memory: 3 * MI });
  });

  it("adds a sidecar's requests to the main containers and to later init containers", () => {
    const initContainers = [
      init({ cpu: "1" }),
      sidecar({ cpu: "300m" }),
      init({ cpu: "2" }),
      sidecar({ cpu: "200m" }),
    ];
    // Init containers: max(1000, 300, 300 + 2000, 500). Running containers: 1000 + 500.
    expect(requestsOf({ initContainers, containers: [containerOf({ cpu: "1" })] })).toEqual({
      cpu: 2300,
    });
    // Running containers: 3000 + 500.
    expect(requestsOf({ initContainers, containers: [containerOf({ cpu: "3" })] })).toEqual({
      cpu: 3500,
    });
  });

  it("adds the overhead", () => {
    const spec = { containers: [containerOf({ cpu: "1" })], overhead: { cpu: "250m" } };
    expect(requestsOf(spec)).toEqual({ cpu: 1250 });
  });

  it("uses the limit if there is no request", () => {
    const resources = { limits: { cpu: "2", memory: "4Mi" }, requests: { cpu: "1" } };
    expect(requestsOf({ containers: [{ name: "main", image: "a", resources }] })).toEqual({
      cpu: 1000,
      memory: 4 * MI,
    });
  });

  it("uses pod-level requests instead of the containers' requests", () => {
    const containers = [containerOf({ cpu: "1", "example.com/gpu": "1" })];
    const resources = { requests: { cpu: "3", memory: "8Mi", "example.com/gpu": "5" } };
    expect(requestsOf({ containers, resources })).toEqual({
      cpu: 3000,
      memory: 8 * MI,
      "example.com/gpu": 1,
    });
  });

  it("uses a pod-level limit only for resources that no container requests", () => {
    const containers = [containerOf({ cpu: "1" })];
    const resources = { limits: { cpu: "4", memory: "8Mi" } };
    expect(requestsOf({ containers, resources })).toEqual({ cpu: 1000, memory: 8 * MI });
  });
});

describe("podNonZeroRequests()", () => {
  it("counts a small default for each container without requests", () => {
    const containers = [containerOf(), containerOf({ cpu: "1" }), containerOf({ memory: "1Mi" })];
    expect(podNonZeroRequests(podOf("pod", { spec: { containers } }))).toEqual({
      cpu: 100 + 1000 + 100,
      memory: 200 * MI + 200 * MI + MI,
    });
  });

  it("counts zero for a container that explicitly requests zero", () => {
    const pod = podOf("pod", { requests: { cpu: "0", memory: "0" } });
    expect(podNonZeroRequests(pod)).toEqual({ cpu: 0, memory: 0 });
  });
});
