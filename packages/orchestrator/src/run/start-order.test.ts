import { describe, expect, it } from "vitest";
import type { ComponentProcess } from "../layout/component-commands.ts";
import { type StartConditions, startOrder } from "./start-order.ts";

const PARTS: readonly ComponentProcess[] = ["apiserver", "controller-manager", "dns", "node-1"].map(
  (name) => ({
    name,
    args: [name],
    logFile: `${name}.log`,
  }),
);

function namesByStep(conditions: StartConditions): Readonly<Record<string, readonly string[]>> {
  const order = [...startOrder(PARTS, conditions)];
  return Object.fromEntries(order.map(([step, parts]) => [step, parts.map(({ name }) => name)]));
}

describe("startOrder()", () => {
  it("starts all processes together when each has a CPU", () => {
    expect(namesByStep({ processors: 4, hasRun: false })).toEqual({
      begin: ["apiserver", "controller-manager", "dns", "node-1"],
    });
  });

  it("starts dependencies first when there are few CPUs", () => {
    expect(namesByStep({ processors: -1, hasRun: false })).toEqual({
      begin: ["apiserver"],
      "store-answers": ["node-1"],
      "api-server-ready": ["controller-manager"],
      "nodes-ready": ["dns"],
    });
  });

  it("starts DNS together with the nodes when the cluster may have pods", () => {
    expect(namesByStep({ processors: 1, hasRun: true })["store-answers"]).toEqual([
      "dns",
      "node-1",
    ]);
  });
});
