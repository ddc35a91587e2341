import { nodeOf } from "@sagong/scheduler/testing";
import { describe, expect, it } from "vitest";
import type { NodeSelectorRequirement, NodeSelectorTerm } from "../gen/core-v1.ts";
import { matchesTerm } from "./node-selector.ts";

const NODE = nodeOf("node-1", { labels: { foo: "bar", count: "10", name: "x" } });

const expression = (
  key: string,
  operator: string,
  ...values: string[]
): NodeSelectorRequirement => ({
  key,
  operator,
  ...(values.length > 0 ? { values } : {}),
});

describe("matchesTerm()", () => {
  it.each<[NodeSelectorRequirement, boolean]>([
    [expression("foo", "In", "bar", "baz"), true],
    [expression("foo", "In", "baz"), false],
    [expression("absent", "In", "bar"), false],
    [expression("foo", "NotIn", "baz"), true],
    [expression("foo", "NotIn", "bar"), false],
    [expression("absent", "NotIn", "bar"), true],
    [expression("foo", "Exists"), true],
    [expression("absent", "Exists"), false],
    [expression("foo", "DoesNotExist"), false],
    [expression("absent", "DoesNotExist"), true],
    [expression("count", "Gt", "9"), true],
    [expression("count", "Gt", "10"), false],
    [expression("count", "Lt", "11"), true],
    [expression("count", "Lt", "-11"), false],
    [expression("count", "Gt", "+9"), true],
    [expression("foo", "Gt", "9"), false],
    [expression("count", "Gt", "nine"), false],
    [expression("absent", "Lt", "9"), false],
    [expression("count", "Lt", "9999999999999999999"), false],
    [expression("count", "Lt", "9223372036854775807"), true],
    [expression("foo", "Like", "bar"), false],
  ])("matchesTerm() of %j is %s", (one, expected) => {
    expect(matchesTerm({ matchExpressions: [one] }, NODE)).toBe(expected);
  });

  it.each<[string, NodeSelectorTerm, boolean]>([
    ["nothing", {}, false],
    ["empty lists", { matchExpressions: [], matchFields: [] }, false],
    ["the node's name", { matchFields: [expression("metadata.name", "In", "node-1")] }, true],
    ["another name", { matchFields: [expression("metadata.name", "In", "node-2")] }, false],
    ["not another name", { matchFields: [expression("metadata.name", "NotIn", "node-2")] }, true],
    ["an unknown field", { matchFields: [expression("metadata.uid", "Exists")] }, false],
    [
      "several requirements that all match",
      { matchExpressions: [expression("foo", "Exists"), expression("name", "In", "x")] },
      true,
    ],
    [
      "several requirements that do not all match",
      {
        matchExpressions: [expression("foo", "Exists")],
        matchFields: [expression("metadata.name", "In", "node-2")],
      },
      false,
    ],
  ])("evaluates a term with %s", (_, term, expected) => {
    expect(matchesTerm(term, NODE)).toBe(expected);
  });
});
