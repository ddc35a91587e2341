import type {
  CustomResourceDefinition,
  CustomResourceDefinitionNames,
} from "@sagong/api/gen/apiextensions-v1";
import { schemalessDefinition } from "@sagong/fixtures/custom-resources";
import { describe, expect, it } from "vitest";
import { acceptNames } from "./accepted-names.ts";

function definition(
  plural: string,
  names: Partial<CustomResourceDefinitionNames>,
  acceptedNames?: CustomResourceDefinitionNames,
): CustomResourceDefinition {
  const { metadata, spec } = schemalessDefinition(plural, names.kind ?? plural);
  return {
    metadata,
    spec: { ...spec, names: { ...spec.names, ...names } },
    ...(acceptedNames ? { status: { acceptedNames } } : {}),
  };
}

const TAKEN = definition(
  "tables",
  {},
  { plural: "tables", singular: "table", kind: "Table", listKind: "TableList", shortNames: ["t"] },
);

describe("acceptNames()", () => {
  it("accepts a definition's names if no other definition in the group has them", () => {
    const names = { kind: "Chair", shortNames: ["c"], categories: ["furniture"] };
    expect(acceptNames(definition("chairs", names), [TAKEN])).toEqual({
      names: { plural: "chairs", ...names },
      condition: {
        type: "NamesAccepted",
        status: "True",
        reason: "NoConflicts",
        message: "no conflicts found",
      },
    });
  });

  it.each([
    [{ kind: "Table" }, "KindConflict", '"Table" is already in use'],
    [{ kind: "Chair", listKind: "TableList" }, "ListKindConflict", '"TableList" is already in use'],
    [{ kind: "Chair", singular: "t" }, "SingularConflict", '"t" is already in use'],
    [
      { kind: "Chair", shortNames: ["t", "c", "table"] },
      "ShortNamesConflict",
      '["t" is already in use, "table" is already in use]',
    ],
  ])("reports the conflicting name in %j", (names, reason, message) => {
    const { condition } = acceptNames(definition("chairs", names), [TAKEN]);
    expect(condition).toMatchObject({ status: "False", reason, message });
  });

  it("keeps a definition's accepted names if a new name conflicts", () => {
    const had = { plural: "chairs", kind: "Chair", shortNames: ["c"] };
    const wanted = definition("chairs", { kind: "Chair", shortNames: ["t"] }, had);
    expect(acceptNames(wanted, [TAKEN]).names).toEqual(had);
  });

  it("ignores definitions in other groups", () => {
    const other = { ...TAKEN, spec: { ...TAKEN.spec, group: "other.example.com" } };
    const { condition } = acceptNames(definition("chairs", { kind: "Table" }), [other]);
    expect(condition.status).toBe("True");
  });
});
