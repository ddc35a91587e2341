/**
 * Rewrites a module of the package as a script, because Node.js 20 cannot cache the compiled code of modules. The
 * bundler writes each import and export on a line of its own, the imports first and the exports last. No exported
 * variable changes later. Line numbers stay the same.
 */

const IMPORT = /^import (?:\* as (\S+)|(\w+)|\{ (.*) \}) from ("[^"]+");$/;
/** Text inside string literals does not match, because the bundler writes quotes there as `\\"`. */
const ONLY_IN_MODULES = /\bimport(?:\("|\.meta\.url\b)/g;
const EXPORTS = /(?:^|\n)export \{([^}]*)\}(?: from ("[^"]+"))?;\s*$/;

/**
 * Returns a function expression with the parameters `$exports`, `$require`, `$import` and `$url`.
 * The function is asynchronous if the module exports nothing, because only such a module may use `await`.
 */
export function moduleToScript(code: string): string {
  let header = "";
  let start = 0;
  while (code.startsWith("import ", start)) {
    const end = code.indexOf("\n", start);
    header += `${importToRequire(code.slice(start, end))}\n`;
    start = end + 1;
  }
  const exported = EXPORTS.exec(code);
  const body = code
    .slice(start, exported?.index)
    .replaceAll(ONLY_IN_MODULES, rewriteImportExpression);
  const assignments = rewriteExportList(exported?.[1], exported?.[2]);
  const kind = assignments === "" ? "async function" : "function";
  return `(${kind} ($exports, $require, $import, $url) { "use strict"; ${header}${body}\n${assignments}\n})`;
}

function rewriteImportExpression(match: string): string {
  return match === "import.meta.url" ? "$url" : '$import("';
}

function importToRequire(line: string): string {
  // The bundler leaves such an import if it has removed all uses of a module of Node.js.
  const [, bare] = /^import ("[^"]+");$/.exec(line) ?? [];
  if (bare !== undefined) return `$require(${bare});`;
  const [, namespace, whole, names = "", source] = IMPORT.exec(line) ?? [];
  if (source === undefined) throw new Error(`expected an import on one line, got: ${line}`);
  // The bundler's short names include `as` itself, so each name is rewritten on its own.
  const fields = names.split(", ").map((name) => name.replace(" as ", ": "));
  const target = namespace ?? whole ?? `{ ${fields.join(", ")} }`;
  return `const ${target} = $require(${source});`;
}

/** For a re-export, `source` is the module that the values come from. */
function rewriteExportList(list = "", source?: string): string {
  const names = list.trim() === "" ? [] : list.trim().split(", ");
  const prefix = source === undefined ? "" : `$require(${source}).`;
  return names
    .map((name) => name.split(" as "))
    .map(([name = "", as = name]) => `$exports.${as} = ${prefix}${name};`)
    .join(" ");
}
