import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { SPECIFICATION_KEYS } from "../../packages/compose/src/testing/specification-keys.ts";
import { findTool } from "../support/tools.ts";

interface Schema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly patternProperties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly allOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
}

const program = findTool("docker-compose") ?? "";

describe.skipIf(program === "")("the schema inside docker-compose", () => {
  it("has no key that the test of the specification's keys lacks", () => {
    const groups: { at: string; keys: object }[] = parse(SPECIFICATION_KEYS, { merge: true });
    const tested = groups
      .flatMap(({ at, keys }) => Object.keys(keys).map((key) => (at ? `${at}.${key}` : key)))
      .map((path) => `.${path.replace(/^web\./, "services.web.")}`)
      .join("\n");
    const schema = embeddedSchema();
    const keys = keyPatterns(schema, schema.$defs ?? {}, "");
    expect(keys.length).toBeGreaterThan(300);
    const missing = keys
      // These are refused or reported as a whole.
      .filter((key) => !/(?:jobs|pre_start)\./.test(key))
      .filter((key) => !new RegExp(`^${key}$`, "m").test(tested));
    expect(missing).toEqual([]);
  });
});

function embeddedSchema(): Schema {
  const bytes = readFileSync(program);
  const id = bytes.indexOf('"$id": "compose_spec.json"');
  return JSON.parse(
    bytes.toString("utf8", bytes.lastIndexOf("{", id), bytes.indexOf("\n}", id) + 2),
  );
}

/** Returns a regular expression for the path of each key. */
function keyPatterns(schema: Schema, all: Record<string, Schema>, path: string): string[] {
  const { $ref = "", properties = {}, patternProperties = {}, allOf = [], oneOf = [] } = schema;
  const below = (inner: Schema | undefined, step: string): string[] =>
    inner ? keyPatterns(inner, all, `${path}${step}`) : [];
  return [
    ...[all[$ref.replace("#/$defs/", "")], ...allOf, ...oneOf].flatMap((one) => below(one, "")),
    ...below(schema.items, ".0"),
    ...Object.values(patternProperties).flatMap((one) => below(one, ".\\w+")),
    ...Object.entries(properties).flatMap(([key, one]) => [
      `${path}.${key}`,
      ...below(one, `.${key}`),
    ]),
  ];
}
