import { randomBelow, seededRandom } from "@sagong/base";
import { describe, expect, it } from "vitest";
import type { WatchEvent } from "../history/history.ts";
import { referenceHistory } from "./reference-history.ts";
import {
  type Row,
  history,
  put,
  get,
  pair,
  rangeAnswer,
  putAnswer,
  compact,
  compactAnswer,
  unknown,
  asCompacted,
  asFuture,
  violationsOf,
} from "./written-history.ts";

describe("checkLinearizable() on unknown outcomes", () => {
  const event = (revision: number, value: string, version: number): WatchEvent => ({
    kind: "put",
    kv: pair("a", value, [2, revision, version]),
  });
  const deleteEvent = (modRevision: number): WatchEvent => ({
    kind: "delete",
    key: "a",
    modRevision,
  });

  it("accepts an operation that took effect once or never", () => {
    const of = history(
      [1, undefined, put("a", "1"), unknown],
      [2, undefined, put("a", "2"), unknown],
    );
    expect(violationsOf(of, new Map([[2, [event(2, "1", 1)]]]))).toEqual([]);
  });

  it("finds an operation that took effect twice", () => {
    const of = history(
      [1, undefined, put("a", "1"), unknown],
      [2, undefined, put("b", "2"), unknown],
    );
    const events = new Map([
      [2, [event(2, "1", 1)]],
      [3, [event(3, "1", 2)]],
    ]);
    expect(violationsOf(of, events).join()).toContain("Revision 3 is nobody's");
  });

  it("finds an acknowledged write applied twice, and a rejected write that was applied", () => {
    const twice = new Map([
      [2, [event(2, "1", 1)]],
      [3, [event(3, "1", 2)]],
    ]);
    const rows: readonly Row[] = [[1, 2, put("a", "1"), putAnswer(2)]];
    expect(violationsOf(history(...rows), twice).join()).toContain("Revision 3 is nobody's");
    const refused = history([1, 2, put("a", "1"), { kind: "refused", error: "etcdserver: no" }]);
    expect(violationsOf(refused, new Map([[2, [event(2, "1", 1)]]])).join()).toContain("nobody's");
  });

  it("uses call times to match delete events to deletes whose outcome is unknown", () => {
    const rows = (secondCalledAt: number): readonly Row[] => [
      [1, 2, put("a", "1"), putAnswer(2)],
      [3, undefined, { kind: "delete", key: "a" }, unknown],
      [4, 5, put("a", "2"), putAnswer(4)],
      [secondCalledAt, undefined, { kind: "delete", key: "a" }, unknown],
      [8, 9, get("a"), rangeAnswer(5)],
    ];
    const events = new Map([
      [2, [event(2, "1", 1)]],
      [3, [deleteEvent(3)]],
      [4, [{ kind: "put", kv: pair("a", "2", [4, 4, 1]) } as const]],
      [5, [deleteEvent(5)]],
    ]);
    expect(violationsOf(history(...rows(6)), events)).toEqual([]);
    expect(violationsOf(history(...rows(10)), events).join()).toContain("nobody's");
  });

  it("accepts a lease expiry only once, and only if it deletes all the lease's keys", () => {
    const rows: readonly Row[] = [
      [1, 2, put("a", "1", "7"), putAnswer(2)],
      [3, 4, put("b", "2", "7"), putAnswer(3)],
    ];
    const leases = [
      { id: "7", client: "c", ttlMs: 1, grantCalledMs: 0, grantedMs: 0, renewals: [], keys: [] },
    ];
    const of = { ...history(...rows), leases };
    const before: readonly [number, readonly WatchEvent[]][] = [
      [2, [{ kind: "put", kv: { ...pair("a", "1", [2, 2, 1]), lease: "7" } }]],
      [3, [{ kind: "put", kv: { ...pair("b", "2", [3, 3, 1]), lease: "7" } }]],
    ];
    const both: readonly WatchEvent[] = [
      deleteEvent(4),
      { kind: "delete", key: "b", modRevision: 4 },
    ];
    expect(violationsOf(of, new Map([...before, [4, both]]))).toEqual([]);
    expect(violationsOf(of, new Map([...before, [4, [deleteEvent(4)]]])).join()).toContain(
      "nobody's",
    );
  });
});

