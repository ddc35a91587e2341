import { expect, it } from "vitest";
import { mergeChunks } from "./merge-chunks.mjs";

/**
 * @param {string} name
 * @param {{ imports?: readonly string[], length?: number, isEntry?: boolean }} options
 */
function chunk(name, { imports = [], length = 1_000, isEntry = false }) {
  const code = imports.map((other) => `import { t as x } from "./${other}.js";\n`).join("");
  const id = `/${name}.ts`;
  return {
    fileName: `chunks/${name}.js`,
    code: code.padEnd(length),
    moduleIds: [id],
    facadeModuleId: isEntry ? id : null,
  };
}

/** @param {readonly ReturnType<typeof chunk>[]} chunks */
function mergeForTest(chunks) {
  return mergeChunks(chunks).map((part) => part.map(({ moduleIds: [id] }) => id).join(" "));
}

it("mergeChunks() merges small chunks, and chunks that the same entries load", () => {
  const chunks = [
    chunk("get", { isEntry: true, imports: ["table", "kinds", "bytes"] }),
    chunk("apply", { isEntry: true, imports: ["kinds", "bytes"] }),
    chunk("table", {}),
    chunk("kinds", { length: 500_000 }),
    chunk("bytes", { length: 300_000 }),
  ];
  expect(mergeForTest(chunks)).toHaveLength(1);
});

it("mergeChunks() does not merge large code that only some entries load, even indirectly", () => {
  const chunks = [
    chunk("get", { isEntry: true, imports: ["bytes"] }),
    chunk("apply", { isEntry: true, imports: ["bytes", "patch"] }),
    chunk("bytes", {}),
    chunk("patch", { imports: ["kinds"] }),
    chunk("kinds", { length: 500_000 }),
  ];
  expect(mergeForTest(chunks)).toEqual(["/bytes.ts", "/patch.ts /kinds.ts"]);
});

it("mergeChunks() creates no import cycle", () => {
  const chunks = [
    chunk("get", { isEntry: true, imports: ["first"] }),
    chunk("first", { imports: ["apply"] }),
    chunk("apply", { isEntry: true, imports: ["last"] }),
    chunk("last", {}),
  ];
  expect(mergeForTest(chunks)).toEqual(["/first.ts", "/last.ts"]);
});

it("mergeChunks() keeps Kubernetes out of sagong store", () => {
  const facadeModuleId = "/packages/cli/src/commands/store.ts";
  const store = (/** @type {string} */ name) => ({
    ...chunk("store", { imports: [name] }),
    facadeModuleId,
  });
  const others = [
    chunk("get", { isEntry: true, imports: ["bytes", "kinds"] }),
    chunk("bytes", {}),
    { ...chunk("kinds", {}), moduleIds: ["/packages/api/src/kinds.ts"] },
  ];
  expect(mergeForTest([store("bytes"), ...others])).toHaveLength(2);
  expect(() => mergeForTest([store("kinds"), ...others])).toThrow("api/src/kinds.ts");
});
