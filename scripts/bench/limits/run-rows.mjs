// @ts-check
/** Measures each row at its sizes. */
import { setTimeout as sleep } from "node:timers/promises";
import { CUSTOM_ROWS, THING_DEFINITION, thingsPath } from "./custom-rows.mjs";
import { OWN_ROWS } from "./own-rows.mjs";
import { PATCH_ROWS } from "./patch-rows.mjs";
import { READ_ROWS, SHARED_COUNTS } from "./read-rows.mjs";
import { configMapBatches, post } from "./shapes.mjs";
import { WRITE_ROWS } from "./write-rows.mjs";

/** @typedef {import("./probed-server.mjs").ProbedServer} ProbedServer */
/** @typedef {import("./shapes.mjs").Row} Row */

export const ROWS = [...WRITE_ROWS, ...PATCH_ROWS, ...CUSTOM_ROWS, ...READ_ROWS, ...OWN_ROWS];

const POLL_MS = 20;
const KEPT_MESSAGE_CHARACTERS = 300;
let namespaces = 0;

/** Creates the objects that rows share. @param {ProbedServer} server @param {readonly Row[]} rows */
export async function prepareRows(server, rows) {
  await requireSuccess(server, THING_DEFINITION);
  for (const count of rows.some((row) => row.readsShared) ? SHARED_COUNTS : []) {
    const name = `many-${count}`;
    await requireSuccess(server, post("/api/v1/namespaces", { metadata: { name } }));
    for (const request of configMapBatches(count, name)) await requireSuccess(server, request);
  }
  while ((await server.send({ path: thingsPath("default") })).status !== 200) await sleep(POLL_MS);
}

/**
 * @param {ProbedServer} server
 * @param {Row} row
 * @returns {Promise<import("./result-table.mjs").Result>}
 */
export async function runRow(server, row) {
  const at = (/** @type {number} */ size) => measure(server, row, size);
  await at(row.usual); // The server loads and compiles its code.
  return {
    name: row.name,
    expected: row.status,
    usual: await at(row.usual),
    tenfold: await at(row.usual * 10),
    tenth: await at(Math.ceil(row.limit / 10)),
    limit: await at(row.limit),
    past: row.past === undefined ? undefined : await at(row.past),
  };
}

/** @param {ProbedServer} server @param {Row} row @param {number} size */
async function measure(server, row, size) {
  const name = `row-${++namespaces}`;
  const requests = [
    post("/api/v1/namespaces", { metadata: { name } }),
    ...row.requests(size, name),
  ];
  const measured = requests.pop();
  if (!measured) throw new Error(`${row.name} has no request`);
  for (const request of requests) await requireSuccess(server, request);
  const collectsGarbage = size === row.limit;
  const { text, ...figures } = await server.measure(measured, { collectsGarbage });
  const [, message = text] = /"message":"((?:[^"\\]|\\.)*)/.exec(text) ?? [];
  const refusal = figures.status < 300 ? "" : message.slice(0, KEPT_MESSAGE_CHARACTERS);
  return { size, ...figures, refusal };
}

/** @param {ProbedServer} server @param {import("./shapes.mjs").Request} request */
async function requireSuccess(server, request) {
  const { status, text } = await server.send(request);
  if (status >= 300) throw new Error(`Cannot prepare the row: ${status} ${text.slice(0, 500)}`);
}
