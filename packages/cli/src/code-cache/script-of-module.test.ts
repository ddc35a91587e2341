import { runInThisContext } from "node:vm";
import { expect, it } from "vitest";
import { moduleToScript } from "./script-of-module.js";

const MODULE = `import { sep as slash, join } from "node:path";
import * as os from "node:os";
import fs from "node:fs";
const url = import.meta.url;
function later() {
	return import("./later.js");
}
export { slash as a, join, os, fs, url, later };`;

it("moduleToScript() keeps imports, exports, dynamic imports and line numbers", async () => {
  const script = moduleToScript(MODULE);
  expect(script.split("\n").findIndex((line) => line.startsWith("function later"))).toBe(4);
  const exports: Record<string, unknown> = {};
  const require = (id: string): unknown => ({ id, sep: "/", join: `join of ${id}` });
  const later = async (id: string): Promise<unknown> => `module ${id}`;
  runInThisContext(script)(exports, require, later, "file:///module.js");
  expect(exports).toMatchObject({
    a: "/",
    join: "join of node:path",
    os: { id: "node:os" },
    fs: { id: "node:fs" },
    url: "file:///module.js",
  });
  expect(await (exports["later"] as () => unknown)()).toBe("module ./later.js");
});

it("moduleToScript() supports top-level await in a module without exports", async () => {
  const order: string[] = [];
  const require = (): unknown => ({ order });
  const code = 'import { order } from "./order.js";\nawait 0;\norder.push("end");\nexport {};';
  const end = runInThisContext(moduleToScript(code))({}, require);
  order.push("begun");
  await end;
  expect(order).toEqual(["begun", "end"]);
});

it("moduleToScript() supports re-exports", () => {
  const exports = {};
  const script = moduleToScript('export { n as name, t } from "./other.js";');
  runInThisContext(script)(exports, (id: string) => ({ n: `n of ${id}`, t: "t" }));
  expect(exports).toEqual({ name: "n of ./other.js", t: "t" });
});

it("moduleToScript() supports an import without names", () => {
  expect(moduleToScript('import "node:crypto";\n')).toContain('$require("node:crypto");');
});

it("moduleToScript() rejects an unsupported import", () => {
  expect(() => moduleToScript('import a, { b } from "./c.js";\n')).toThrow(
    'expected an import on one line, got: import a, { b } from "./c.js";',
  );
});

it("moduleToScript() imports and exports a value with the name as", () => {
  const exports = {};
  const script = moduleToScript('import { a, as as b } from "./x.js";\nexport { a as as, b };');
  runInThisContext(script)(exports, () => ({ a: 1, as: 2 }));
  expect(exports).toEqual({ as: 1, b: 2 });
});
