import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { shareShapes, withSharedShapes, withSharedShapesAsPrinted } from "./shared-shapes.mjs";

const folders = [];
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true });
});

test("rewrites only object literals that start with a spread and have more members", () => {
  expect(withSharedShapes("f({ ...a, b: 1 })")).toBe("f({ ...undefined, ...a, b: 1 })");
  expect(withSharedShapes("x = {\n  ...a,\n  b: { ...c(), d },\n};")).toBe(
    "x = {\n  ...undefined, ...a,\n  b: { ...undefined, ...c(), d },\n};",
  );
  for (const other of ["({ ...a })", "({ b, ...a })", "[...a, 1]", "'{ ...a, b }'"])
    expect(withSharedShapes(other)).toBe(other);
  const once = withSharedShapes("({ ...a, b })");
  expect(withSharedShapes(once)).toBe(once);
});

test("rewrites the bundler's output in the same way, without a parser", () => {
  const code = "f({\n\t...a,\n\tb: [{\n\t\t...c,\n\t\td\n\t}]\n}, { ...e });\n";
  const better = withSharedShapesAsPrinted(code);
  expect(better).toBe(withSharedShapes(code));
  expect(better).not.toBe(code);
  expect(withSharedShapesAsPrinted(better)).toBe(better);
});

test("objects that are created the same way share a hidden class", () => {
  const make = withSharedShapes("const make = (one, b) => ({ ...one, b });");
  const code = `${make}
    const some = { a: 1 };
    console.log(%HaveSameMap(make(some, 1), make(some, 2)), JSON.stringify(make(some, 3)));`;
  const { stdout, stderr } = spawnSync(process.execPath, ["--allow-natives-syntax", "-e", code], {
    encoding: "utf8",
  });
  expect(`${stdout}${stderr}`).toBe('true {"a":1,"b":3}\n');
});

test("rewrites only recently changed programs", () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-shapes-"));
  folders.push(folder);
  const code = "({ ...a, b })";
  for (const name of ["old.js", "young.js", "young.txt"]) writeFileSync(join(folder, name), code);
  utimesSync(join(folder, "old.js"), new Date(1_000), new Date(1_000));
  expect(shareShapes(folder, 2_000)).toBe(true);
  const read = (name) => readFileSync(join(folder, name), "utf8");
  const better = "({ ...undefined, ...a, b })";
  expect(["old.js", "young.js", "young.txt"].map(read)).toEqual([code, better, code]);
  shareShapes(folder);
  expect(read("old.js")).toBe(better);
  // A rewritten program must keep its old modification time, or every build would process it again.
  rmSync(join(folder, "young.js"));
  expect(shareShapes(folder, 2_000)).toBe(false);
});
