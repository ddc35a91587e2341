import { concatBytes, encodeUtf8, equalBytes } from "@sagong/base";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { EventType, KeyValue } from "../gen/kv.ts";
import { WatchResponse } from "../gen/rpc.ts";
import type { Change } from "../mvcc/change.ts";
import { EventBlock } from "./event-block.ts";

const pair = (key: string, size: number): KeyValue =>
  KeyValue.create({ key: encodeUtf8(key), value: new Uint8Array(size), modRevision: 7 });

const change = (key: string, size: number, type: number = EventType.PUT): Change => {
  const kv = pair(key, size);
  const event = { type, kv, prevKv: undefined };
  const bytes = KeyValue.encode(kv);
  return { key, type, revision: 7, bytes, byteLength: bytes.length, event };
};

describe("EventBlock", () => {
  it("matches the generated codec byte for byte", async () => {
    const one = fc.record({
      size: fc.oneof(fc.nat(300), fc.constantFrom(16_300, 16_384, 70_000)),
      isDelete: fc.boolean(),
      before: fc.option(fc.nat(200), { nil: undefined }),
    });
    await fc.assert(
      fc.property(fc.array(one, { minLength: 1, maxLength: 5 }), (events) => {
        const changes = events.map(({ size, isDelete }, i) =>
          change(`k${i}`, size, isDelete ? EventType.DELETE : EventType.PUT),
        );
        const before = events.map(({ before: size }) =>
          size === undefined ? undefined : KeyValue.encode(pair("b", size)),
        );
        const block = new EventBlock(changes, { revision: 9, previous: before });
        const expected = WatchResponse.create({
          events: changes.map(({ event }, i) => {
            const bytes = before[i];
            return { ...event, prevKv: bytes && KeyValue.decode(bytes) };
          }),
        });
        expect(equalBytes(block.bytes, WatchResponse.encode(expected))).toBe(true);
      }),
    );
  });

  it("fragments() packs as many whole events as fit, and puts an oversized event in its own fragment", () => {
    const sizes = [10, 10, 1_000, 10, 10, 10];
    const block = new EventBlock(
      sizes.map((size) => change("k", size)),
      { revision: 7 },
    );
    expect(block.fragments(1_000_000)).toEqual([block.bytes]);
    const parts = block.fragments(60);
    expect(concatBytes(parts)).toEqual(block.bytes);
    const counts = parts.map((part) => WatchResponse.decode(part).events.length);
    expect(counts).toEqual([2, 1, 2, 1]);
    expect(parts.map((part) => part.length <= 60)).toEqual([true, false, true, true]);
  });
});
