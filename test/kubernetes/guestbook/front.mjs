// @ts-check
/** The web page with all entries and a form for a new one. */
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

const API = "http://api.default.svc.cluster.local";
const VERSION = process.env["VERSION"] ?? "";

const server = createServer((request, response) => {
  void answer(request, response).catch((/** @type {Error} */ error) => {
    response.writeHead(502).end(`${error.message}: ${String(error.cause)}`);
  });
});
server.listen(8080, process.env["POD_IP"]);
// Finishes the current requests. New ones do not arrive, because the pod has already left its
// service.
process.once("SIGTERM", () => server.close());

/**
 * @param {import("node:http").IncomingMessage} request
 * @param {import("node:http").ServerResponse} response
 */
async function answer(request, response) {
  if (request.url === "/version") {
    response.end(VERSION);
    return;
  }
  if (request.method === "POST") {
    const entry = new URLSearchParams(await text(request)).get("entry") ?? "";
    const { ok, status } = await fetch(API, { method: "POST", body: entry });
    response.writeHead(ok ? 303 : status, { location: "/" }).end();
    return;
  }
  /** @type {string[]} */
  const entries = JSON.parse(await (await fetch(API)).text());
  response.setHeader("content-type", "text/html; charset=utf-8");
  response.end(`<!doctype html>
<title>Guestbook</title>
<ul>${entries.map((entry) => `<li>${escapeHtml(entry)}</li>`).join("")}</ul>
<form method="post"><input name="entry"><button>Write</button></form>
`);
}

/** @param {string} words */
function escapeHtml(words) {
  return words.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
}
