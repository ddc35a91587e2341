import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { TableRow } from "../protocol/table.ts";
import { applyRowChanges, rowChanges } from "./visible-rows.ts";

it("applyRowChanges() rebuilds the full row list from the old rows and the changes", async () => {
  const rows: readonly TableRow[] = Array.from({ length: 20 }, (_, index) => ({
    name: `pod-${index}`,
    cells: [index],
  }));
  const some = fc.uniqueArray(fc.constantFrom(...rows));
  await fc.assert(
    fc.property(some, some, (before, now) => {
      const changes = rowChanges(before, now);
      expect(applyRowChanges(before, changes)).toEqual(now);
      const sent = changes.filter((one) => typeof one !== "number");
      expect(sent).toEqual(now.filter((row) => !before.includes(row)));
    }),
  );
});
