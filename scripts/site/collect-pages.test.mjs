// @ts-check
import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { root } from "../lib/prepare.mjs";
import { collectPages, sitePathOf } from "./collect-pages.mjs";
import { sidebarOf } from "./sidebar.mjs";

it("collectPages() reaches each page of docs/, and the examples that they link to", () => {
  const files = collectPages(root);
  const unlinked = readdirSync(`${root}docs`, { recursive: true, encoding: "utf8" }).filter(
    (path) => path.endsWith(".md") && !files.has(sitePathOf(`docs/${path}`)),
  );
  expect(unlinked).toEqual([]);
  expect(files.get(sitePathOf("examples/hello/deployment.yaml"))).toContain("kind: Deployment");
});

it("sidebarOf() has each link of docs/README.md", () => {
  const contents = readFileSync(`${root}docs/README.md`, "utf8");
  const links = JSON.stringify(sidebarOf(contents)).match(/"link":/g);
  expect(links?.length).toBe(contents.match(/\]\(/g)?.length);
});
