import type { KubeObject } from "@sagong/api";
import { expect, it } from "vitest";
import { columnsOf } from "./custom-columns.ts";

const NOW_MS = Date.parse("2026-01-01T01:00:00Z");
const OBJECT = {
  metadata: { name: "a", creationTimestamp: "2026-01-01T00:00:00Z" },
  spec: { text: "x", count: 2.5, on: true, list: ["a", { b: 1 }], since: "soon" },
} as KubeObject;

it.each([
  ["string", ".spec.text", "x"],
  ["string", ".spec.count", "2.5"],
  ["string", ".spec.list", '["a",{"b":1}]'],
  ["string", ".spec.none", null],
  ["string", ".{", null],
  ["integer", ".spec.count", 2],
  ["number", ".spec.count", 2.5],
  ["integer", ".spec.text", null],
  ["boolean", ".spec.on", true],
  ["boolean", ".spec.text", null],
  ["date", ".metadata.creationTimestamp", "60m"],
  ["date", ".spec.since", "<invalid>"],
  ["date", ".spec.count", null],
])("a column of type %s shows %s as %j", (type, jsonPath, shown) => {
  const [, column] = columnsOf([{ name: "C", type, jsonPath }]);
  expect(column?.cell(OBJECT, NOW_MS)).toBe(shown);
});

it("a column whose path is too expensive stays empty", () => {
  const jsonPath = `$['spec'${",'spec'".repeat(200)}]['text'${",'text'".repeat(200)}]`;
  const [, column] = columnsOf([{ name: "C", type: "string", jsonPath }]);
  expect(column?.cell(OBJECT, NOW_MS)).toBeNull();
});

it("a definition without columns shows names and ages", () => {
  expect(columnsOf([]).map(({ name }) => name)).toEqual(["Name", "Age"]);
});
