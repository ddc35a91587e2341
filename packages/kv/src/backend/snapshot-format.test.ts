import { encodeUtf8 } from "@sagong/base";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { decodeSnapshot, encodeSnapshot } from "./snapshot-format.ts";

type Pair = readonly [Uint8Array, Uint8Array];

async function* toAsyncIterable<T>(items: Iterable<T>): AsyncGenerator<T> {
  yield* items;
}

async function encode(batches: readonly (readonly Pair[])[]): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of encodeSnapshot(toAsyncIterable(batches))) {
    expect(chunk.length).toBeLessThanOrEqual(64 * 1024 + 12);
    chunks.push(Uint8Array.from(chunk));
  }
  return Buffer.concat(chunks);
}

async function decode(chunks: Iterable<Uint8Array>): Promise<Pair[]> {
  const pairs: Pair[] = [];
  for await (const batch of decodeSnapshot(toAsyncIterable(chunks))) {
    for (const [key, value] of batch) pairs.push([Uint8Array.from(key), Uint8Array.from(value)]);
  }
  return pairs;
}

const pair = (key: string, value: string): Pair => [encodeUtf8(key), encodeUtf8(value)];
const SMALL = [[pair("a", "1"), pair("b", "")], [pair("c", "three")]];

describe("encodeImage() and decodeImage()", () => {
  it("round-trip every pair, however the bytes are split into chunks", async () => {
    const bytes = fc.uint8Array({ maxLength: 300 });
    await fc.assert(
      fc.property(
        fc.array(fc.array(fc.tuple(bytes, bytes), { maxLength: 20 }), { maxLength: 5 }),
        fc.integer({ min: 1, max: 700 }),
        async (batches, size) => {
          const snapshot = await encode(batches);
          const chunks: Uint8Array[] = [];
          for (let at = 0; at < snapshot.length; at += size)
            chunks.push(snapshot.subarray(at, at + size));
          expect(await decode(chunks)).toEqual(batches.flat());
        },
      ),
      { numRuns: 50 },
    );
  });

  it("support values that are larger than a chunk, and more pairs than fit in a batch", async () => {
    const large = [pair("large", "x".repeat(300_000))];
    const many = Array.from({ length: 2_500 }, (_, i) => pair(`key ${i}`, "v"));
    expect(await decode([await encode([large, many])])).toEqual([...large, ...many]);
  });

  it("reject a snapshot that is truncated at any byte", async () => {
    const snapshot = await encode(SMALL);
    for (let length = 0; length < snapshot.length; length++) {
      await expect(decode([snapshot.subarray(0, length)])).rejects.toThrow(
        "the image ends before its end mark",
      );
    }
  });

  it("reject a snapshot with a damaged byte at any position", async () => {
    const snapshot = await encode(SMALL);
    for (let at = 0; at < snapshot.length; at++) {
      const damaged = Buffer.from(snapshot);
      damaged[at] = (damaged[at] ?? 0) ^ 0x04;
      await expect(decode([damaged])).rejects.toThrow(RangeError);
    }
  });

  it("reject an impossible length without waiting for its bytes", async () => {
    const snapshot = await encode(SMALL);
    snapshot.writeUInt32LE(0xfffffff0, 12);
    await expect(decode([snapshot])).rejects.toThrow("the image is damaged: it has a pair of");
  });

  it("reject trailing data in the last chunk or in an extra chunk", async () => {
    const snapshot = await encode(SMALL);
    const more = Uint8Array.of(0);
    await expect(decode([snapshot, more])).rejects.toThrow("the image continues after its end");
    await expect(decode([Buffer.concat([snapshot, more])])).rejects.toThrow(
      "the image continues after its end",
    );
  });

  it("reject another format version, and data that is not a snapshot", async () => {
    const snapshot = await encode(SMALL);
    snapshot.writeUInt32LE(3, 8);
    await expect(decode([snapshot])).rejects.toThrow("the image has version 3, expected 1 to 2");
    await expect(decode([encodeUtf8("<html>not found</html>")])).rejects.toThrow(
      "this is not a database image",
    );
  });
});
