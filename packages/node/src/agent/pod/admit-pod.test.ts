import type { Container, Node, Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { admitPod } from "./admit-pod.ts";

const NODE: Node = {
  metadata: { name: "n", labels: { "kubernetes.io/os": "linux", disk: "ssd" } },
  spec: {
    taints: [
      { key: "gone", effect: "NoExecute" },
      { key: "full", effect: "NoSchedule" },
    ],
  },
  status: { allocatable: { cpu: "2", memory: "1Gi", "ephemeral-storage": "1Gi", pods: "2" } },
};

const pod = (name: string, container: Partial<Container> = {}, spec: object = {}): Pod => ({
  metadata: { name, namespace: "ns", uid: name },
  spec: {
    containers: [{ name: "c", ...container }],
    tolerations: [{ key: "gone", operator: "Exists" }],
    ...spec,
  },
});
const withRequests = (requests: Record<string, string>): Partial<Container> => ({
  resources: { requests },
});

describe("admitPod()", () => {
  it("admits a pod that fits, and ignores NoSchedule taints", () => {
    const all = withRequests({ cpu: "1", memory: "1Gi", "ephemeral-storage": "1Gi" });
    expect(
      admitPod(pod("a", all), { node: NODE, pods: [pod("b", withRequests({ cpu: "1" }))] }),
    ).toBe(undefined);
  });

  it("ignores extended resources that the node does not advertise", () => {
    const asked = pod("a", withRequests({ "example.com/gpu": "1" }));
    expect(admitPod(asked, { node: NODE, pods: [] })).toBeUndefined();
  });

  it.each<[string, Pod, string, string]>([
    [
      "cpu",
      pod("a", withRequests({ cpu: "1500m" })),
      "OutOfcpu",
      "Node didn't have enough resource: cpu, requested: 1500, used: 1000, capacity: 2000",
    ],
    [
      "memory",
      pod("a", withRequests({ memory: "2Gi" })),
      "OutOfmemory",
      "Node didn't have enough resource: memory, requested: 2147483648, used: 0, capacity: 1073741824",
    ],
    [
      "a missing label",
      pod("a", {}, { nodeSelector: { disk: "hdd" } }),
      "NodeAffinity",
      "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector",
    ],
    [
      "a port conflict",
      pod("a", { ports: [{ containerPort: 1, hostPort: 80 }] }),
      "NodePorts",
      "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports",
    ],
    [
      "a forbidden sysctl",
      pod("a", {}, { securityContext: { sysctls: [{ name: "fs.mount-max", value: "9" }] } }),
      "SysctlForbidden",
      'forbidden sysctl: "fs.mount-max" not allowlisted',
    ],
    [
      "a missing toleration",
      pod("a", {}, { tolerations: [] }),
      "TaintToleration",
      "Predicate TaintToleration failed: node(s) had taints that the pod didn't tolerate",
    ],
  ])("rejects a pod because of %s", (_what, asked, reason, message) => {
    const ports = [{ containerPort: 1, hostPort: 80 }];
    const other = pod("b", { ...withRequests({ cpu: "1" }), ports });
    expect(admitPod(asked, { node: NODE, pods: [other], appliesSysctls: true })).toEqual({
      reason,
      message,
    });
  });

  it("rejects a pod above the node's pod limit", () => {
    const pods = [pod("b"), pod("c")];
    expect(admitPod(pod("a"), { node: NODE, pods })?.reason).toBe("OutOfpods");
  });
});
