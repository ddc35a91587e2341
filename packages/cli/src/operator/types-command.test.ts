import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { typeCommand } from "@sagong/base/testing";
import { afterAll, expect, it } from "vitest";
import { typesCommand } from "./types-command.ts";

const folder = mkdtempSync(join(tmpdir(), "sagong-types-"));
afterAll(() => rmSync(folder, { recursive: true }));

const type = (manifest: string) => {
  const path = join(folder, "kinds.yaml");
  writeFileSync(path, manifest);
  return typeCommand(typesCommand, [path]);
};

it("`types` generates types for the definitions in a manifest", async () => {
  const { code, out } = await type(`
apiVersion: v1
kind: Namespace
metadata: { name: widgets }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Widget, plural: widgets }
  versions: [{ name: v1, served: true, storage: true }]
`);
  expect(code).toBe(0);
  expect(out).toContain("export interface Widget extends KubeObject {}");
});

const definition = (kind: string, name: string = "widgets.example.com"): string =>
  JSON.stringify({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name },
    spec: { group: "example.com", names: { kind, plural: "widgets" }, versions: [{ name }] },
  });

it("`types` rejects a kind whose name contains code", async () => {
  const { code, out, err } = await type(definition("W {}; run(); interface X"));
  expect({ code, out }).toEqual({ code: 1, out: "" });
  expect(err).toContain('spec.names.kind is "W {}; run(); interface X", expected up to 63 letters');
});

it("`types` prevents names from breaking out of comments and strings", async () => {
  const { out } = await type(definition("My-Widget", 'a */ run("\n"); /*'));
  expect(out).toContain("export interface My_Widget extends");
  expect(out.replaceAll(/"(?:[^"\\\n]|\\.)*"|\/\*[^]*?\*\//g, "")).not.toContain("run");
});

it("`types` reports that a manifest contains no definitions", async () => {
  const { code, err } = await type("{ apiVersion: v1, kind: Namespace, metadata: { name: a } }");
  expect(code).toBe(1);
  expect(err).toContain("kinds.yaml: expected a CustomResourceDefinition");
});
