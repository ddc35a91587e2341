/** Routes must read requests and send responses through the functions that enforce the limits. */
import { readdirSync, readFileSync } from "node:fs";
import { MAX_ANSWER_BYTES } from "@sagong/api/limits";
import type { HttpRequest } from "@sagong/rpc";
import { expect, it } from "vitest";
import { sendText } from "../server/http-exchange.ts";
import { InnerResponse } from "../server/transaction/inner-exchange.ts";

const SOURCES = new URL("..", import.meta.url);

function filesWith(pattern: RegExp): readonly string[] {
  return readdirSync(SOURCES, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts") && !path.endsWith(".test.ts"))
    .filter((path) => pattern.test(readFileSync(new URL(path, SOURCES), "utf8")))
    .toSorted();
}

it("routes read bodies only through readRequestBody(), and the object service through jsonOf()", () => {
  const readsBody =
    /(?<!parseObjectField\()\brequest\.body\b|\bbody\b[^}]*\}(?:: HttpRequest| = request)\b/;
  expect(filesWith(readsBody)).toEqual(["server/read-body.ts"]);
  expect(filesWith(/\bfromJsonBytes\(/)).toEqual(["object-service/read-request.ts"]);
});

it("a response that is built in memory has a size limit", async () => {
  const response = new InnerResponse();
  const request = { headers: {} } as HttpRequest; // Only the headers are read.
  const sent = sendText(response, {
    code: 200,
    body: new Uint8Array(MAX_ANSWER_BYTES + 1),
    request,
  });
  await expect(sent).rejects.toMatchObject({ code: 413 });
  expect(response.headersSent).toBe(false);
});
