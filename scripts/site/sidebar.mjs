// @ts-check
import { join } from "node:path";
import { sitePathOf } from "./collect-pages.mjs";

/** Returns the site's navigation, with a group for each heading. @param {string} contents docs/README.md */
export function sidebarOf(contents) {
  const [, ...sections] = contents.split(/^## /m);
  return sections.map((section) => {
    const [own = "", ...subsections] = section.split(/^### /m);
    const group = groupOf(own);
    return { ...group, items: [...group.items, ...subsections.map(groupOf)] };
  });
}

/** @param {string} section */
function groupOf(section) {
  const items = [...section.matchAll(/^- \[(.+?)\]\((.+?)\)/gm)].map(
    ([, title = "", link = ""]) => ({
      text: title.replaceAll("`", ""),
      link: `/${sitePathOf(join("docs", link)).replace(/(?:index)?\.md$/, "")}`,
    }),
  );
  return { text: section.slice(0, section.indexOf("\n")), collapsed: true, items };
}
