import { expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import { applyTypeDefaults } from "./built-in-types.ts";
import { DISABLED_FIELDS } from "./disabled-fields.ts";

const schema = loadSchema();

it("DISABLED_FIELDS names only fields of the schema", () => {
  for (const [type, names] of DISABLED_FIELDS)
    expect(Object.keys(schema.typeOf(type)?.fields ?? {})).toEqual(
      expect.arrayContaining([...names]),
    );
});

it("applyTypeDefaults() drops disabled fields at any depth", () => {
  const complete = (object: object): object =>
    applyTypeDefaults({ schema, typeName: "io.k8s.api.batch.v1.JobSpec", object });
  const template = (emptyDir: object): object => ({
    spec: { containers: [], volumes: [{ name: "a", emptyDir }] },
  });
  expect(complete({ scheduling: {}, template: template({ mode: 0o700 }) })).toEqual(
    complete({ template: template({}) }),
  );
});
