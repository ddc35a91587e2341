import { seededRandom } from "@sagong/base";
import { describe, expect, it } from "vitest";
import type {
  History,
  KvPair,
  KvRequest,
  KvResponse,
  Operation,
  WatchAnswer,
  WatchEvent,
  WatchRecord,
} from "../../history/history.ts";
import { referenceHistory } from "../reference-history.ts";
import { sequenceOf } from "../store-sequence.ts";
import { checkWatches } from "./check-watches.ts";

// The store in these tests: revision 2 puts `a`, revision 3 puts `a` again, revision 4 puts `b` and
// `c`, revision 5 deletes `a`, and revision 6 puts `b`.
const pair = (key: string, value: string, [create, mod, version]: number[]): KvPair => ({
  key,
  value,
  createRevision: create ?? 0,
  modRevision: mod ?? 0,
  version: version ?? 0,
});
const A1 = pair("a", "1", [2, 2, 1]);
const A2 = pair("a", "2", [2, 3, 2]);
const B1 = pair("b", "3", [4, 4, 1]);
const C1 = pair("c", "4", [4, 4, 1]);
const B2 = pair("b", "5", [4, 6, 2]);
const put = (kv: KvPair, prevKv?: KvPair): WatchEvent => ({
  kind: "put",
  kv,
  ...(prevKv && { prevKv }),
});
const GONE: WatchEvent = { kind: "delete", key: "a", modRevision: 5 };

const operation = (at: number, request: KvRequest, response: KvResponse): Operation => ({
  client: "c",
  member: "m1",
  calledAt: at,
  calledMs: at,
  returnedAt: at + 1,
  returnedMs: at + 1,
  request,
  outcome: { kind: "answered", response },
});
const puts = (key: string, value: string): KvRequest & { kind: "put" } => ({
  kind: "put",
  key,
  value,
});
const done = (revision: number): KvResponse & { kind: "put" } => ({ kind: "put", revision });
const OPERATIONS: readonly Operation[] = [
  operation(1, puts("a", "1"), done(2)),
  operation(3, puts("a", "2"), done(3)),
  operation(
    5,
    { kind: "txn", compares: [], success: [puts("b", "3"), puts("c", "4")], failure: [] },
    { kind: "txn", revision: 4, succeeded: true, answers: [done(4), done(4)] },
  ),
  operation(
    7,
    { kind: "delete", key: "a" },
    { kind: "delete", revision: 5, deleted: 1, prevKvs: [] },
  ),
  operation(9, puts("b", "5"), done(6)),
];
const COMPACTION = operation(
  11,
  { kind: "compact", revision: 4 },
  { kind: "compact", revision: 6 },
);

type Response = Omit<WatchAnswer, "at" | "atMs">;
const createdResponse = (headerRevision: number): Response => ({
  headerRevision,
  created: true,
  events: [],
});
const events = (...of: readonly WatchEvent[]): Response => ({ headerRevision: 6, events: of });
const progress = (headerRevision: number): Response => ({ headerRevision, events: [] });
const canceledResponse = (compactRevision: number): Response => ({
  headerRevision: 0,
  canceled: { reason: "", compactRevision },
  events: [],
});

/** Creates a watch record. By default it covers all keys from the first revision to the end. */
function watch(responses: readonly Response[], more: Partial<WatchRecord> = {}): WatchRecord {
  return {
    client: "w",
    member: "m1",
    key: "\0",
    rangeEnd: "\0",
    startRevision: 2,
    prevKv: false,
    progressNotify: true,
    fragment: false,
    filters: [],
    createdMs: 20,
    responses: responses.map((response, i) => ({ ...response, at: 21 + i, atMs: 21 + i })),
    reachedEnd: true,
    ...more,
  };
}

function guaranteesBroken(record: WatchRecord, operations = OPERATIONS): readonly string[] {
  const history: History = { operations, watches: [record], leases: [] };
  const found = checkWatches(history, sequenceOf({ ...history, watches: [] }));
  return [...new Set(found.map(({ guarantee }) => guarantee))];
}

const ALL = [put(A1), put(A2), put(B1), put(C1), GONE, put(B2)] as const;
const [R2, R3, R4a, R4b, R5, R6] = ALL;

