// @ts-check
/** All generated pages and sections of the docs. This module imports built packages. */
import { readFileSync } from "node:fs";
import { format } from "oxfmt";
import { storeFlagsPage } from "../../../packages/kv/dist/config/store-flags-page.js";
import { root } from "../../lib/prepare.mjs";
import { readRecord } from "../../verify/release/record.mjs";
import { commandsPage } from "./commands-page.mjs";
import { chartFiles, figureSections } from "./figure-sections.mjs";
import { libraryPages } from "./library-pages.mjs";
import { withSections } from "./markdown.mjs";
import { mutantsPage } from "./mutants-page.mjs";
import { namesPage } from "./names-page.mjs";
import { recordPage } from "./record-page.mjs";
import { unappliedFieldsTable } from "./unapplied-fields.mjs";

const PAGES_WITH_FIGURES = [
  "README.md",
  "docs/reference/conformance.md",
  "docs/reference/performance.md",
  "docs/reference/limits.md",
  "docs/contribute/benchmarks.md",
];

/** Returns path → formatted text, and writes nothing. */
export async function docPages() {
  const record = readRecord(root);
  const pages = libraryPages()
    .set("docs/reference/commands.md", await commandsPage())
    .set("docs/reference/flags.md", storeFlagsPage())
    .set("docs/reference/names.md", namesPage())
    .set("docs/reference/release-record.md", recordPage(record))
    .set("docs/contribute/mutants.md", mutantsPage());
  const figures = figureSections(record);
  for (const path of PAGES_WITH_FIGURES) pages.set(path, withSections(read(path), figures));
  const fieldsPage = "docs/reference/unapplied-fields.md";
  pages.set(fieldsPage, withSections(read(fieldsPage), { fields: unappliedFieldsTable() }));

  const { printWidth } = JSON.parse(read(".oxfmtrc.json"));
  for (const [path, text] of pages) {
    const { code, errors } = await format(path, text, { printWidth });
    if (errors[0]) throw new Error(`Cannot format ${path}: ${errors[0].message}`);
    pages.set(path, code);
  }
  return new Map([...pages, ...chartFiles(record)]);
}

/** @param {string} path */
function read(path) {
  return readFileSync(`${root}${path}`, "utf8");
}
