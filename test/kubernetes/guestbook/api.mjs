// @ts-check
/**
 * The API of the guestbook. It refuses empty entries and forwards all other requests to the
 * database, which it finds by name.
 */
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

const DATABASE = "http://database";

createServer((request, response) => {
  void answer(request, response).catch((/** @type {Error} */ error) => {
    response.writeHead(502).end(`${error.message}: ${String(error.cause)}`);
  });
}).listen(8080, process.env["POD_IP"]);

/**
 * @param {import("node:http").IncomingMessage} request
 * @param {import("node:http").ServerResponse} response
 */
async function answer(request, response) {
  const body = await text(request);
  if (request.method === "POST" && body.trim() === "") {
    response.writeHead(400).end("an entry is empty, expected some text");
    return;
  }
  const sent = request.method === "POST" ? { method: "POST", body } : {};
  const answered = await fetch(DATABASE, sent);
  response.writeHead(answered.status).end(await answered.text());
}
