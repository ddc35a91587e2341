import { describe, expect, it } from "vitest";
import { changeSettingRules, exampleRule, removalOf } from "../../testing/rule-examples.ts";
import type { Endpoint, ServiceRule } from "../../service-rule.ts";
import { TableState } from "./table-state.ts";

const OPTIONS = { name: "t", family: "IPv4", clusterRanges: [], masqueradeAll: false } as const;
const endpoints = (...last: readonly number[]): readonly Endpoint[] =>
  last.map((n) => ({ address: `10.1.0.${n}`, port: 8080, isLocal: false }));
const scriptOf = (state: TableState, ...rules: readonly ServiceRule[]): readonly string[] =>
  state
    .applyChange(changeSettingRules(...rules))
    .script.trimEnd()
    .split("\n");

describe("TableState", () => {
  it("applyChange() writes only the differences", () => {
    const state = new TableState(OPTIONS);
    state.applyChange(changeSettingRules(exampleRule("web", endpoints(1, 2, 3))));
    expect(
      state.applyChange(changeSettingRules(exampleRule("web", endpoints(1, 2, 3)))).script,
    ).toBe("");
    // The new endpoint gets the index of the removed one.
    expect(scriptOf(state, exampleRule("web", endpoints(1, 3, 4)))).toEqual([
      "delete element ip t hairpins { 10.1.0.2 . 10.1.0.2 }",
      "delete element ip t tcp_endpoints { 10.96.0.10 . 80 . 1 }",
      "add element ip t hairpins { 10.1.0.4 . 10.1.0.4 }",
      "add element ip t tcp_endpoints { 10.96.0.10 . 80 . 1 : 10.1.0.4 . 8080 }",
    ]);
  });

  it("applyChange() adds hairpin rules for the pods of all nodes, because nodes may share a machine", () => {
    const [elsewhere] = endpoints(1).map((one) => ({ ...one, isLocal: false }));
    if (!elsewhere) throw new Error("there is one");
    const script = scriptOf(new TableState(OPTIONS), exampleRule("web", [elsewhere]));
    const { address } = elsewhere;
    expect(script).toContain(`add element ip t hairpins { ${address} . ${address} }`);
  });

  it("applyChange() keeps chains while they are referenced", () => {
    const state = new TableState(OPTIONS);
    const [one, two] = ["10.96.0.1", "10.96.0.2"].map((clusterIp) =>
      exampleRule(clusterIp, endpoints(1), { clusterIp }),
    );
    if (!one || !two) throw new Error("there are two");
    state.applyChange(changeSettingRules(one, two));
    expect(state.applyChange(removalOf(one)).script).not.toContain("chain");
    expect(state.planCleanup().script).toBe("");
    expect(state.applyChange(removalOf(two)).script).toContain("flush chain ip t tcp_pick_1\n");
    const { script, done } = state.planCleanup();
    expect(script).toBe("delete chain ip t tcp_pick_1\n");
    done();
    expect(state.planCleanup().script).toBe("");
    expect(state.applyChange(changeSettingRules(one)).script).toContain(
      "add chain ip t tcp_pick_1\n",
    );
  });

  it.each([
    ["a cluster IP", { clusterIp: "10.0.0.1; flush ruleset" }],
    ["an external IP", { externalIps: ['"'] }],
    ["a source range", { loadBalancerIps: ["192.0.2.1"], sourceRanges: ["0.0.0.0/0 }"] }],
    ["a port", { port: 1.5 }],
  ])("applyChange() rejects %s if it is invalid", (_, fault) => {
    const rule = exampleRule("web", endpoints(1), fault);
    expect(() => new TableState(OPTIONS).applyChange(changeSettingRules(rule))).toThrow(
      /^Cannot write a rule/,
    );
  });
});
