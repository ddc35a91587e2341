// @ts-check
/** Parts of the generated pages. The formatter aligns their tables afterwards. */
import { readFileSync } from "node:fs";
import { format } from "oxfmt";
import { root } from "../../lib/prepare.mjs";

export const GENERATED_NOTE = "<!-- Written by npm run generate. Do not edit. -->";

/**
 * @param {readonly string[]} head a title that ends with a colon aligns its column to the right
 * @param {readonly (readonly string[])[]} rows
 */
export function table(head, rows) {
  const titles = head.map((title) => title.replace(/:$/, ""));
  const rule = head.map((title) => (title.endsWith(":") ? "--:" : "---"));
  return [titles, rule, ...rows]
    .map((row) => `| ${row.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`)
    .join("\n");
}

/**
 * Replaces the text between `<!-- generated: NAME -->` and `<!-- end -->` in a hand-written page.
 * @param {string} page
 * @param {Readonly<Record<string, string>>} sections by name; the page keeps its other sections
 */
export function withSections(page, sections) {
  return page.replaceAll(/<!-- generated: (\S+) -->[^]*?<!-- end -->/g, (old, name) =>
    name in sections ? `<!-- generated: ${name} -->\n\n${sections[name]}\n\n<!-- end -->` : old,
  );
}

/** @param {string} page */
export async function formatPage(page) {
  const { printWidth } = JSON.parse(readFileSync(`${root}.oxfmtrc.json`, "utf8"));
  const { code, errors } = await format("page.md", page, { printWidth });
  if (errors[0]) throw new Error(`Cannot format "${page.split("\n")[0]}": ${errors[0].message}`);
  return code;
}
