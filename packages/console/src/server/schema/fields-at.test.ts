import { BUILT_IN_KINDS } from "@sagong/api/kinds";
import { loadSchema } from "@sagong/api/load-schema";
import { openApiV3, type TypeDocument } from "@sagong/api/openapi";
import { describe, expect, it } from "vitest";
import { fieldsAt } from "./fields-at.ts";

const KIND = { group: "shop.example", version: "v1", kind: "Order" };
const toPart = { $ref: "#/components/schemas/example.Part" };
const DOCUMENT: TypeDocument = {
  components: {
    schemas: {
      "example.Order": {
        type: "object",
        required: ["parts"],
        properties: {
          parts: { type: "array", items: toPart, description: "Parts. In their order." },
          main: { allOf: [toPart], description: "The best part." },
          labels: { type: "object", additionalProperties: { type: "string" } },
          byName: { type: "object", additionalProperties: toPart },
          port: { "x-kubernetes-int-or-string": true },
        },
        "x-kubernetes-group-version-kind": [KIND],
      },
      "example.Part": {
        type: "object",
        description: "A part.",
        properties: {
          size: { type: "string", enum: ["small", "", "yes"] },
          isNew: { type: "boolean" },
          parts: { type: "array", items: toPart },
        },
      },
    },
  },
};

describe("fieldsAt()", () => {
  it("describes the fields of a kind", () => {
    const { fields, anyField } = fieldsAt(DOCUMENT, KIND, []);
    expect(anyField).toBeUndefined();
    expect(fields.map(({ name, type, form }) => [name, type, form])).toEqual([
      ["parts", "[]Part", "list"],
      ["main", "Part", "map"],
      ["labels", "map[string]string", "map"],
      ["byName", "map[string]Part", "map"],
      ["port", "integer or string", "value"],
    ]);
    expect(fields[0]).toMatchObject({ isRequired: true, description: "Parts. In their order." });
    expect(fields[1]).toMatchObject({ isRequired: false, description: "The best part." });
  });

  it.each([[["parts", "[]"]], [["main"]], [["byName", "x"]], [["main", "parts", "[]"]]])(
    "follows references, lists and maps: %j",
    (path) => {
      const { fields } = fieldsAt(DOCUMENT, KIND, path);
      expect(fields.map(({ name }) => name)).toEqual(["size", "isNew", "parts"]);
    },
  );

  it("parses the API server's OpenAPI documents", () => {
    const kinds = BUILT_IN_KINDS.filter(({ group }) => group === "apps");
    const document = openApiV3(loadSchema(), kinds) as TypeDocument; // The format of OpenAPI v3.
    const deployment = { group: "apps", version: "v1", kind: "Deployment" };
    const path = ["spec", "template", "spec", "containers", "[]"];
    const { fields } = fieldsAt(document, deployment, path);
    expect(fields.find(({ name }) => name === "env")).toMatchObject({ type: "[]EnvVar" });
    const probe = fieldsAt(document, deployment, [...path, "livenessProbe", "httpGet"]);
    expect(probe.fields.find(({ name }) => name === "port")).toMatchObject({
      type: "integer or string",
      form: "value",
      isRequired: true,
    });
  });

  it("lists allowed values as YAML", () => {
    const [size, isNew] = fieldsAt(DOCUMENT, KIND, ["main"]).fields;
    expect(size?.values).toEqual(["small", '""', '"yes"']);
    expect(isNew?.values).toEqual(["true", "false"]);
    expect(fieldsAt(DOCUMENT, KIND, ["main", "isNew"]).values).toEqual(["true", "false"]);
  });

  it("describes fields with arbitrary names", () => {
    expect(fieldsAt(DOCUMENT, KIND, ["labels"])).toMatchObject({
      fields: [],
      anyField: { name: "", type: "string" },
    });
  });

  it("returns nothing for unknown kinds and paths", () => {
    const nothing = { fields: [], values: [] };
    expect(fieldsAt({}, KIND, [])).toEqual(nothing);
    expect(fieldsAt(DOCUMENT, { ...KIND, version: "v2" }, [])).toEqual(nothing);
    for (const path of [["toString"], ["main", "[]"], ["parts", "size"], ["port", "x", "y"]]) {
      expect(fieldsAt(DOCUMENT, KIND, path)).toEqual(nothing);
    }
  });
});
