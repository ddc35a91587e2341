// @ts-check
import { expect, it } from "vitest";
import { findDifferences } from "./differences.mjs";

const helm = { manager: "helm", time: "2026-01-01T00:00:00Z", fieldsV1: { "f:a": {} } };
const other = { manager: "other" };
const object = { resourceVersion: "1", managedFields: [helm, other], list: [] };

it("findDifferences() ignores versions, times and the order of managers", () => {
  const managedFields = [other, { ...helm, time: "2026-01-01T00:00:01Z" }];
  expect(findDifferences(object, { ...object, resourceVersion: "2", managedFields })).toEqual([]);
});

it.each([
  { added: false },
  { list: null },
  { list: {} },
  { resourceVersion: undefined },
  { managedFields: [helm] },
  { managedFields: [{ ...helm, fieldsV1: {} }, other] },
])("findDifferences() reports the change %o", (change) => {
  expect(findDifferences(object, { ...object, ...change })).toHaveLength(1);
});
