import { describe, expect, it } from "vitest";
import { nodeInfoOf, nodeOf, podOf, refusalBy } from "../testing/cluster-objects.ts";
import { nodeDeclaredFeatures } from "./node-declared-features.ts";

const exitCodes = { operator: "In", values: [88] };
const containerWith = (action: string) => ({
  name: "main",
  restartPolicy: "Never",
  restartPolicyRules: [{ action, exitCodes }],
});
const podWith = (action: string) => podOf("p", { spec: { containers: [containerWith(action)] } });

describe("NodeDeclaredFeatures", () => {
  it("filter() refuses a node whose agent cannot restart all containers of the pod", () => {
    const old = nodeInfoOf(nodeOf("a"));
    expect(refusalBy(nodeDeclaredFeatures, podWith("RestartAllContainers"), old)).toEqual({
      reasons: ["node(s) didn't match Pod's required features"],
      resolvable: false,
    });
    expect(refusalBy(nodeDeclaredFeatures, podWith("Restart"), old)).toBeUndefined();
    const node = nodeOf("b");
    const declaredFeatures = ["RestartAllContainersOnContainerExits"];
    const recent = nodeInfoOf({ ...node, status: { ...node.status, declaredFeatures } });
    const pod = podWith("RestartAllContainers");
    expect(refusalBy(nodeDeclaredFeatures, pod, recent)).toBeUndefined();
  });
});
