import { setImmediate as nextTurn } from "node:timers/promises";
import { decodeUtf8 } from "@sagong/base";
import { expect, it } from "vitest";
import { EventEncodings } from "./event-encodings.ts";

const stored = { metadata: { name: "web" }, spec: { replicas: 1 } };

it("copies of one object are encoded once in a turn of the event loop", async () => {
  const { encode } = new EventEncodings();
  const first = encode({ apiVersion: "v1", ...stored });
  expect(encode({ apiVersion: "v1", ...stored })).toBe(first);
  await nextTurn();
  expect(encode({ apiVersion: "v1", ...stored })).not.toBe(first);
});

it("another API version of the object gets its own encoding", () => {
  const { encode } = new EventEncodings();
  for (const object of [
    { apiVersion: "v1", ...stored },
    { apiVersion: "v2", ...stored },
    { apiVersion: "v2", ...stored, spec: { size: 1 } },
    { apiVersion: "v2", metadata: stored.metadata },
  ])
    expect(JSON.parse(decodeUtf8(encode(object)))).toEqual(object);
});
