// @ts-check
/**
 * Lets similar objects share a hidden class. In Node 20, V8 gives each result of `{ ...one, more }`
 * a new hidden class. This takes 1.5 µs instead of 0.1 µs, creates garbage that only a full
 * collection removes, and prevents V8 from optimizing code that reads such objects.
 * `{ ...undefined, ...one, more }` creates the same object property by property from the empty
 * object, so that V8 finds the existing classes again (docs/decisions/0019).
 */
import { readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseAst } from "rolldown/parseAst";

const SPREAD = "...undefined, ";
/** Folder of the web console's page, which runs in browsers with a newer V8. */
const PAGE = "page/";
/** A quick check, so that only programs with an object that begins with a spread are parsed. */
const BEGINS_WITH_SPREAD = /\{\s*\.\.\./;

/**
 * Returns the program with its object literals rewritten. Line numbers stay the same.
 * @param {string} code JavaScript
 */
export function withSharedShapes(code) {
  if (!BEGINS_WITH_SPREAD.test(code)) return code;
  let [text, done] = ["", 0];
  for (const start of findLeadingSpreads(parseAst(code)).toSorted((a, b) => a - b)) {
    text += code.slice(done, start) + SPREAD;
    done = start;
  }
  return text + code.slice(done);
}

/**
 * Like `withSharedShapes()`, but for the bundler's output and a hundred times faster. It relies on
 * the bundler putting each property on its own line if there are several.
 * @param {string} code JavaScript
 */
export function withSharedShapesAsPrinted(code) {
  return code.replaceAll(/\{\n\t+(?=\.\.\.(?!undefined,))/g, `$&${SPREAD}`);
}

/**
 * Rewrites the programs below `folder` that were changed at `sinceMs` or later. Returns whether
 * there are any. They keep their modification times, so that the next run does not find them again.
 * @param {string} folder
 * @param {number} [sinceMs]
 */
export function shareShapes(folder, sinceMs = 0) {
  let isChanged = false;
  for (const path of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
    if (!path.endsWith(".js") || path.startsWith(PAGE)) continue;
    const file = join(folder, path);
    const { atime, mtime, mtimeMs } = statSync(file);
    if (mtimeMs < sinceMs) continue;
    isChanged = true;
    const code = readFileSync(file, "utf8");
    const better = withSharedShapes(code);
    if (better === code) continue;
    writeFileSync(file, better);
    utimesSync(file, atime, mtime);
  }
  return isChanged;
}

/**
 * Positions of all objects that begin with a spread and have further properties.
 * @param {unknown} node
 * @param {number[]} [starts]
 */
function findLeadingSpreads(node, starts = []) {
  if (typeof node !== "object" || node === null) return starts;
  if ("type" in node && node.type === "ObjectExpression" && "properties" in node) {
    const [first, second] = /** @type {any[]} */ (node.properties);
    const isSpread = second && first.type === "SpreadElement";
    if (isSpread && first.argument.name !== "undefined") starts.push(first.start);
  }
  for (const child of Object.values(node)) findLeadingSpreads(child, starts);
  return starts;
}