describe("checkLinearizable() on compaction", () => {
  const base: readonly Row[] = [
    [1, 2, put("a", "1"), putAnswer(2)],
    [3, 4, put("a", "2"), putAnswer(3)],
    [5, 6, compact(3), compactAnswer(3)],
  ];
  const past = rangeAnswer(3, pair("a", "1", [2, 2, 1]));

  it("accepts errors for compacted revisions, and results for retained revisions", () => {
    const rows: readonly Row[] = [
      ...base,
      [7, 8, get("a", 2), asCompacted],
      [9, 10, get("a", 3), rangeAnswer(3, pair("a", "2", [2, 3, 2]))],
      [11, 12, compact(3), asCompacted],
      [13, 14, compact(4), asFuture],
      [15, 16, get("a", 4), asFuture],
    ];
    expect(violationsOf(history(...rows))).toEqual([]);
  });

  it("accepts the old value or a compaction error while a compaction's outcome is unknown", () => {
    const [first, second] = base as readonly [Row, Row, Row]; // Three rows, see above.
    for (const result of [past, asCompacted]) {
      const during: readonly Row[] = [
        first,
        second,
        [5, 9, compact(3), compactAnswer(3)],
        [6, 7, get("a", 2), result],
      ];
      expect(violationsOf(history(...during))).toEqual([]);
      const open: readonly Row[] = [
        first,
        second,
        [5, undefined, compact(3), unknown],
        [6, 7, get("a", 2), result],
      ];
      expect(violationsOf(history(...open))).toEqual([]);
    }
  });

  const wrong: readonly (readonly [string, readonly Row[]])[] = [
    ["a successful read of a compacted revision", [...base, [7, 8, get("a", 2), past]]],
    [
      "a compaction error for a revision that is not compacted",
      [...base, [7, 8, get("a", 3), asCompacted]],
    ],
    [
      "a compaction error before the compaction",
      [...base.slice(0, 2), [5, 6, get("a", 2), asCompacted], [7, 8, compact(3), compactAnswer(3)]],
    ],
    ["a future-revision error for an existing revision", [...base, [7, 8, get("a", 3), asFuture]]],
    [
      "a successful read of a future revision",
      [...base, [7, 8, get("a", 4), rangeAnswer(3, pair("a", "2", [2, 3, 2]))]],
    ],
    ["a compaction at a future revision", [...base, [7, 8, compact(9), compactAnswer(3)]]],
    ["a compaction below an earlier one", [...base, [7, 8, compact(2), compactAnswer(3)]]],
    ["the same compaction twice", [...base, [7, 8, compact(3), compactAnswer(3)]]],
  ];
  it.each(wrong)("finds %s", (_, rows) => {
    expect(violationsOf(history(...rows))).not.toEqual([]);
  });
});

describe("checkLinearizable() on correct histories with one change", () => {
  /**
   * Moves each response that is not serializable, so that its call begins after all other calls
   * have returned.
   */
  it("finds an old response that is moved after newer ones", () => {
    let moved = 0;
    for (let seed = 0; seed < 80; seed++) {
      const random = seededRandom(seed);
      const right = referenceHistory({
        random,
        clientCount: 4,
        keyCount: 3,
        operationCount: 100,
        unknownPercent: 5,
      });
      const { operations } = right;
      const at = randomBelow(random, operations.length / 2);
      const old = operations[at];
      if (old?.outcome.kind !== "answered" || old.request.kind !== "range") continue;
      if (old.request.serializable === true) continue;
      const { revision } = old.outcome.response;
      const end = Math.max(...operations.map(({ returnedAt }) => returnedAt ?? 0)) + 1;
      const newest = Math.max(
        ...operations.map(({ outcome }) =>
          outcome.kind === "answered" ? outcome.response.revision : 0,
        ),
      );
      if (newest === revision) continue;
      const late = { ...old, calledAt: end, returnedAt: end + 1 };
      const wrong = { ...right, operations: operations.with(at, late) };
      expect(violationsOf(wrong, right.events)).not.toEqual([]);
      moved++;
    }
    expect(moved).toBeGreaterThan(5);
  });
});
