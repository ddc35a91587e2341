import type { ManagedFieldsEntry } from "@sagong/api/gen/meta-v1";
import { expect, it } from "vitest";
import { StoredManagedFields } from "./stored-managed-fields.ts";

const entryOf = (fields: number, name = "field"): ManagedFieldsEntry => ({
  manager: "kubelet",
  operation: "Update",
  apiVersion: "v1",
  time: "2026-01-01T00:00:00Z",
  fieldsType: "FieldsV1",
  fieldsV1: Object.fromEntries(Array.from({ length: fields }, (_, i) => [`f:${name}${i}`, {}])),
});

it("managed fields round-trip, and are stored in a fraction of their JSON size", () => {
  const { time: _time, ...timeless } = entryOf(1);
  for (const entry of [
    entryOf(1),
    entryOf(100),
    { ...entryOf(1), subresource: "status" },
    timeless,
  ]) {
    const stored = new StoredManagedFields().toStored([entry]);
    expect(new StoredManagedFields().fromStored(stored)).toEqual([entry]);
  }
  const [[, , , , fields] = []] = new StoredManagedFields().toStored([entryOf(100)]);
  expect(fields?.length).toBeLessThan(JSON.stringify(entryOf(100)).length / 3);
});

it("field sets that differ in one field share the others", () => {
  const codec = new StoredManagedFields();
  const [one, other] = ["10.0.0.1", "10.0.0.2"].map((ip) => {
    const fieldsV1 = { "f:conditions": entryOf(20).fieldsV1, "f:podIPs": { [ip]: {} } };
    const stored = new StoredManagedFields().toStored([{ ...entryOf(1), fieldsV1 }]);
    return codec.fromStored(stored)[0]?.fieldsV1;
  });
  expect(other).not.toEqual(one);
  expect(other?.["f:conditions"]).toBeDefined();
  expect(other?.["f:conditions"]).toBe(one?.["f:conditions"]);
});

it("equal field sets share memory until they have been unused for a long time", () => {
  const codec = new StoredManagedFields();
  const setOf = (entry: ManagedFieldsEntry): unknown =>
    codec.fromStored(codec.toStored([entry]))[0]?.fieldsV1;
  const first = setOf(entryOf(50));
  expect(setOf(entryOf(50))).toBe(first);
  for (let i = 0; i < 20; i++) setOf(entryOf(1, `${i}${"x".repeat(100)}`.repeat(20_000)));
  expect(setOf(entryOf(50))).toEqual(first);
});
