import { describe, expect, it } from "vitest";
import type { ComponentProcess } from "../layout/component-commands.js";
import { type StartConditions, startOrder } from "./start-order.js";

const NAMES = ["apiserver", "controller-manager", "dns", "node-1"];

function namesByStep(
  conditions: StartConditions,
  names = NAMES,
): Readonly<Record<string, readonly string[]>> {
  const all: readonly ComponentProcess[] = names.map((name) => ({
    name,
    args: [name],
    logFile: `${name}.log`,
  }));
  const order = [...startOrder(all, conditions)];
  return Object.fromEntries(order.map(([step, parts]) => [step, parts.map(({ name }) => name)]));
}

describe("startOrder()", () => {
  it("starts all processes together when each has a CPU", () => {
    expect(namesByStep({ processors: 4, hasRun: false })).toEqual({
      begin: ["apiserver", "controller-manager", "dns", "node-1"],
    });
  });

  it("starts the API server and the node first when there are few CPUs", () => {
    expect(namesByStep({ processors: -1, hasRun: false })).toEqual({
      begin: ["apiserver", "node-1"],
      "api-server-ready": ["controller-manager"],
      "nodes-ready": ["dns"],
    });
  });

  it("starts several nodes after the store's members", () => {
    const steps = namesByStep({ processors: -1, hasRun: false }, [...NAMES, "node-2", "proxy"]);
    expect(steps["store-answers"]).toEqual(["node-1", "node-2", "proxy"]);
  });

  it("starts DNS together with the nodes when the cluster may have pods", () => {
    expect(namesByStep({ processors: 1, hasRun: true })["store-answers"]).toEqual([
      "dns",
      "node-1",
    ]);
  });
});
