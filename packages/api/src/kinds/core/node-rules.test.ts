import { describe, expect, it } from "vitest";
import type { Node } from "../../gen/core-v1.ts";
import { errorsOf } from "../../testing/kind-errors.ts";
import { NAME_PART } from "../../testing/name-forms.ts";
import { NODE } from "./node.ts";

const node = (spec: Node["spec"]): Node => ({ metadata: { name: "n" }, spec });
const effect = "NoSchedule";

describe("a node is refused", () => {
  it.each([
    [
      { taints: [{ key: "a", effect: "Foo" }] },
      'metadata.taints[0].effect: Unsupported value: "Foo": supported values: "NoSchedule", "PreferNoSchedule", "NoExecute"',
    ],
    [{ taints: [{ key: "a", effect: "" }] }, "metadata.taints[0].effect: Required value"],
    [
      { taints: [{ key: "a b", effect }] },
      `metadata.taints[0].key: Invalid value: "a b": ${NAME_PART}`,
    ],
    [
      {
        taints: [
          { key: "a", effect },
          { key: "a", effect, value: "x" },
        ],
      },
      'metadata.taints[1]: Duplicate value: {"key":"a","effect":"NoSchedule","value":"x"}: taints must be unique by key and effect pair',
    ],
    [
      { podCIDRs: ["x"] },
      'spec.podCIDRs[0]: Invalid value: "x": must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)',
    ],
    [
      { podCIDRs: ["10.0.0.0/24", "10.0.1.0/24", "10.0.2.0/24"] },
      'spec.podCIDRs: Invalid value: ["10.0.0.0/24","10.0.1.0/24","10.0.2.0/24"]: may specify no more than one CIDR for each IP family',
    ],
  ])("%j", (spec, why) => {
    expect(errorsOf(NODE, node(spec))).toEqual([why]);
  });

  it("if podCIDRs or providerID changes after it is set", () => {
    const before = node({ podCIDRs: ["10.0.0.0/24"], providerID: "a" });
    const now = node({ podCIDRs: ["10.1.0.0/24"], providerID: "b" });
    expect(errorsOf(NODE, now, before)).toEqual([
      'spec.podCIDRs: Forbidden: node updates may not change podCIDR except from "" to valid',
      'spec.providerID: Forbidden: node updates may not change providerID except from "" to valid',
    ]);
    expect(errorsOf(NODE, now, node({}))).toEqual([]);
  });
});
