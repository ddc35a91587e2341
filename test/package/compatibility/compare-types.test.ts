import { expect, it } from "vitest";
import { findBreakingTypeChanges } from "./compare-types.ts";
import type { TypeGraph, TypeNode } from "./type-graph.ts";

type Members = Readonly<Record<string, TypeNode>>;

/** A package with one function: `start(options: Options): Promise<Cluster>`. */
function graph(options: Members, cluster: Members, required = 1): TypeGraph {
  const result = { generic: "Promise", of: ["#Cluster"] };
  return {
    exports: { "sagong value start": "#start" },
    shapes: {
      start: { calls: [{ parameters: ["#Options"], required, result }] },
      Options: { members: options },
      Cluster: { members: { ...cluster, self: "#Cluster" } },
    },
  };
}

const either = (...union: TypeNode[]): TypeNode => ({ union });
const OPTIONS = { "mode?": either('"a"', '"b"') };
const CLUSTER = { url: "string" };

it.each<[string, TypeGraph]>([
  ["a new option", graph({ ...OPTIONS, "size?": "number" }, CLUSTER)],
  ["an option that accepts more", graph({ "mode?": either("string", "number") }, CLUSTER)],
  ["a new member of a result", graph(OPTIONS, { ...CLUSTER, port: "number" })],
  ["an argument that becomes optional", graph(OPTIONS, CLUSTER, 0)],
])("accepts %s", (_, now) => {
  expect(findBreakingTypeChanges(graph(OPTIONS, CLUSTER), now)).toEqual([]);
});

it.each<[string, TypeGraph]>([
  ["sagong value start is gone", { exports: {}, shapes: {} }],
  ["start needs 2 arguments", graph(OPTIONS, CLUSTER, 2)],
  ["Options.mode is gone", graph({}, CLUSTER)],
  ['Options.mode has lost "b"', graph({ "mode?": '"a"' }, CLUSTER)],
  ["Options.mode is required", graph({ mode: OPTIONS["mode?"] }, CLUSTER)],
  ["Options.size is required", graph({ ...OPTIONS, size: "number" }, CLUSTER)],
  ["Cluster.url is optional", graph(OPTIONS, { "url?": "string" })],
  ["Cluster.url can also be null", graph(OPTIONS, { url: either("string", "null") })],
])("finds that %s", (sentence, now) => {
  expect(findBreakingTypeChanges(graph(OPTIONS, CLUSTER), now)).toEqual([sentence]);
});
