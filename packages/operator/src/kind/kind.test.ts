import { describe, expect, expectTypeOf, it, vi } from "vitest";
import { type Instance, kind } from "./kind.ts";
import type { StandardSchema } from "./standard-schema.ts";

const names = { group: "example.com", version: "v1", kind: "Site" } as const;

/** Returns the schema of a kind's spec. */
const specOf = ({ definition }: ReturnType<typeof kind>): unknown =>
  definition.spec.versions[0]?.schema?.openAPIV3Schema?.properties?.["spec"];

/** Imitates a schema from a schema library. */
const library = <Output>(schema: Record<string, unknown>): StandardSchema<Output> => ({
  "~standard": { jsonSchema: { input: () => schema, output: () => schema } },
});

describe("kind()", () => {
  it("derives types and a CRD from one description", () => {
    const Site = kind({
      ...names,
      spec: {
        title: "string",
        theme: { type: "string", enum: ["light", "dark"], default: "light" },
        port: "int-or-string?",
        pages: { type: "array", items: { type: "object", properties: { path: "string" } } },
        labels: { type: "object", additionalProperties: "string", optional: true },
        owner: { type: "string", immutable: true },
      },
      status: { url: "string" },
      rules: [{ rule: "self.title != self.owner", message: "title is the owner" }],
      columns: { Title: ".spec.title", Url: ".status.url" },
    });
    type Site = Instance<typeof Site>;
    expectTypeOf<Site["spec"]["title"]>().toEqualTypeOf<string>();
    expectTypeOf<Site["spec"]["theme"]>().toEqualTypeOf<"light" | "dark">();
    expectTypeOf<Site["spec"]["port"]>().toEqualTypeOf<number | string | undefined>();
    expectTypeOf<Site["spec"]["pages"][number]["path"]>().toEqualTypeOf<string>();
    expectTypeOf<NonNullable<Site["spec"]["labels"]>[string]>().toEqualTypeOf<string>();
    expectTypeOf<NonNullable<Site["status"]>["url"]>().toEqualTypeOf<string | undefined>();
    expect(specOf(Site)).toEqual({
      type: "object",
      required: ["title", "pages", "owner"],
      properties: {
        title: { type: "string" },
        theme: { type: "string", enum: ["light", "dark"], default: "light" },
        port: { "x-kubernetes-int-or-string": true },
        pages: {
          type: "array",
          items: { type: "object", required: ["path"], properties: { path: { type: "string" } } },
        },
        labels: { type: "object", additionalProperties: { type: "string" } },
        owner: {
          type: "string",
          "x-kubernetes-validations": [{ rule: "self == oldSelf", message: "Value is immutable" }],
        },
      },
      "x-kubernetes-validations": [
        { rule: "self.title != self.owner", message: "title is the owner" },
      ],
    });
    const { names: shown, versions } = Site.definition.spec;
    expect([shown.plural, shown.singular]).toEqual(["sites", "site"]);
    expect(versions[0]?.additionalPrinterColumns?.map(({ name }) => name)).toEqual([
      "Title",
      "Url",
      "Ready",
      "Age",
    ]);
  });

  it("accepts schemas of other libraries", () => {
    const schema = library<{ title: string; size: "s" | "l" | null }>({
      $schema: "https://json-schema.org/draft/2020-12/schema",
      type: "object",
      additionalProperties: false,
      required: ["title"],
      properties: {
        title: { type: "string", allOf: [{ pattern: "a" }, { pattern: "b" }] },
        size: { anyOf: [{ const: "s" }, { const: "l" }, { type: "null" }] },
        port: { anyOf: [{ type: "integer", minimum: 1 }, { type: "string" }] },
        weight: { type: "number", exclusiveMinimum: 0 },
        tags: {
          type: "object",
          propertyNames: { type: "string" },
          additionalProperties: { type: "string" },
        },
        part: { $ref: "#/$defs/part" },
        other: {},
      },
      $defs: { part: { type: "boolean" } },
    });
    const Site = kind({ ...names, spec: schema });
    expectTypeOf<Instance<typeof Site>["spec"]["size"]>().toEqualTypeOf<"s" | "l" | null>();
    expect(specOf(Site)).toEqual({
      type: "object",
      required: ["title"],
      properties: {
        title: { type: "string", allOf: [{ pattern: "a" }, { pattern: "b" }] },
        size: { type: "string", allOf: [{ enum: ["s", "l"] }], nullable: true },
        port: { "x-kubernetes-int-or-string": true, minimum: 1 },
        weight: { type: "number", minimum: 0, exclusiveMinimum: true },
        tags: { type: "object", additionalProperties: { type: "string" } },
        part: { type: "boolean" },
        other: { "x-kubernetes-preserve-unknown-fields": true, nullable: true },
      },
    });
  });

  it.each([
    [{ anyOf: [{ type: "string" }, { type: "object" }] }, "Kubernetes has no unions of types"],
    [{ $ref: "#/properties/a" }, "Kubernetes has no recursive schemas"],
    [{ type: "array", prefixItems: [] }, "Kubernetes has no prefixItems"],
  ])("refuses %j, and names the field", (field, message) => {
    const spec = library({ type: "object", properties: { a: field } });
    expect(() => kind({ ...names, spec })).toThrow(`kind(): spec.a: ${message}`);
  });

  it.each([
    [{ group: "Example" }, 'kind(): group: "Example": expected a domain in lower case'],
    [{ version: "1" }, 'kind(): version: "1": expected a version such as v1'],
    [{ kind: "site" }, 'kind(): kind: "site": expected a name that begins with a capital letter'],
    [
      { columns: { A: "spec.a" } },
      'kind(): columns.A: "spec.a": expected a path such as .spec.title',
    ],
  ])("refuses %j", (wrong, message) => {
    expect(() => kind({ ...names, spec: {}, ...wrong })).toThrow(message);
  });

  it("warns about a check that an API server does not make", () => {
    const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
    const properties = { a: { type: "string", format: "jwt" } };
    kind({ ...names, spec: library({ type: "object", properties }) });
    expect(warn.mock.calls.map(([text]) => text)).toEqual([
      "kind(): spec.a: the API server ignores the format jwt. Use rules, validate or mutate instead.",
    ]);
    warn.mockRestore();
  });

  it("derives English plurals", () => {
    const plurals = ["Policy", "Box", "Key"].map((one) => kind({ ...names, kind: one, spec: {} }));
    expect(plurals.map(({ plural }) => plural)).toEqual(["policies", "boxes", "keys"]);
  });
});
