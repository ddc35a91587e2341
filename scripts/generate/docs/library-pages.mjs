// @ts-check
/** The reference of each entry of the package, from its declaration files. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as ts from "typescript/sync";
import { writeDeclarations } from "../../build/bundle/write-declarations.mjs";
import { root } from "../../lib/prepare.mjs";
import { GENERATED_NOTE } from "./markdown.mjs";

/** @typedef {{ name: string, isValue: boolean, declarations: string }} Export */

/** Links to the hand-written pages of each entry. @type {Readonly<Record<string, string>>} */
const GUIDES = {
  sagong: "[embedding](../../develop/embedding.md)",
  "sagong/client":
    "the clients for [the store](../../store/client.md) and [Kubernetes](../../develop/kubernetes-client.md)",
  "sagong/testing": "[a cluster in a test](../../develop/testing.md)",
  "sagong/operator": "[write an operator](../../develop/operators.md)",
};

/** @returns {Map<string, string>} path → text */
export function libraryPages() {
  const folder = mkdtempSync(`${tmpdir()}/sagong-library-`);
  writeDeclarations(folder);
  const entries = entryFiles(folder);
  const config = `${folder}/tsconfig.json`;
  const compilerOptions = { module: "nodenext", noLib: true, types: [] };
  writeFileSync(config, JSON.stringify({ compilerOptions, files: [...entries.values()] }));
  const api = new ts.API({ cwd: folder });
  try {
    const project = assertDefined(
      api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config),
    );
    return new Map(
      [...entries].map(([entry, file]) => [
        `docs/reference/library/${entry.replace("sagong/", "")}.md`,
        pageOf(entry, exportsOf(project, file)),
      ]),
    );
  } finally {
    api.close();
    rmSync(folder, { recursive: true });
  }
}

/** The name that users import → its declaration file. @param {string} folder */
function entryFiles(folder) {
  /** @type {{ exports: Record<string, { types: string }> }} */
  const manifest = JSON.parse(readFileSync(`${root}package.json`, "utf8"));
  return new Map(
    Object.entries(manifest.exports)
      .filter(([, target]) => typeof target !== "string")
      .map(([entry, { types }]) => [
        entry.replace(".", "sagong"),
        types.replace("./dist/types", folder),
      ]),
  );
}

/** @param {ts.Project} project @param {string} file @returns {Export[]} */
function exportsOf({ checker, program }, file) {
  const module = assertDefined(
    checker.getSymbolAtLocation(assertDefined(program.getSourceFile(file))),
  );
  return checker.getExportsOfModule(module).map((alias) => {
    const symbol = alias.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(alias) : alias;
    if (symbol.declarations.length === 0)
      throw new Error(`Cannot find the declaration of ${alias.name} in ${file}`);
    const texts = symbol.declarations.map((handle) =>
      statementText(assertDefined(handle.resolve())),
    );
    return {
      name: alias.name,
      isValue: (symbol.flags & ts.SymbolFlags.Value) !== 0,
      declarations: texts.join("\n").replaceAll(` ${symbol.name} `, ` ${alias.name} `),
    };
  });
}

/**
 * Returns the top-level statement of a declaration with its last doc comment. Earlier comments
 * describe the file.
 * @param {import("typescript/ast").Node} declaration
 */
function statementText(declaration) {
  const source = declaration.getSourceFile();
  const { pos, end } = assertDefined(source.statements.find((one) => one.end >= declaration.end));
  const text = source.text.slice(pos, end).trim();
  return text
    .slice(Math.max(0, text.lastIndexOf("\n/**")))
    .replace(/^(?:export )?(?:declare )?(?=[a-z])/m, "")
    .replaceAll(/^ *#private;\n/gm, "")
    .trim();
}

/** @param {string} entry @param {readonly Export[]} exports */
function pageOf(entry, exports) {
  const sorted = exports.toSorted((a, b) => a.name.localeCompare(b.name, "en"));
  const part = (/** @type {string} */ title, /** @type {boolean} */ isValue) => [
    `## ${title}`,
    ...sorted
      .filter((one) => one.isValue === isValue)
      .map(({ name, declarations }) => `### ${name}\n\n\`\`\`ts\n${declarations}\n\`\`\``),
  ];
  return [
    `# \`${entry}\``,
    GENERATED_NOTE,
    `All exports of \`${entry}\`. For examples, see ${assertDefined(GUIDES[entry])}.`,
    ...part("Functions, classes and constants", true),
    ...part("Types", false),
  ].join("\n\n");
}

/** @template T @param {T | undefined} value @returns {T} */
function assertDefined(value) {
  if (value === undefined) throw new Error("Cannot read the exports of the package");
  return value;
}
