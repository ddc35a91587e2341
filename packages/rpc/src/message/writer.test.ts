import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Reader } from "./reader.ts";
import { Writer } from "./writer.ts";

it("Writer keeps nested messages intact across slab boundaries", async () => {
  const lengths = fc.array(fc.nat({ max: 20_000 }), { minLength: 1, maxLength: 40 });
  await fc.assert(
    fc.property(lengths, (all) => {
      const encoded = all.map((length, i) => {
        const writer = new Writer();
        writer.uint32(i);
        writer.packed(() => writer.packed(() => writer.raw(Buffer.alloc(length, i + 1))));
        return writer.finish();
      });
      // The messages are read after all are written, because a later message must not change an
      // earlier one.
      for (const [i, bytes] of encoded.entries()) {
        const outer = new Reader(bytes);
        expect(outer.uint32()).toBe(i);
        const inner = new Reader(outer.bytes());
        expect(Buffer.alloc(all[i] ?? 0, i + 1).equals(inner.bytes())).toBe(true);
        expect([outer.remaining, inner.remaining]).toEqual([0, 0]);
      }
    }),
    { seed: 1, numRuns: 100 },
  );
});

it("Writer writes the largest uint64 exactly, although Reader has rounded it", () => {
  const largest = Uint8Array.of(...Array.from({ length: 9 }, () => 0xff), 1);
  const writer = new Writer();
  writer.uint64(new Reader(largest).uint64());
  expect([...writer.finish()]).toEqual([...largest]);
});

it("Reader does not truncate a length or a tag to 32 bits", () => {
  const long = Uint8Array.of(0x88, 0x80, 0x80, 0x80, 0x10, ...new Uint8Array(8));
  expect(() => new Reader(long).bytes()).toThrow("more than 32 bits");
  expect(() => new Reader(long).tag()).toThrow("more than 32 bits");
});
