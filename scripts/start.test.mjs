// @ts-check
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

/**
 * The names of all modules that a script may load, except for the scripts beside it.
 * @param {URL} script
 * @returns {readonly string[]}
 */
function modulesOf(script) {
  const imports = readFileSync(script, "utf8").matchAll(/(?:from |await import\()"([^"]+)"/g);
  return [...imports].flatMap(([, name = ""]) =>
    name.startsWith(".") ? modulesOf(new URL(name, script)) : name,
  );
}

it("`npm start` loads no library, because its process lives as long as the cluster", () => {
  const modules = modulesOf(new URL("start.mjs", import.meta.url));
  expect(modules).toContain("node:child_process");
  expect(modules.filter((name) => !name.startsWith("node:"))).toEqual([]);
});