describe("checkWatches()", () => {
  const right: readonly (readonly [string, WatchRecord])[] = [
    ["one response for all events", watch([createdResponse(6), events(...ALL)])],
    [
      "one response per revision",
      watch([createdResponse(1), events(R2), events(R3), events(R4a, R4b), events(R5), events(R6)]),
    ],
    [
      "a start in the past",
      watch([createdResponse(6), events(R4a, R4b, R5), events(R6)], { startRevision: 4 }),
    ],
    ["a start in the future", watch([createdResponse(3), events(R5, R6)], { startRevision: 5 })],
    [
      "a start at the current revision",
      watch([createdResponse(4), events(R5), events(R6)], { startRevision: 0 }),
    ],
    [
      "an end before all events have arrived",
      watch([createdResponse(6), events(R2)], { reachedEnd: false }),
    ],
    [
      "progress after events",
      watch([
        createdResponse(6),
        events(R2, R3),
        progress(3),
        events(R4a, R4b, R5, R6),
        progress(6),
      ]),
    ],
    [
      "progress on an idle key",
      watch([createdResponse(2), progress(3), progress(6)], { key: "x", startRevision: 0 }),
    ],
    [
      "fragments",
      watch([createdResponse(6), { ...events(R2, R3, R4a), fragment: true }, events(R4b, R5, R6)], {
        fragment: true,
      }),
    ],
    [
      "previous pairs",
      watch(
        [
          createdResponse(6),
          events(R2, put(A2, A1), R4a, R4b, { ...GONE, prevKv: A2 }, put(B2, B1)),
        ],
        {
          prevKv: true,
        },
      ),
    ],
    ["one key", watch([createdResponse(6), events(R2, R3, R5)], { key: "a", rangeEnd: "" })],
    [
      "puts only",
      watch([createdResponse(6), events(R2, R3, R4a, R4b, R6)], { filters: ["delete"] }),
    ],
  ];
  it.each(right)("accepts %s", (_, record) => {
    expect(guaranteesBroken(record)).toEqual([]);
  });

  const wrong: readonly (readonly [string, string, WatchRecord])[] = [
    [
      "a revision after a later one",
      "watch-ordered",
      watch([createdResponse(6), events(R2, R4a, R4b, R3, R5, R6)]),
    ],
    [
      "the changes of a revision in the wrong order",
      "watch-ordered",
      watch([createdResponse(6), events(R2, R3, R4b, R4a, R5, R6)]),
    ],
    [
      "old revisions sent again",
      "watch-ordered",
      watch([createdResponse(6), events(R2, R3), events(R2, R3, R4a, R4b, R5, R6)]),
    ],
    [
      "an event twice in one response",
      "watch-unique",
      watch([createdResponse(6), events(R2, R2, R3, R4a, R4b, R5, R6)]),
    ],
    [
      "an event twice in two responses",
      "watch-unique",
      watch([createdResponse(6), events(R2, R3), events(R3, R4a, R4b, R5, R6)]),
    ],
    [
      "a revision split across two responses",
      "watch-atomic",
      watch([createdResponse(6), events(R2, R3, R4a), events(R4b, R5, R6)]),
    ],
    ["half a revision", "watch-atomic", watch([createdResponse(6), events(R2, R3, R4a, R5, R6)])],
    [
      "a missing revision",
      "watch-reliable",
      watch([createdResponse(6), events(R2, R4a, R4b, R5, R6)]),
    ],
    [
      "a missing last revision",
      "watch-reliable",
      watch([createdResponse(6), events(R2, R3, R4a, R4b, R5)]),
    ],
    ["no events at all", "watch-reliable", watch([createdResponse(6)])],
    [
      "a later start than requested",
      "watch-resumable",
      watch([createdResponse(6), events(R4a, R4b, R5, R6)]),
    ],
    [
      "a missing deletion at the start",
      "watch-resumable",
      watch([createdResponse(6), events(R6)], { startRevision: 5 }),
    ],
    [
      "progress ahead of events",
      "watch-bookmarkable",
      watch([createdResponse(6), events(R2), progress(3), events(R3, R4a, R4b, R5, R6)]),
    ],
    [
      "progress in place of an event",
      "watch-bookmarkable",
      watch([createdResponse(6), events(R2), progress(6)], { reachedEnd: false }),
    ],
    [
      "decreasing progress",
      "watch-bookmarkable",
      watch([createdResponse(6), events(...ALL), progress(6), progress(5)]),
    ],
    [
      "a header older than its events",
      "watch-bookmarkable",
      watch([createdResponse(6), { ...events(...ALL), headerRevision: 5 }]),
    ],
    [
      "an event before the requested revision",
      "watch-start",
      watch([createdResponse(3), events(R4a, R4b), events(R5, R6)], { startRevision: 5 }),
    ],
    [
      "an event from before the watch was created",
      "watch-start",
      watch([createdResponse(5), events(R5, R6)], { startRevision: 0 }),
    ],
    [
      "progress before the requested revision",
      "watch-start",
      watch([createdResponse(3), progress(4), events(R6)], { startRevision: 6 }),
    ],
    [
      "events before the creation is confirmed",
      "watch-start",
      watch([events(R2), createdResponse(6), events(R3, R4a, R4b, R5, R6)]),
    ],
    [
      "a fabricated event",
      "watch-true",
      watch([createdResponse(6), events(R2, R3, put(pair("a", "9", [2, 3, 2])), R4a, R4b, R5, R6)]),
    ],
    [
      "a wrong version",
      "watch-true",
      watch([createdResponse(6), events(R2, put({ ...A2, version: 1 }), R4a, R4b, R5, R6)]),
    ],
    [
      "a lease that is not attached",
      "watch-true",
      watch([createdResponse(6), events(R2, put({ ...A2, lease: "7" }), R4a, R4b, R5, R6)]),
    ],
    [
      "a previous pair from another revision",
      "watch-prev-kv",
      watch(
        [
          createdResponse(6),
          events(R2, put(A2, A1), R4a, R4b, { ...GONE, prevKv: A1 }, put(B2, B1)),
        ],
        {
          prevKv: true,
        },
      ),
    ],
    [
      "no previous pair",
      "watch-prev-kv",
      watch([createdResponse(6), events(...ALL)], { prevKv: true }),
    ],
    [
      "a previous pair that was not requested",
      "watch-prev-kv",
      watch([createdResponse(6), events(R2, put(A2, A1), R4a, R4b, R5, R6)]),
    ],
    [
      "another key",
      "watch-filters",
      watch([createdResponse(6), events(...ALL)], { key: "a", rangeEnd: "b" }),
    ],
    [
      "an event that the filter excludes",
      "watch-filters",
      watch([createdResponse(6), events(...ALL)], { filters: ["delete"] }),
    ],
    [
      "fragments that were not requested",
      "watch-fragments",
      watch([createdResponse(6), { ...events(R2, R3), fragment: true }, events(R4a, R4b, R5, R6)]),
    ],
    [
      "progress between fragments",
      "watch-fragments",
      watch(
        [
          createdResponse(6),
          { ...events(R2, R3), fragment: true },
          progress(3),
          events(R4a, R4b, R5, R6),
        ],
        { fragment: true },
      ),
    ],
  ];
  it.each(wrong)("detects %s: %s", (_, guarantee, record) => {
    expect(guaranteesBroken(record)).toContain(guarantee);
  });

  describe("with compacted revisions", () => {
    const compacted = [...OPERATIONS, COMPACTION];

    it("accepts a compaction error, a missing prevKv and a start at the compacted revision", () => {
      const taken = [
        watch([createdResponse(6), canceledResponse(4)]),
        watch([createdResponse(6), events(R2), canceledResponse(4)]),
        watch(
          [createdResponse(6), events(R2, R3, R4a, R4b, { ...GONE, prevKv: A2 }, put(B2, B1))],
          {
            prevKv: true,
          },
        ),
        watch([createdResponse(6), events(R4a, R4b, R5, R6)], { startRevision: 4 }),
      ];
      for (const record of taken) expect(guaranteesBroken(record, compacted)).toEqual([]);
    });

    const refused: readonly (readonly [string, WatchRecord])[] = [
      [
        "a compaction error for a start that is not compacted",
        watch([createdResponse(6), canceledResponse(4)], { startRevision: 4 }),
      ],
      [
        "a compaction error although all needed revisions existed",
        watch([createdResponse(6), events(R2, R3), canceledResponse(4)]),
      ],
      [
        "a compaction error although no compaction was requested",
        watch([createdResponse(6), canceledResponse(5)]),
      ],
      [
        "events after the end of the watch",
        watch([createdResponse(6), canceledResponse(4), events(R4a, R4b, R5, R6)]),
      ],
    ];
    it.each(refused)("detects %s", (_, record) => {
      expect(guaranteesBroken(record, compacted)).toContain("watch-compacted");
    });

    it("detects a compaction error before the compaction was requested", () => {
      const early = watch([createdResponse(6), canceledResponse(4)]);
      const later = OPERATIONS.concat({ ...COMPACTION, calledAt: 40, returnedAt: 41 });
      expect(guaranteesBroken(early, later)).toContain("watch-compacted");
    });

    it("detects a lost deletion at the compacted revision", () => {
      const at5 = operation(11, { kind: "compact", revision: 5 }, { kind: "compact", revision: 6 });
      const lost = watch([createdResponse(6), events(R6)], { startRevision: 5 });
      expect(guaranteesBroken(lost, [...OPERATIONS, at5])).toEqual(["watch-resumable"]);
    });
  });

  it("finds no violation in the watches of a correct store", () => {
    let batchCount = 0;
    for (let seed = 0; seed < 100; seed++) {
      const right = referenceHistory({
        random: seededRandom(seed),
        clientCount: 4,
        keyCount: 4,
        operationCount: 150,
        unknownPercent: 10,
        watchCount: 8,
      });
      const sequence = sequenceOf(right, right);
      const found = checkWatches(right, sequence);
      expect({ seed, found }).toEqual({ seed, found: [] });
      batchCount += right.watches.reduce((sum, { responses }) => sum + responses.length, 0);
    }
    expect(batchCount).toBeGreaterThan(5_000);
  });
});
