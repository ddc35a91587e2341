// @ts-check
/** All generated pages and sections of the docs. This module imports built packages. */
import { readFileSync } from "node:fs";
import { storeFlagsPage } from "../../../packages/kv/src/config/store-flags-page.ts";
import { root } from "../../lib/prepare.mjs";
import { commandsPage } from "./commands-page.mjs";
import { libraryPages } from "./library-pages.mjs";
import { formatPage, withSections } from "./markdown.mjs";
import { namesPage } from "./names-page.mjs";
import { unappliedFieldsTable } from "./unapplied-fields.mjs";

/** Returns path → formatted text, and writes nothing. */
export async function docPages() {
  const pages = libraryPages()
    .set("docs/reference/commands.md", await commandsPage())
    .set("docs/reference/flags.md", storeFlagsPage())
    .set("docs/reference/names.md", namesPage());
  const fieldsPage = "docs/reference/unapplied-fields.md";
  pages.set(fieldsPage, withSections(read(fieldsPage), { fields: unappliedFieldsTable() }));

  for (const [path, text] of pages) pages.set(path, await formatPage(text));
  return pages;
}

/** @param {string} path */
function read(path) {
  return readFileSync(`${root}${path}`, "utf8");
}
