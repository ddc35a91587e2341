import { expect, it } from "vitest";
import { hideChangedValues, hideSecretValues } from "./hide-secret-values.ts";
import { changedFields } from "./patch/changed-fields.ts";
import { fieldChangeText } from "./patch/field-change-text.ts";

const secret = (fields: object) => ({ apiVersion: "v1", kind: "Secret", ...fields });
const lines = (before: object, after: object): readonly string[] =>
  changedFields(before, after).map((change) => fieldChangeText(change));

it("hideSecretValues() hides values and their copies in annotations, and keeps keys", () => {
  const annotations = { "kapp.k14s.io/original": '{"stringData":{"b":"two"}}', team: "shop" };
  const given = secret({ metadata: { annotations }, data: { a: "b25l" }, stringData: { b: 2 } });
  expect(hideSecretValues(given)).toEqual(
    secret({
      metadata: { annotations: { "kapp.k14s.io/original": "***", team: "shop" } },
      data: { a: "***", b: "***" },
    }),
  );
});

it("hideSecretValues() recognizes a secret without its kind, and ignores other kinds", () => {
  expect(hideSecretValues({ type: "Opaque", data: { a: "b25l" } }).data).toEqual({ a: "***" });
  const others = [
    { data: { a: "1" } },
    { apiVersion: "v1", kind: "ConfigMap", data: { a: "1" } },
    { apiVersion: "example.com/v1", kind: "Secret", data: { a: "1" } },
  ];
  for (const other of others) expect(hideSecretValues(other)).toBe(other);
});

it("hideChangedValues() marks changed values, even between data and stringData", () => {
  const before = secret({ data: { same: "b25l", other: "b25l" } });
  expect(hideChangedValues(before, secret({ stringData: { same: "one", other: "two" } }))).toEqual({
    before: secret({ data: { same: "***", other: "*** (before)" } }),
    after: secret({ data: { same: "***", other: "*** (after)" } }),
  });
});

it("changedFields() names the changed keys of a secret, without their values", () => {
  const before = secret({ metadata: {}, data: { a: "b25l", b: "b25l", c: "b25l" } });
  const annotations = { copy: '{"data":{"a":"dHdv"}}' };
  const after = secret({ metadata: { annotations }, data: { a: "dHdv", c: "b25l", d: "dHdv" } });
  expect(lines(before, after)).toEqual([
    "data.a: changed",
    "data.b: gone",
    "data.d: new",
    'metadata.annotations: {"copy":"***"} (new)',
  ]);
  expect(lines(secret({}), secret({ data: { a: "b25l" } }))).toEqual(["data.a: new"]);
});
