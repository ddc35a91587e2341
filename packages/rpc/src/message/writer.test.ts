import fc from "fast-check";
import { expect, it } from "vitest";
import { Reader } from "./reader.js";
import { Writer } from "./writer.js";

it("Writer keeps nested messages whole, wherever its slab ends", () => {
  const lengths = fc.array(fc.nat({ max: 20_000 }), { minLength: 1, maxLength: 40 });
  fc.assert(
    fc.property(lengths, (all) => {
      const encoded = all.map((length, i) => {
        const writer = new Writer();
        writer.uint32(i);
        writer.packed(() => writer.packed(() => writer.raw(Buffer.alloc(length, i + 1))));
        return writer.finish();
      });
      // Read after all are written: a later message must not change an earlier one.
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
