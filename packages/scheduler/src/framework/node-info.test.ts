import { describe, expect, it } from "vitest";
import { containerOf, nodeInfoOf, nodeOf, podInfo, podOf } from "../testing/cluster-objects.ts";

describe("NodeInfo", () => {
  it("add() replaces an existing pod", () => {
    const info = nodeInfoOf(nodeOf("a"), [podOf("p", { requests: { cpu: "1" } })]);
    info.add(podInfo(podOf("p", { requests: { cpu: "500m", "example.com/gpu": "1" } })));
    expect(info.podCount).toBe(1);
    expect(info.requested).toEqual({ cpu: 500, "example.com/gpu": 1 });
  });

  it("remove() releases all of a pod's resources, including ports", () => {
    const ports = [{ containerPort: 80, hostPort: 80 }];
    const spec = { containers: [containerOf({ cpu: "1" }, { ports })] };
    const info = nodeInfoOf(nodeOf("a"), [podOf("p", { spec })]);
    expect([...info.hostPorts()]).toHaveLength(1);
    info.remove("uid-of-p");
    info.remove("uid-of-p");
    expect(info.requested).toEqual({});
    expect(info.nonZeroRequested).toEqual({});
    expect([...info.hostPorts()]).toEqual([]);
    expect(info.podCount).toBe(0);
  });

  it("withoutPods() and with() return copies and leave the original unchanged", () => {
    const pods = [podOf("p", { requests: { cpu: "1" } }), podOf("q", { requests: { cpu: "2" } })];
    const info = nodeInfoOf(nodeOf("a"), pods);
    const less = info.withoutPods([podInfo(podOf("q"))]);
    expect(less.requested).toEqual({ cpu: 1000 });
    expect(less.allocatable).toEqual(info.allocatable);
    const more = less.withPods([podInfo(podOf("r", { requests: { cpu: "5" } }))]);
    expect(more.requested).toEqual({ cpu: 6000 });
    expect([less.podCount, more.podCount, info.podCount]).toEqual([1, 2, 2]);
    expect(info.requested).toEqual({ cpu: 3000 });
  });
});
