// @ts-check
/**
 * Writes all generated code (`gen/` folders) and the generated parts of the docs. With `--check` it
 * writes nothing, and fails if a file is out of date.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { cacheCompiledCode } from "./lib/prepare.mjs";
import { descriptorModules } from "./generate/descriptors.mjs";
import { kubernetesTypes } from "./generate/kubernetes-types.mjs";
import { protoModules } from "./generate/proto.mjs";
import { versionModule } from "./generate/version.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const check = process.argv.includes("--check");

cacheCompiledCode();
let stale = 0;
write(versionModule());
write(new Map([...protoModules(), ...descriptorModules(), ...kubernetesTypes()]));
// Imported late: the docs are made from the packages, with the files that were just written.
const { docPages } = await import("./generate/docs/pages.mjs");
write(await docPages());
if (check && stale > 0) {
  console.error("Generated files are not current: run `npm run generate`");
  process.exit(1);
}

/** @param {ReadonlyMap<string, string>} files */
function write(files) {
  for (const [path, text] of files) {
    const full = `${root}${path}`;
    if (read(full) === text) continue;
    stale++;
    if (check) {
      console.error(`${path} is not current`);
    } else {
      mkdirSync(dirname(full), { recursive: true });
      writeFileSync(full, text);
      console.log(`wrote ${path}`);
    }
  }
}

/** @param {string} path */
function read(path) {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code === "ENOENT") return undefined;
    throw error;
  }
}
