/** Settings of the documentation site. `npm run site` fills `pages/` first. */
import { readFileSync } from "node:fs";
import { root } from "../scripts/lib/prepare.mjs";
import { sidebarOf } from "../scripts/site/sidebar.mjs";

const { description, version } = JSON.parse(readFileSync(`${root}package.json`, "utf8"));
const sidebar = sidebarOf(readFileSync(`${root}docs/README.md`, "utf8"));
const base = process.env["SITE_BASE"] ?? "/";
const search = `${base}pagefind/pagefind-component-ui`;

export default {
  base,
  root: "pages",
  outDir: "dist",
  title: "Sagong",
  description,
  icon: new URL("../packages/console/src/page/icon.svg", import.meta.url),
  llms: false, // Its buttons link to other hosts.
  sitemap: false, // A sitemap needs the site's address.
  route: { cleanUrls: false }, // Links with .html work on any web server.
  search: false,
  head: [
    `<link rel="stylesheet" href="${search}.css">`,
    `<script defer src="${search}.js"></script>`,
  ],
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
