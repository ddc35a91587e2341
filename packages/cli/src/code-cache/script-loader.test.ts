import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { CodeCache } from "./code-cache.js";
import { ScriptLoader } from "./script-loader.js";

it("ScriptLoader imports packages and local modules as Node.js does", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-script-loader-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const answer = { text: "" };
  Object.assign(globalThis, { answer });
  onTestFinished(() => void Reflect.deleteProperty(globalThis, "answer"));
  writeFileSync(join(folder, "own.js"), 'const name = "own";\nexport { name };\n');
  writeFileSync(
    join(folder, "main.js"),
    `import path from "node:path";
import { sep } from "node:path";
const { name } = await import("./own.js");
const { default: again, join } = await import("node:path");
answer.text = [name, path === again, join("a", "b") === "a" + sep + "b"].join();
`,
  );
  await new ScriptLoader(new CodeCache(join(folder, "cache"), process.version)).run(
    join(folder, "main.js"),
  );
  expect(answer.text).toBe("own,true,true");
});

it("ScriptLoader reports a missing module with a hint, and loads no part of it", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-script-loader-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const main = join(folder, "main.js");
  writeFileSync(main, 'const load = () => import("./part.js");\nawait load().catch(load);\n');
  writeFileSync(join(folder, "part.js"), 'import { a } from "./gone.js";\nexport { a };\n');
  const loader = new ScriptLoader(new CodeCache(join(folder, "cache"), process.version));
  await expect(loader.run(main)).rejects.toThrow(
    `Cannot load the module ${folder}/gone.js of sagong. If sagong was replaced while it ran, restart it.`,
  );
});
