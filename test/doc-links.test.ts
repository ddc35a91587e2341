/** Links and source paths in the docs lead to files and headings that exist. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { repositoryRoot } from "./support/repository-root.ts";

const root = repositoryRoot();
const pages = readdirSync(root)
  .concat(
    readdirSync(`${root}/docs`, { recursive: true, encoding: "utf8" }).map(
      (path) => `docs/${path}`,
    ),
  )
  .filter((path) => path.endsWith(".md"));

it("each relative link leads to a file, and to a heading if it names one", () => {
  const broken = pages.flatMap((page) =>
    [...proseOf(page).matchAll(/\]\(([^\s):#]*)(?:#([^\s)]+))?\)/g)]
      .filter(([, file = "", anchor]) => {
        const target = file === "" ? page : join(dirname(page), file);
        if (!existsSync(join(root, target))) return true;
        return anchor !== undefined && !anchorsOf(target).includes(anchor);
      })
      .map(([link]) => `${page}: ${link}`),
  );
  expect(broken).toEqual([]);
});

it("each path under packages/, scripts/ or test/ that the docs mention exists", () => {
  const missing = pages.flatMap((page) =>
    (proseOf(page).match(/(?<=`)(?:packages|scripts|test)\/[\w./-]+(?=`)/g) ?? [])
      .filter((path) => !existsSync(join(root, path)))
      .map((path) => `${page}: ${path}`),
  );
  expect(missing).toEqual([]);
});

it("each file that a design chapter names below its package exists", () => {
  const paths = pages.flatMap((page) => {
    const text = proseOf(page);
    const base = /Paths in this chapter are below `(\S+)`/.exec(text)?.[1];
    return base ? (text.match(/(?<=`)[\w/-]+\.ts(?=`)/g) ?? []).map((one) => `${base}/${one}`) : [];
  });
  expect(paths).not.toEqual([]);
  expect(paths.filter((path) => !existsSync(join(root, path)))).toEqual([]);
});

/** Returns the page without its code blocks. */
function proseOf(page: string): string {
  return readFileSync(join(root, page), "utf8").replaceAll(/^ *```[^]*?^ *```$/gm, "");
}

/** Returns the anchors that GitHub gives the page's headings. */
function anchorsOf(page: string): readonly string[] {
  return (proseOf(page).match(/(?<=^#+ ).*/gm) ?? []).map((heading) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\w -]/g, "")
      .replaceAll(" ", "-"),
  );
}
