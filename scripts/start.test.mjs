// @ts-check
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

/**
 * The names of all modules that a script may load, except for the scripts beside it.
 * @param {URL} script
 * @param {RegExp} pattern
 * @returns {readonly string[]}
 */
function modulesOf(script, pattern = /(?:from |await import\()"([^"]+)"/g) {
  const imports = readFileSync(script, "utf8").matchAll(pattern);
  return [...imports].flatMap(([, name = ""]) =>
    name.startsWith(".") ? modulesOf(new URL(name, script), pattern) : name,
  );
}

it("`npm start` loads no library, because its process lives as long as the cluster", () => {
  const modules = modulesOf(new URL("start.mjs", import.meta.url));
  expect(modules).toContain("node:child_process");
  expect(modules.filter((name) => !name.startsWith("node:"))).toEqual([]);
});

it.each(["build/bundle.mjs", "test.mjs", "all.mjs"])(
  "%s loads no library before it has installed them",
  (script) => {
    const modules = modulesOf(new URL(script, import.meta.url), /from "([^"]+)";/g);
    expect(modules).toContain("node:child_process");
    expect(modules.filter((name) => !name.startsWith("node:"))).toEqual([]);
  },
);
