import { beforeAll, describe, expect, it } from "vitest";
import { largeSchema } from "../testing/large-schema.ts";
import { FieldErrors } from "../validation/field-errors.ts";
import { checkCustomSchema, precheckWithPauses } from "./check-schema-once.ts";
import type { JSONSchemaProps } from "./json-schema-props.ts";
import { loadSchemaRules } from "./load-schema-rules.ts";

beforeAll(loadSchemaRules);

/** Counts how often the check pauses to let other work run. */
async function countPauses(props: JSONSchemaProps): Promise<number> {
  let turns = 0;
  await precheckWithPauses(props, () => Promise.resolve(turns++));
  return turns;
}

describe("precheckWithPauses()", () => {
  it("yields between the rules of a large schema, and caches the result", async () => {
    const size = { width: 4, depth: 3, rules: 80 };
    expect(await countPauses(largeSchema(size))).toBeGreaterThan(10);
    expect(await countPauses(largeSchema(size))).toBe(0);
    expect(await countPauses(largeSchema({ ...size, rules: 81 }))).toBeGreaterThan(10);
  });

  it("still reports a schema's errors in every later validation", async () => {
    const props: JSONSchemaProps = { type: "object", properties: { spec: {} } };
    for (const at of ["a", "b"]) {
      await countPauses(props);
      const errors = new FieldErrors();
      checkCustomSchema(props, at, errors);
      expect(errors.causes).toMatchObject([{ field: `${at}.properties[spec].type` }]);
    }
  });
});
