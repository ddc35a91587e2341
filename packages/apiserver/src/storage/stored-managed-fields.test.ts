import type { ManagedFieldsEntry } from "@sagong/api/gen/meta-v1";
import { expect, it } from "vitest";
import { StoredManagedFields } from "./stored-managed-fields.js";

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

it("a stored field set does not retain a larger buffer than it needs", () => {
  const [[, , , , fields] = []] = new StoredManagedFields().toStored([entryOf(100)]);
  expect(fields).toBeInstanceOf(Uint8Array);
  const { buffer, length } = fields as Uint8Array;
  expect(buffer.byteLength).toBe(length);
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
