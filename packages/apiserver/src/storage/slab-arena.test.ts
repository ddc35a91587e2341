import { createHash } from "node:crypto";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type ArenaValue, readArenaValue, SlabArena } from "./slab-arena.ts";

function noise(seed: number, outputLength: number): Buffer {
  return createHash("shake128", { outputLength }).update(String(seed)).digest();
}

const countSlabs = (values: readonly ArenaValue[]): number =>
  new Set(values.map(({ slab }) => slab)).size;

it("returns every value unchanged, also after it was freed or moved", async () => {
  const limits = fc.constantFrom(8_191, 8_192, 32_767, 32_768, 65_532, 270_000);
  const length = fc.oneof({ arbitrary: fc.nat(40), weight: 3 }, limits);
  const part = fc
    .tuple(fc.nat(12), length)
    .map(([seed, bytes]) => (seed === 0 ? Buffer.alloc(bytes) : noise(seed, bytes)));
  const step = fc.record({ parts: fc.array(part, { maxLength: 4 }), isFreed: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 60 }), (steps) => {
      const arena = new SlabArena();
      const added = steps.map(({ parts, isFreed }) => {
        const bytes = Buffer.concat(parts);
        const value = arena.add(bytes);
        if (isFreed) arena.free(value);
        arena.compact();
        return { bytes, value };
      });
      expect(added.findIndex(({ bytes, value }) => !bytes.equals(readArenaValue(value)))).toBe(-1);
    }),
    { numRuns: 10 },
  );
});

it("stores the common parts of similar values once", () => {
  const arena = new SlabArena();
  const common = noise(-1, 5_000);
  const values = Array.from({ length: 2_000 }, (_, i) =>
    arena.add(Buffer.concat([noise(i, i % 100), common])),
  );
  expect(countSlabs(values)).toBe(1);
});

it("moves the remaining values out of sparse slabs", () => {
  const arena = new SlabArena();
  const values = Array.from({ length: 2_600 }, (_, i) => arena.add(noise(i, 1_000)));
  const kept = values.filter((_, i) => i % 20 === 0);
  expect(countSlabs(kept)).toBe(10);
  for (const value of values) {
    if (!kept.includes(value)) arena.free(value);
    arena.compact();
  }
  expect(countSlabs(kept)).toBeLessThanOrEqual(2);
  expect(kept.every((value, i) => noise(i * 20, 1_000).equals(readArenaValue(value)))).toBe(true);
});
