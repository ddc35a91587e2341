import { seededRandom } from "@sagong/base";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { WatchEvent } from "../history/history.ts";
import { checkLinearizable } from "./linearizability.ts";
import { referenceHistory } from "./reference-history.ts";
import {
  type Row,
  history,
  put,
  get,
  pair,
  rangeAnswer,
  putAnswer,
  unknown,
  violationsOf,
} from "./written-history.ts";

describe("checkLinearizable() on histories of a correct store", () => {
  it("finds no violation, regardless of which client saw the events", async () => {
    await fc.assert(
      fc.property(fc.nat(), fc.integer({ min: 1, max: 6 }), (seed, clientCount) => {
        const random = seededRandom(seed);
        const options = { random, clientCount, keyCount: 4, operationCount: 120 };
        const right = referenceHistory({ ...options, unknownPercent: 15, watchCount: 3 });
        expect(violationsOf(right)).toEqual([]);
        expect(violationsOf(right, right.events)).toEqual([]);
        expect(violationsOf({ ...right, watches: [] }, right.events)).toEqual([]);
      }),
      { numRuns: 60 },
    );
  });

  it("needs no watch events if the outcome of every operation is known", () => {
    for (let seed = 0; seed < 30; seed++) {
      const options = { random: seededRandom(seed), clientCount: 5, keyCount: 3 };
      const right = referenceHistory({
        ...options,
        operationCount: 150,
        unknownPercent: 0,
        isPlain: true,
      });
      expect(violationsOf({ ...right, watches: [] })).toEqual([]);
    }
  });

  it("tolerates gaps if configured to, and reports them otherwise", () => {
    let toldCount = 0;
    for (let seed = 0; seed < 60; seed++) {
      const options = { random: seededRandom(seed), clientCount: 5, keyCount: 3 };
      const right = referenceHistory({ ...options, operationCount: 150, unknownPercent: 20 });
      const blind = { ...right, watches: [] };
      expect(checkLinearizable(blind, { toleratesGaps: true })).toEqual([]);
      const told = checkLinearizable(blind);
      for (const { guarantee } of told) expect(guarantee).toBe("history-complete");
      toldCount += told.length;
    }
    expect(toldCount).toBeGreaterThan(50);
  });

  it("accepts a history of 10,000 operations", () => {
    const right = referenceHistory({
      random: seededRandom(7),
      clientCount: 20,
      keyCount: 40,
      operationCount: 10_000,
      unknownPercent: 5,
      watchCount: 10,
    });
    expect(violationsOf(right)).toEqual([]);
  });
});

describe("checkLinearizable() on responses", () => {
  const wrong: readonly (readonly [string, readonly Row[]])[] = [
    [
      "a lost write",
      [
        [1, 2, put("a", "1"), putAnswer(2)],
        [3, 4, get("a"), rangeAnswer(2)],
      ],
    ],
    [
      "a value from another revision",
      [
        [1, 2, put("a", "1"), putAnswer(2)],
        [3, 4, put("a", "2"), putAnswer(3)],
        [5, 6, get("a"), rangeAnswer(3, pair("a", "1", [2, 2, 1]))],
      ],
    ],
    [
      "a wrong version",
      [
        [1, 2, put("a", "1"), putAnswer(2)],
        [3, 4, get("a"), rangeAnswer(2, pair("a", "1", [2, 2, 2]))],
      ],
    ],
    [
      "a wrong create revision",
      [
        [1, 2, put("a", "1"), putAnswer(2)],
        [3, 4, put("a", "2"), putAnswer(3)],
        [5, 6, get("a"), rangeAnswer(3, pair("a", "2", [3, 3, 2]))],
      ],
    ],
    [
      "a lease that was detached",
      [
        [1, 2, put("a", "1", "7"), putAnswer(2)],
        [3, 4, put("a", "2"), putAnswer(3)],
        [5, 6, get("a"), rangeAnswer(3, { ...pair("a", "2", [2, 3, 2]), lease: "7" })],
      ],
    ],
    [
      "a count that was capped by the limit",
      [
        [1, 2, put("a", "1"), putAnswer(2)],
        [3, 4, put("b", "2"), putAnswer(3)],
        [
          5,
          6,
          { kind: "range", key: "a", rangeEnd: "\0", limit: 1 },
          { ...rangeAnswer(3, pair("a", "1", [2, 2, 1])), more: true },
        ],
      ],
    ],
    [
      "a missing more flag",
      [
        [1, 2, put("a", "1"), putAnswer(2)],
        [3, 4, put("b", "2"), putAnswer(3)],
        [
          5,
          6,
          { kind: "range", key: "a", rangeEnd: "\0", limit: 1 },
          { ...rangeAnswer(3, pair("a", "1", [2, 2, 1])), count: 2 },
        ],
      ],
    ],
    [
      "a transaction that takes the wrong branch",
      [
        [1, 2, put("a", "1"), putAnswer(2)],
        [
          3,
          4,
          {
            kind: "txn",
            compares: [{ key: "a", target: "mod", result: "=", operand: 2 }],
            success: [put("a", "2")],
            failure: [get("a")],
          },
          {
            kind: "txn",
            revision: 2,
            succeeded: false,
            answers: [rangeAnswer(2, pair("a", "1", [2, 2, 1]))],
          },
        ],
      ],
    ],
    [
      "a previous pair that never existed",
      [
        [1, 2, put("a", "1"), putAnswer(2)],
        [
          3,
          4,
          { ...put("a", "2"), prevKv: true },
          { kind: "put", revision: 3, prevKv: pair("a", "0", [2, 2, 1]) },
        ],
      ],
    ],
    [
      "a deletion of a missing key",
      [
        [1, 2, put("a", "1"), putAnswer(2)],
        [
          3,
          4,
          { kind: "delete", key: "b" },
          { kind: "delete", revision: 3, deleted: 1, prevKvs: [] },
        ],
      ],
    ],
    [
      "two writes with the same revision",
      [
        [1, 3, put("a", "1"), putAnswer(2)],
        [2, 4, put("b", "2"), putAnswer(2)],
      ],
    ],
    ["a write with the store's initial revision", [[1, 2, put("a", "1"), putAnswer(1)]]],
    ["a revision that no operation can have created", [[1, 2, get("a"), rangeAnswer(5)]]],
    [
      "a historical read that returns the current value",
      [
        [1, 2, put("a", "1"), putAnswer(2)],
        [3, 4, put("a", "2"), putAnswer(3)],
        [5, 6, get("a", 2), rangeAnswer(3, pair("a", "2", [2, 3, 2]))],
      ],
    ],
  ];
  it.each(wrong)("finds %s", (_, rows) => {
    expect(violationsOf(history(...rows)).join()).toContain("linearizable");
  });
});

