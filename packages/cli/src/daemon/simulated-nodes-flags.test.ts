import { Command } from "commander";
import { describe, expect, it } from "vitest";
import { addSimulatedNodesFlags, simulatedNodesOf } from "./simulated-nodes-flags.ts";

function parse(line: string, recorded?: Parameters<typeof simulatedNodesOf>[1]): unknown {
  const program = new Command().exitOverride().configureOutput({ writeErr: () => {} });
  addSimulatedNodesFlags(program).parse(line.split(" ").filter(Boolean), { from: "user" });
  return simulatedNodesOf(program.opts(), recorded);
}

describe("the flags for simulated nodes", () => {
  it("give capacity and taints", () => {
    const line =
      "--simulated-nodes 2 --simulated-capacity cpu=4,pods=8 --simulated-taints a=b:NoSchedule,c:NoExecute";
    expect(parse(line)).toEqual({
      count: 2,
      capacity: { cpu: "4", pods: "8" },
      taints: [
        { key: "a", value: "b", effect: "NoSchedule" },
        { key: "c", effect: "NoExecute" },
      ],
    });
  });

  it("replace only their own setting of the last start", () => {
    const recorded = { count: 3, labels: { a: "b" } };
    expect(parse("")).toBeUndefined();
    expect(parse("", recorded)).toEqual(recorded);
    expect(parse("--simulated-nodes 0", recorded)).toEqual({ ...recorded, count: 0 });
    expect(parse("--simulated-labels=", recorded)).toEqual({ count: 3, labels: {} });
  });

  it("are refused without a number, or in another form", () => {
    expect(() => parse("--simulated-labels a=b")).toThrow("expected --simulated-nodes as well");
    expect(() => parse("--simulated-taints a=b")).toThrow("Expected key=value:effect");
  });
});
