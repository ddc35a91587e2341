import { expect, it } from "vitest";
import { emptyFieldSets } from "./empty-field-sets.ts";

const entry = (fieldsV1: object) => ({
  manager: "a",
  fieldsType: "FieldsV1",
  fieldsV1,
  subresource: "status",
});

it("emptyFieldSets() ignores braces and quotes in keys, and JSON in strings", () => {
  const full = entry({ 'k:{"name":"}}\\"}': { ".": {} }, "f:a\\": {} });
  const text = JSON.stringify(full);
  const emptied = emptyFieldSets(JSON.stringify([full, text, entry({}), full]));
  expect(JSON.parse(emptied)).toEqual([entry({}), text, entry({}), entry({})]);
});
