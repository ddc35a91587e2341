/** The files of the page, which `scripts/build/build-page.mjs` writes. */
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";

export interface PageFile {
  readonly type: string;
  readonly gzipped: Uint8Array;
}

const SCRIPT = "text/javascript; charset=utf-8";

// Each URL is a literal, so that the bundler finds the file and adds it to the package.
const FILES: Readonly<Record<string, { readonly url: URL; readonly type: string }>> = {
  "/": {
    url: new URL("../../../../node_modules/.cache/sagong-page/console.html", import.meta.url),
    type: "text/html; charset=utf-8",
  },
  "/icon.svg": {
    url: new URL("../../../../node_modules/.cache/sagong-page/icon.svg", import.meta.url),
    type: "image/svg+xml",
  },
  "/console.css": {
    url: new URL("../../../../node_modules/.cache/sagong-page/console.css", import.meta.url),
    type: "text/css; charset=utf-8",
  },
  "/yaml-editor.js": {
    url: new URL("../../../../node_modules/.cache/sagong-page/yaml-editor.js", import.meta.url),
    type: SCRIPT,
  },
  "/pod-terminal.js": {
    url: new URL("../../../../node_modules/.cache/sagong-page/pod-terminal.js", import.meta.url),
    type: SCRIPT,
  },
  "/draw-plot.js": {
    url: new URL("../../../../node_modules/.cache/sagong-page/draw-plot.js", import.meta.url),
    type: SCRIPT,
  },
  "/topology-graph.js": {
    url: new URL("../../../../node_modules/.cache/sagong-page/topology-graph.js", import.meta.url),
    type: SCRIPT,
  },
  "/shared.js": {
    url: new URL("../../../../node_modules/.cache/sagong-page/shared.js", import.meta.url),
    type: SCRIPT,
  },
  "/console.js": {
    url: new URL("../../../../node_modules/.cache/sagong-page/console.js", import.meta.url),
    type: SCRIPT,
  },
};

const read = new Map<string, PageFile>();

/** Returns undefined for an unknown path. Each file is read once. */
export function pageFile(path: string): PageFile | undefined {
  const known = read.get(path);
  const found = Object.hasOwn(FILES, path) ? FILES[path] : undefined;
  if (known || !found) return known;
  const file = { type: found.type, gzipped: gzipSync(readFileSync(found.url)) };
  read.set(path, file);
  return file;
}
