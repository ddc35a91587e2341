/** The compiler's messages for an operator's typical typos. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { writeDeclarations } from "../../../../scripts/build/bundle/write-declarations.mjs";

const ROOT = resolve(import.meta.dirname, "../../../..");
const PROGRAM = `
import type { ToolsWithList } from "./operator/index.js";
declare const { own, list }: ToolsWithList;
await own({ kind: "Deployment", spec: { replica: 1, selector: {}, template: {} } });
await own({ kind: "Secret", strinData: {} });
await own({ kind: "Service", spec: { ports: [{ port: "80" }] } });
await list("Pod", { labelSelecter: "a" });
await own({ apiVersion: "example.com/v1", kind: "Other", spec: { any: 1 } });
`;

it("the compiler names a wrong field", () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-type-errors-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeDeclarations(folder);
  writeFileSync(join(folder, "typos.mts"), PROGRAM);
  const tsc = join(ROOT, "node_modules/typescript/bin/tsc");
  const flags = ["--noEmit", "--strict", "--skipLibCheck", "--module", "nodenext"];
  const how = { cwd: folder, encoding: "utf8" } as const;
  const { stdout } = spawnSync(process.execPath, [tsc, ...flags, "typos.mts"], how);
  expect(stdout.split(/^(?=typos)/m)).toEqual([
    expect.stringMatching(/'replica' does not exist.*Did you mean to write 'replicas'/),
    expect.stringContaining("'strinData' does not exist"),
    expect.stringContaining("Type 'string' is not assignable to type 'number'"),
    expect.stringContaining("'labelSelecter' does not exist"),
  ]);
});
