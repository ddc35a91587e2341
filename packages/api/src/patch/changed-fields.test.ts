import { expect, it } from "vitest";
import { changedFields } from "./changed-fields.ts";

const object = (image: string, more: object = {}) => ({
  metadata: { name: "web", resourceVersion: image, generation: image.length },
  spec: { template: { containers: [{ name: "main", image }, { name: "log" }] }, ...more },
  status: { image },
});

it("changedFields() identifies list items by name, and ignores server-managed fields", () => {
  expect(changedFields(object("a:1"), object("a:22", { replicas: 2 }))).toEqual([
    { field: "spec.template.containers[main].image", before: "a:1", after: "a:22" },
    { field: "spec.replicas", after: 2 },
  ]);
  expect(changedFields(object("a:1"), object("a:1"))).toEqual([]);
});

it("changedFields() reports a list without names as one change", () => {
  expect(changedFields({ args: ["a"] }, { args: ["a", "b"] })).toEqual([
    { field: "args", before: ["a"], after: ["a", "b"] },
  ]);
});

it("changedFields() reports a new order of named items, but not an inserted item as one", () => {
  const env = (...names: string[]) => ({ env: names.map((name) => ({ name })) });
  expect(changedFields(env("a", "b"), env("b", "a"))).toEqual([
    { field: "env (order)", before: ["a", "b"], after: ["b", "a"] },
  ]);
  expect(changedFields(env("a", "b"), env("a", "c", "b"))).toHaveLength(1);
});
