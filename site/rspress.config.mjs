/** Settings of the documentation site. `npm run site` fills `pages/` first. */
import { readFileSync } from "node:fs";
import { root } from "../scripts/lib/prepare.mjs";
import { sidebarOf } from "../scripts/site/sidebar.mjs";

const { description, version } = JSON.parse(readFileSync(`${root}package.json`, "utf8"));
const sidebar = sidebarOf(readFileSync(`${root}docs/README.md`, "utf8"));

export default {
  root: "pages",
  outDir: "dist",
  title: "Sagong",
  description,
  icon: new URL("../packages/console/src/page/icon.svg", import.meta.url),
  llms: false, // Its buttons link to other hosts.
  globalStyles: `${root}site/style.css`,
  markdown: { link: { checkDeadLinks: true, checkAnchors: true } },
  // A cached page would skip the check of its links.
  builderConfig: { performance: { buildCache: false, printFileSize: false } },
  themeConfig: {
    nav: [
      { text: "Install", link: "/docs/operate/install" },
      { text: "Commands", link: "/docs/reference/commands" },
      { text: "All pages", link: "/docs/", activeMatch: "^/docs/(index.html)?$" },
      { text: version, link: "/CHANGELOG" },
    ],
    sidebar: { "/": [{ text: "Overview", link: "/" }, ...sidebar] },
  },
};
