// @ts-check
/** Parts of the generated pages. The formatter aligns their tables afterwards. */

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
 * @param {Readonly<Record<string, string>>} sections by name
 */
export function withSections(page, sections) {
  return page.replaceAll(/<!-- generated: (\S+) -->[^]*?<!-- end -->/g, (_, name) => {
    const text = sections[name];
    if (text === undefined) {
      const known = Object.keys(sections).join(", ");
      throw new Error(`Cannot generate the section ${name}: expected one of ${known}`);
    }
    return `<!-- generated: ${name} -->\n\n${text}\n\n<!-- end -->`;
  });
}
