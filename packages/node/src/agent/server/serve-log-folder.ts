/**
 * Serves the agent's folder of logs at /logs/, as the kubelet serves /var/log. The machine's own
 * logs stay closed, because a node may be somebody's laptop.
 */
import { createReadStream } from "node:fs";
import { readdir, realpath, stat } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { join, sep } from "node:path";
import { pipeline } from "node:stream/promises";
import { ApiError, badRequest } from "@sagong/api";
import { hasCode } from "@sagong/base";

const PREFIX = "/logs";
/** Browsers must not run what a container has written. */
const NO_SNIFFING = { "x-content-type-options": "nosniff" };

/** Sends a file, or the list of a folder. Rejects with `ApiError` if the request is wrong. */
export async function serveLogFolder(
  request: IncomingMessage,
  response: ServerResponse,
  folder: string,
): Promise<void> {
  const { pathname, searchParams } = new URL(request.url ?? "/", "https://agent");
  if (request.method !== "GET" && request.method !== "HEAD")
    throw new ApiError("MethodNotAllowed", `${request.method} is not allowed: expected GET`);
  if (searchParams.has("query"))
    throw badRequest("the parameter query is not supported: expected the path of a file");
  const path = await findInside(folder, decodeURIComponent(pathname.slice(PREFIX.length)));
  const stats = path === undefined ? undefined : await stat(path);
  if (path !== undefined && stats?.isDirectory()) {
    const page = await renderFolder(path, pathname);
    response.writeHead(200, { "content-type": "text/html; charset=utf-8", ...NO_SNIFFING });
    return void response.end(page);
  }
  if (path === undefined || !stats?.isFile())
    throw new ApiError("NotFound", "404 page not found: the node has no such log");
  response.writeHead(200, { "content-type": "text/plain; charset=utf-8", ...NO_SNIFFING });
  await pipeline(createReadStream(path), response);
}

/** The real path. Undefined if it does not exist, or if `..` or a link leads out of the folder. */
async function findInside(folder: string, relative: string): Promise<string | undefined> {
  if (relative.includes("\0")) return undefined;
  try {
    const [root, path] = await Promise.all([realpath(folder), realpath(join(folder, relative))]);
    return `${path}${sep}`.startsWith(`${root}${sep}`) ? path : undefined;
  } catch (error) {
    if (hasCode(error, "ENOENT", "ENOTDIR")) return undefined;
    throw error;
  }
}

async function renderFolder(path: string, urlPath: string): Promise<string> {
  const entries = await readdir(path, { withFileTypes: true });
  // The API server's proxy does not pass redirects, so links must also work without a final slash.
  const parent = urlPath.endsWith("/") ? "" : `${urlPath.split("/").at(-1)}/`;
  const links = entries
    .map((entry) => `${encodeURIComponent(entry.name)}${entry.isDirectory() ? "/" : ""}`)
    .toSorted()
    .map((name) => `<a href="./${parent}${name}">${name}</a>\n`);
  return `<!doctype html>\n<pre>\n${links.join("")}</pre>\n`;
}
