import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { readGoTypes } from "./go-types.mjs";
import { mergeSchema } from "./merge-schema.mjs";

const GO = `
type Color string

type Toy struct {
\t// +optional
\tName string 'json:"name,omitempty"'
\t// +featureGate=Paint
\t// +listType=set
\tColors []Color 'json:"colors,omitempty" protobuf:"bytes,9,rep,name=colors"'
\tShape 'json:",inline"'
}

type Shape struct {
\tSize *int32 'json:"size,omitempty"'
}
`.replaceAll("'", "`");
const PROTO = `
message Shape {
  optional int32 size = 1;
}
message Toy {
  optional string name = 1;
  repeated string colors = 3;
  optional Shape shape = 4;
}
`;

it("mergeSchema() adds the fields of a release, and keeps what programs rely on", () => {
  const root = mkdtempSync(join(tmpdir(), "sagong-go-types-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, "v1"));
  writeFileSync(join(root, "v1/types.go"), GO);
  writeFileSync(join(root, "v1/generated.proto"), PROTO);
  const fields = {
    name: { type: "string", required: true, proto: 1 },
    removed: { type: "boolean", proto: 2 },
  };
  const before = { resources: [], types: { "io.k8s.v1.Toy": { fields } } };
  const merged = mergeSchema(before, readGoTypes(root, "v1"), "1.99");
  expect(merged.types["io.k8s.v1.Toy"].fields).toEqual({
    name: { ...fields.name, openapi: "optional" },
    removed: fields.removed,
    colors: { type: ["string"], listType: "set", proto: 3, gate: "Paint", since: "1.99" },
    size: { type: "integer:int32", proto: [4, 1], keepsZero: true, since: "1.99" },
  });
  expect(mergeSchema(merged, readGoTypes(root, "v1"), "1.99")).toEqual(merged);
});
