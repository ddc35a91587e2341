import { describe, expect, it } from "vitest";
import { changeTo, exampleRule, removalOf } from "../../testing/rule-examples.js";
import type { Endpoint, ServiceRule } from "../../service-rule.js";
import { TableState } from "./table-state.js";

const OPTIONS = { name: "t", family: "IPv4", clusterRanges: [], masqueradeAll: false } as const;
const endpoints = (...last: readonly number[]): readonly Endpoint[] =>
  last.map((n) => ({ address: `10.1.0.${n}`, port: 8080, isLocal: false }));
const scriptOf = (state: TableState, ...rules: readonly ServiceRule[]): readonly string[] =>
  state
    .change(changeTo(...rules))
    .script.trimEnd()
    .split("\n");

describe("TableState", () => {
  it("change() writes only the differences", () => {
    const state = new TableState(OPTIONS);
    state.change(changeTo(exampleRule("web", endpoints(1, 2, 3))));
    expect(state.change(changeTo(exampleRule("web", endpoints(1, 2, 3)))).script).toBe("");
    // The new endpoint gets the index of the removed one.
    expect(scriptOf(state, exampleRule("web", endpoints(1, 3, 4)))).toEqual([
      "delete element ip t hairpins { 10.1.0.2 . 10.1.0.2 }",
      "delete element ip t tcp_endpoints { 10.96.0.10 . 80 . 1 }",
      "add element ip t hairpins { 10.1.0.4 . 10.1.0.4 }",
      "add element ip t tcp_endpoints { 10.96.0.10 . 80 . 1 : 10.1.0.4 . 8080 }",
    ]);
  });

  it("change() adds hairpin rules for pods of all nodes, which may share the machine", () => {
    const [elsewhere] = endpoints(1).map((one) => ({ ...one, isLocal: false }));
    if (!elsewhere) throw new Error("there is one");
    const script = scriptOf(new TableState(OPTIONS), exampleRule("web", [elsewhere]));
    const { address } = elsewhere;
    expect(script).toContain(`add element ip t hairpins { ${address} . ${address} }`);
  });

  it("change() keeps chains while they are referenced", () => {
    const state = new TableState(OPTIONS);
    const [one, two] = ["10.96.0.1", "10.96.0.2"].map((clusterIp) =>
      exampleRule(clusterIp, endpoints(1), { clusterIp }),
    );
    if (!one || !two) throw new Error("there are two");
    state.change(changeTo(one, two));
    expect(state.change(removalOf(one)).script).not.toContain("chain");
    expect(state.sweep().script).toBe("");
    expect(state.change(removalOf(two)).script).toContain("flush chain ip t tcp_pick_1\n");
    const { script, done } = state.sweep();
    expect(script).toBe("delete chain ip t tcp_pick_1\n");
    done();
    expect(state.sweep().script).toBe("");
    expect(state.change(changeTo(one)).script).toContain("add chain ip t tcp_pick_1\n");
  });

  it.each([
    ["a cluster IP", { clusterIp: "10.0.0.1; flush ruleset" }],
    ["an external IP", { externalIps: ['"'] }],
    ["a source range", { loadBalancerIps: ["192.0.2.1"], sourceRanges: ["0.0.0.0/0 }"] }],
    ["a port", { port: 1.5 }],
  ])("change() rejects %s that is invalid", (_, fault) => {
    const rule = exampleRule("web", endpoints(1), fault);
    expect(() => new TableState(OPTIONS).change(changeTo(rule))).toThrow(/^Cannot write a rule/);
  });
});
