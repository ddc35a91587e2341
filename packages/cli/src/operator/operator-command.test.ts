import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { typeCommand } from "@sagong/base/testing";
import { afterAll, expect, it } from "vitest";
import { operatorCommand } from "./operator-command.ts";

const folder = mkdtempSync(join(tmpdir(), "sagong-operator-"));
afterAll(() => rmSync(folder, { recursive: true }));

const type = (name: string, code: string, ...flags: string[]) => {
  const path = join(folder, name);
  writeFileSync(path, code);
  return typeCommand(operatorCommand, ["manifests", path, ...flags]);
};

/** A controller in the form in which a module of the package would export it. */
const SITES = `{
  name: "sites.example.com",
  kind: { group: "example.com", version: "v1", resource: "sites", kind: "Site", definition: { metadata: { name: "sites.example.com" } } },
  options: { owns: ["Secret"] },
  run: async () => {},
}`;

it("`operator manifests` writes manifests for the controllers that a file exports", async () => {
  const { code, out } = await type("site.mjs", `export const sites = ${SITES};`, "--name=web");
  expect(code).toBe(0);
  expect(out.match(/^kind: .*$/gm)).toContain("kind: ClusterRole");
  expect(out).toContain("name: web");
});

it("`operator manifests` explains what the file must export", async () => {
  const { code, err } = await type("empty.mjs", "export const sites = 1;");
  expect(code).toBe(1);
  expect(err).toMatch(/empty\.mjs has no controller: expected "export const sites = controller/);
});
