import { describe, expect, it } from "vitest";
import {
  limitManagerCount,
  isReset,
  type ManagedEntry,
  managedFieldsOf,
  readEntries,
} from "./managers.ts";

describe("readEntries()", () => {
  const entry = { manager: "m", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1" };

  it("parses the output of managedFieldsOf(), and equivalent notations", () => {
    const fieldsV1 = { "f:ports": { 'k:{"protocol": "TCP", "port": 1}': {} } };
    const written = managedFieldsOf(readEntries([{ ...entry, fieldsV1 }]) ?? []);
    expect(written).toEqual([
      { ...entry, fieldsV1: { "f:ports": { 'k:{"port":1,"protocol":"TCP"}': {} } } },
    ]);
    expect(managedFieldsOf(readEntries(written ?? []) ?? [])).toEqual(written);
  });

  it("returns nothing for entries that are not in Kubernetes' format", () => {
    const fieldsV1 = { "f:a": {} };
    for (const wrong of [
      { operation: "Own" },
      { apiVersion: "" },
      { fieldsType: "FieldsV2" },
      { fieldsV1: { a: {} } },
      { fieldsV1: { "k:{": {} } },
      { fieldsV1: { "f:a": 1 } },
    ])
      expect(readEntries([{ ...entry, fieldsV1, ...wrong }])).toBeUndefined();
  });
});

it("isReset() recognizes an empty list and a single empty entry", () => {
  expect([isReset([]), isReset([{}])]).toEqual([true, true]);
  expect([isReset(undefined), isReset([{}, {}]), isReset([{ manager: "m" }])]).toEqual([
    false,
    false,
    false,
  ]);
});

it("capped() merges the oldest Update entries of an API version, but never Apply entries", () => {
  const entry = (i: number, apiVersion: string): ManagedEntry => ({
    manager: `m${i}`,
    operation: i === 0 ? "Apply" : "Update",
    apiVersion,
    time: `2026-01-01T00:00:${String(i).padStart(2, "0")}Z`,
    fields: { [`f:${i}`]: {} },
  });
  const entries = Array.from({ length: 14 }, (_, i) => entry(i, i % 2 === 0 ? "v1" : "v2"));
  const kept = limitManagerCount(entries);
  expect(kept).toHaveLength(11);
  const ancient = kept.filter(({ manager }) => manager === "ancient-changes");
  expect(ancient.map(({ apiVersion, fields }) => [apiVersion, Object.keys(fields)])).toEqual([
    ["v1", ["f:2", "f:4"]],
    ["v2", ["f:1", "f:3", "f:5"]],
  ]);
});
