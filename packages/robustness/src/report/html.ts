/**
 * Renders a run as a single self-contained HTML file: the page of `page/`, with the run's shapes.
 *
 * X1 no text of a run is interpreted as markup: the page contains it as JSON without `<`, and only
 * displays it as text.
 * X2 the page loads nothing, and only runs its own script: its policy names that script and the
 * style by their hashes, and allows no other source.
 */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import type { RecordedRun } from "./recorded-run.ts";
import { timelineOf } from "./timeline.ts";

export function renderHtml(run: RecordedRun): string {
  const script = bundle();
  const style = readFileSync(new URL("./page/timeline.css", import.meta.url), "utf8");
  const policy = `default-src 'none'; script-src '${hashOf(script)}'; style-src '${hashOf(style)}'; base-uri 'none'; form-action 'none'`;
  return [
    "<!doctype html>",
    '<html lang="en">',
    "<head>",
    '<meta charset="utf-8">',
    `<meta http-equiv="Content-Security-Policy" content="${escapeHtml(policy)}">`,
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    '<meta name="color-scheme" content="light dark">',
    `<title>${escapeHtml(run.title)}</title>`,
    `<style>${style}</style>`,
    "</head>",
    "<body>",
    `<script type="application/json" id="run">${escapeJson(timelineOf(run))}</script>`,
    `<script>${script}</script>`,
    "</body>",
    "</html>",
    "",
  ].join("\n");
}

/** Escapes text for an element or a quoted attribute. */
function escapeHtml(text: string): string {
  return text.replace(/[&<>"'\0]/g, (char) => `&#${char === "\0" ? 0xfffd : char.charCodeAt(0)};`);
}

/** JSON that cannot end a tag, a comment or a line of JavaScript. */
function escapeJson(value: unknown): string {
  return JSON.stringify(value).replace(
    /[<>&\u2028\u2029]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

function hashOf(text: string): string {
  return `sha256-${createHash("sha256").update(text).digest("base64")}`;
}

/**
 * The page's modules. Each module is listed after the modules that it imports. The bundler copies
 * only files whose URL is written out.
 */
const MODULES = [
  new URL("./page/run.js", import.meta.url),
  new URL("./page/elements.js", import.meta.url),
  new URL("./page/geometry.js", import.meta.url),
  new URL("./page/paint.js", import.meta.url),
  new URL("./page/event-list.js", import.meta.url),
  new URL("./page/drawing.js", import.meta.url),
  new URL("./page/hover.js", import.meta.url),
  new URL("./page/moving.js", import.meta.url),
  new URL("./page/page.js", import.meta.url),
];

/** Combines the modules into one script with its own scope, because a single file has no modules to import. */
function bundle(): string {
  const bodies = MODULES.map((url) =>
    readFileSync(url, "utf8")
      .replaceAll(/^import [^;]* from "\.\/[a-z-]+\.js";\n/gm, "")
      .replaceAll(/^export (?=const|let|function)/gm, ""),
  );
  return `"use strict";\n{\n${bodies.join("\n")}}\n`;
}
