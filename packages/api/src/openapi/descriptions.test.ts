import { expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import { BUILT_IN_KINDS } from "../kinds/built-in-kinds.ts";
import { DESCRIPTIONS, descriptionOf } from "./descriptions.ts";

const PACKAGES = [
  "api",
  "apimachinery.pkg.apis",
  "apiextensions-apiserver.pkg.apis",
  "kube-aggregator.pkg.apis",
];

it("descriptions refer only to existing types and fields", () => {
  const schema = loadSchema();
  const fieldsOf = (type: string) =>
    PACKAGES.map((name) => schema.typeOf(`io.k8s.${name}.${type}`)).find(Boolean)?.fields;
  for (const [type, sentences] of DESCRIPTIONS) {
    const known = ["", ...Object.keys(fieldsOf(type) ?? {})];
    expect([type, Object.keys(sentences).filter((field) => !known.includes(field))]).toEqual([
      type,
      [],
    ]);
    expect(fieldsOf(type)).toBeDefined();
  }
  expect(descriptionOf("io.k8s.api.apps.v1.DeploymentSpec", "replicas")).toContain("Default: 1");
});

it("every kind has a description", () => {
  const schema = loadSchema();
  const silent = BUILT_IN_KINDS.filter(
    (kind) => descriptionOf(schema.typeNameOf(kind) ?? "") === undefined,
  );
  expect(silent.map(({ group, kind }) => `${group} ${kind}`)).toEqual([]);
});
