// @ts-check
/** Stores texts in order. POST adds one, and GET returns all as JSON. */
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

/** @type {string[]} */
const entries = [];

createServer((request, response) => {
  void (async () => {
    if (request.method === "POST") entries.push(await text(request));
    response.end(JSON.stringify(entries));
  })();
}).listen(8080, process.env["POD_IP"]);
