import type { Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { containerOf, nodeInfoOf, nodeOf, podOf, refusalBy } from "../testing/cluster-objects.ts";
import { nodePorts } from "./node-ports.ts";

/** Creates a pod from ports like `TCP/127.0.0.1/8080`, as in kube-scheduler's tests. */
function pod(name: string, ...ports: string[]): Pod {
  const parsed = ports.map((text) => {
    const [protocol = "", hostIP = "", port = ""] = text.split("/");
    return { protocol, hostIP, hostPort: Number(port), containerPort: 1 };
  });
  return podOf(name, { spec: { containers: [containerOf(undefined, { ports: parsed })] } });
}

// Cases of kube-scheduler's TestNodePorts.
describe("NodePorts", () => {
  it.each([
    ["nothing", [], ["TCP/127.0.0.1/8080"], true],
    ["another port", ["UDP/127.0.0.1/8080"], ["UDP/127.0.0.1/9090"], true],
    ["the same port", ["UDP/127.0.0.1/8080"], ["UDP/127.0.0.1/8080"], false],
    ["the same port on another address", ["TCP/127.0.0.1/8080"], ["TCP/127.0.0.2/8080"], true],
    ["the same port with another protocol", ["UDP/127.0.0.1/8080"], ["TCP/127.0.0.1/8080"], true],
    [
      "one of two ports",
      ["TCP/127.0.0.1/8001", "UDP/127.0.0.1/8080"],
      ["TCP/127.0.0.1/8001"],
      false,
    ],
    ["the port on all addresses", ["TCP/0.0.0.0/8001"], ["TCP/127.0.0.1/8001"], false],
    ["all addresses of a port", ["TCP/127.0.0.1/8001"], ["TCP/0.0.0.0/8001"], false],
    ["all addresses, another protocol", ["UDP/0.0.0.0/8001"], ["TCP/0.0.0.0/8001"], true],
  ])("filter() checks for port conflicts on a node that uses %s", (_, wanted, used, fits) => {
    const node = nodeInfoOf(nodeOf("a"), [pod("q", ...used)]);
    const refusal = {
      reasons: ["node(s) didn't have free ports for the requested pod ports"],
      resolvable: true,
    };
    expect(refusalBy(nodePorts, pod("p", ...wanted), node)).toEqual(fits ? undefined : refusal);
  });
});