describe("checkLinearizable() on real time", () => {
  it("finds a read that misses a write acknowledged before the read began", () => {
    const stale: readonly Row[] = [
      [1, 2, put("a", "1"), putAnswer(2)],
      [3, 4, put("a", "2"), putAnswer(3)],
      [5, 6, get("a"), rangeAnswer(2, pair("a", "1", [2, 2, 1]))],
    ];
    expect(violationsOf(history(...stale)).join()).toContain("Time goes back");
    const concurrent: readonly Row[] = stale.map((row, i) =>
      i === 1 ? [3, 9, row[2], row[3]] : row,
    );
    expect(violationsOf(history(...concurrent))).toEqual([]);
    const serializable = [
      ...stale.slice(0, 2),
      [5, 6, { ...get("a"), serializable: true }, stale[2]?.[3]],
    ];
    // The cast is safe: the third row exists, and only its request is replaced.
    expect(violationsOf(history(...(serializable as Row[])))).toEqual([]);
  });

  it("finds a stale read even if the earlier write was to another key", () => {
    const rows: readonly Row[] = [
      [1, 2, put("a", "1"), putAnswer(2)],
      [3, 4, get("b"), rangeAnswer(1)],
    ];
    expect(violationsOf(history(...rows))).toHaveLength(1);
  });

  it("finds a read that is older than an earlier read", () => {
    const rows: readonly Row[] = [
      [1, 9, put("a", "1"), putAnswer(2)],
      [2, 3, get("a"), rangeAnswer(2, pair("a", "1", [2, 2, 1]))],
      [4, 5, get("a"), rangeAnswer(1)],
    ];
    expect(violationsOf(history(...rows))).toHaveLength(1);
  });

  it("finds a write with an older revision than a client saw before the write began", () => {
    const rows: readonly Row[] = [
      [1, 2, put("a", "1"), putAnswer(3)],
      [3, 4, put("b", "2"), putAnswer(2)],
    ];
    expect(violationsOf(history(...rows)).join()).toContain("Time goes back");
  });

  it("finds a serializable read that returns a value that was written only after the read", () => {
    const rows: readonly Row[] = [
      [1, 2, { ...get("a"), serializable: true }, rangeAnswer(2, pair("a", "1", [2, 2, 1]))],
      [3, 4, put("a", "1"), putAnswer(2)],
    ];
    expect(violationsOf(history(...rows)).join()).toContain("Time goes back");
  });

  it("finds a read that is older than an event that a watch has delivered", () => {
    const of = history([1, undefined, put("a", "1"), unknown], [4, 5, get("a"), rangeAnswer(1)]);
    const event: WatchEvent = { kind: "put", kv: pair("a", "1", [2, 2, 1]) };
    const watch = {
      client: "w",
      member: "m2",
      key: "\0",
      rangeEnd: "\0",
      startRevision: 1,
      prevKv: false,
      progressNotify: false,
      fragment: false,
      filters: [],
      createdMs: 1,
      responses: [
        { at: 2, atMs: 2, headerRevision: 1, created: true, events: [] },
        { at: 3, atMs: 3, headerRevision: 2, events: [event] },
      ],
      reachedEnd: true,
    };
    expect(violationsOf({ ...of, watches: [watch] }).join()).toContain("Time goes back");
  });
});
