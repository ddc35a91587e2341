import * as fc from "fast-check";
import { expect, it } from "vitest";
import { keepChangesForPage, selectPage } from "./history-page.ts";
import type { RecordedChange } from "./record-codec.ts";

const changes = fc.array(fc.nat(9), { maxLength: 30 }).map((sizes) =>
  sizes.map((size, at): RecordedChange => {
    const before = { bytes: new Uint8Array(size), version: at };
    return { key: "/a", version: at + 1, before };
  }),
);
const sizes = fc.record({ limit: fc.integer({ min: 1, max: 9 }), maxBytes: fc.nat(20) });

it("returns each change once across all pages", async () => {
  await fc.assert(
    fc.property(changes, sizes, (all, size) => {
      const found: RecordedChange[] = [];
      for (let before: number | undefined = Infinity; before !== undefined;) {
        const { older, steps } = selectPage(all, { ...size, before });
        found.unshift(...steps);
        before = older && steps[0]?.version;
      }
      expect(found).toEqual(all);
    }),
  );
});

it("returns the same page if only that page and its two adjacent changes are kept", async () => {
  await fc.assert(
    fc.property(changes, sizes, fc.nat(35), (all, size, before) => {
      const query = { ...size, before };
      let kept: RecordedChange[] = [];
      for (const change of all) kept = keepChangesForPage([...kept, change], query);
      expect(kept.length).toBeLessThanOrEqual(size.limit + 2);
      expect(selectPage(kept, query)).toEqual(selectPage(all, query));
    }),
  );
});
