import { randomBelow, seededRandom } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { blockKey, KIND_DEAD } from "../mvcc/revision.ts";
import type { BlockReference } from "./block-reference.ts";
import { ReferenceMap } from "./reference-map.ts";

const KEYS = 1_500;
/** The revisions cross 2^32. */
const keyOf = (i: number): Uint8Array => blockKey(2 ** 32 - KEYS / 6 + Math.floor(i / 3), i % 3);

describe("ReferenceMap", () => {
  it.each(["ascending", "scattered"])("answers like a map that is filled in %s order", (order) => {
    const random = seededRandom(1);
    const map = new ReferenceMap();
    const model: (BlockReference | undefined)[] = Array.from({ length: KEYS });
    for (const setShare of [1, 0.5, 0, 0, 0.1, 1]) {
      for (let step = 0; step < 2 * KEYS; step++) {
        const i = order === "ascending" ? step % KEYS : randomBelow(random, KEYS);
        const reference = { file: step, offset: random.nextUint32(), length: i };
        model[i] = randomBelow(random, 100) < 100 * setShare ? reference : undefined;
        if (model[i]) map.set(keyOf(i), reference);
        else map.delete(keyOf(i));
      }
      expect(model.map((_, i) => map.get(keyOf(i)))).toEqual(model);
    }
  });

  it("has no reference for a block's list of dead versions", () => {
    const map = new ReferenceMap();
    map.set(blockKey(2, 0), { file: 1, offset: 0, length: 9_000 });
    expect(map.get(blockKey(2, 0, KIND_DEAD))).toBeUndefined();
  });
});
