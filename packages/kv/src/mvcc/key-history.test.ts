import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { KeyHistory } from "./key-history.js";

function changesOf(history: KeyHistory) {
  return Array.from({ length: history.count }, (_, at) => ({
    main: history.mainAt(at),
    sub: history.subAt(at),
    isDelete: history.isDeleteAt(at),
  }));
}

/** Writes a history in which a transaction may change the key several times. */
function buildHistory(steps: readonly { isDelete: boolean; isSameTransaction: boolean }[]) {
  const history = new KeyHistory("key", 0);
  let [main, sub] = [1, 0];
  const stored = steps.map(({ isDelete, isSameTransaction }) => {
    [main, sub] = isSameTransaction && main > 1 ? [main, sub + 1] : [main + 1, 0];
    if (isDelete && !history.isDeleted) history.delete(main, sub);
    else history.put(main, sub);
    return { main, sub, version: history.version, createRevision: history.created };
  });
  return { history, stored };
}

describe("KeyHistory.restore()", () => {
  it("restores the written history, regardless of the order in which changes are loaded", () => {
    const step = fc.record({ isDelete: fc.boolean(), isSameTransaction: fc.boolean() });
    const loads = fc
      .array(step, { minLength: 1, maxLength: 300, size: "max" })
      .map(buildHistory)
      .chain(({ history, stored }) =>
        fc.record({
          written: fc.constant(history),
          order: fc.oneof(
            fc.constant(stored),
            fc.shuffledSubarray(stored, { minLength: stored.length }),
          ),
        }),
      );
    fc.assert(
      fc.property(loads, ({ written, order }) => {
        const loaded = new KeyHistory("key", 0);
        for (const change of order) loaded.restore(change, change);
        expect(changesOf(loaded)).toEqual(changesOf(written));
        expect([loaded.created, loaded.version]).toEqual([written.created, written.version]);
      }),
      { seed: 1 },
    );
  });
});
