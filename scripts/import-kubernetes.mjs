// @ts-check
/**
 * Imports the API definitions of a Kubernetes release: rewrites the schema data, regenerates the
 * types, and lists what needs rules. CONTRIBUTING.md describes the step.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { readGoTypes } from "./generate/go-types.mjs";
import { kubernetesTypes } from "./generate/kubernetes-types.mjs";
import { mergeSchema } from "./generate/merge-schema.mjs";

const ROOT = fileURLToPath(new URL("..", import.meta.url));
const SCHEMA = `${ROOT}packages/api/schema/kubernetes.json`;
const SIBLINGS = [
  "apimachinery/pkg/apis/meta/v1",
  "apimachinery/pkg/types",
  "apiextensions-apiserver/pkg/apis/apiextensions/v1",
  "kube-aggregator/pkg/apis/apiregistration/v1",
];

const [release = "", folder = ""] = process.argv.slice(2);
if (!/^1\.\d+$/.test(release)) fail(`RELEASE is "${release}", expected a version such as 1.38`);
const missing = ["api", ...SIBLINGS].find((path) => !existsSync(join(folder, path)));
if (missing) fail(`FOLDER is "${folder}", expected a folder that contains ${missing}`);

const groupVersions = listFiles(join(folder, "api")).filter((path) => /^\w+\/v\w+$/.test(path));
const packages = [...groupVersions.map((path) => `api/${path}`), ...SIBLINGS];
const goTypes = new Map(packages.flatMap((path) => [...readGoTypes(folder, path)]));
const before = JSON.parse(readFileSync(SCHEMA, "utf8"));
const schema = mergeSchema(before, goTypes, release);

// The formatter puts a field on one line only if its first key follows the brace.
writeFileSync(
  SCHEMA,
  JSON.stringify(schema, null, 2).replaceAll(/\{\s+("type": [^{]|"\*")/g, "{$1"),
);
execFileSync(`${ROOT}node_modules/.bin/oxfmt`, [SCHEMA]);
for (const [path, text] of kubernetesTypes()) writeFileSync(`${ROOT}${path}`, text);

for (const { group, version, kind, subresource } of schema.resources.slice(
  before.resources.length,
)) {
  if (!subresource) console.log(`new kind: ${group}/${version} ${kind}`);
}
for (const field of findFieldsWithoutRule()) console.log(`no rule: ${field}`);

/**
 * Finds new fields of stable versions. A field has a rule if one file of rules, or one row of
 * `disabled-fields.ts`, names both the field and its type.
 */
function findFieldsWithoutRule() {
  const source = `${ROOT}packages/api/src/`;
  const files = listFiles(source)
    .filter((path) => /^(?:kinds|types)\/[^.]+\.ts$/.test(path))
    .flatMap((path) => {
      const text = readFileSync(`${source}${path}`, "utf8");
      return path.endsWith("disabled-fields.ts") ? text.split("]") : text;
    })
    .map((text) => new Set(text.split(/\W+/)));
  return Object.entries(schema.types).flatMap(([type, { fields = {} }]) => {
    if (!/\.v\d+\.\w+$/.test(type)) return [];
    const rules = files.filter((words) => words.has(type.slice(type.lastIndexOf(".") + 1)));
    return Object.entries(fields)
      .filter(([name, { since }]) => since === release && !rules.some((words) => words.has(name)))
      .map(([name, { gate }]) => `${type}.${name}${gate ? ` (gate ${gate})` : ""}`);
  });
}

function listFiles(path) {
  return readdirSync(path, { recursive: true, encoding: "utf8" }).toSorted();
}

function fail(message) {
  console.error(`${message}\nUsage: npm run import-kubernetes -- RELEASE FOLDER`);
  process.exit(2);
}
