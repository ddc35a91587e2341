import { expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import { ServerSchema } from "./server-schema.ts";

const KIND = { group: "example.com", version: "v1", kind: "Widget" };
const META = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";
const typesWith = (field: string) => ({
  "com.example.v1.Widget": {
    gvk: [["example.com", "v1", "Widget"]] as const,
    fields: { metadata: { type: META }, [field]: { type: "string" } },
  },
});

it("custom types can be added, replaced and removed without affecting built-in types", () => {
  const schema = new ServerSchema(loadSchema());
  const forgetFirst = schema.add(typesWith("a"));
  const name = schema.typeNameOf(KIND) ?? "";
  expect([...schema.fieldsLeadingTo(name)]).toEqual([["metadata", META]]);
  const forgetSecond = schema.add(typesWith("b"));
  forgetFirst();
  expect(Object.keys(schema.typeOf(name)?.fields ?? {})).toEqual(["metadata", "b"]);
  forgetSecond();
  expect(schema.typeNameOf(KIND)).toBeUndefined();
  expect(schema.typeOf(name)).toBeUndefined();
  expect(schema.typeNameOf({ group: "", version: "v1", kind: "Pod" })).toBe(
    "io.k8s.api.core.v1.Pod",
  );
  expect(loadSchema().typeOf(name)).toBeUndefined();
});
