import { seededRandom } from "@sagong/base";
import { describe, expect, it } from "vitest";
import type { History, KvPair, Violation, WatchEvent } from "../history/history.ts";
import { checkHistory } from "./check-history.ts";
import { GUARANTEES } from "./guarantees.ts";
import { leaseBounds } from "./lease-bounds.ts";
import { type ReferenceHistory, referenceHistory } from "./reference-history.ts";
import {
  asCompacted,
  compact,
  compactAnswer,
  get,
  history as written,
  pair,
  put,
  putAnswer,
  rangeAnswer,
} from "./written-history.ts";

const right = (seed: number): ReferenceHistory =>
  referenceHistory({
    random: seededRandom(seed),
    clientCount: 4,
    keyCount: 4,
    operationCount: 150,
    unknownPercent: 10,
    watchCount: 5,
  });

/** The pairs that a member holds after these events. */
function pairsAfter(events: ReadonlyMap<number, readonly WatchEvent[]>): readonly KvPair[] {
  const pairs = new Map<string, KvPair>();
  for (const event of [...events.values()].flat()) {
    if (event.kind === "put") pairs.set(event.kv.key, event.kv);
    else pairs.delete(event.key);
  }
  return [...pairs.values()].toSorted((a, b) => (a.key < b.key ? -1 : 1));
}

const names = (violations: readonly Violation[]): ReadonlySet<string> =>
  new Set(violations.map(({ guarantee }) => guarantee));

describe("checkHistory()", () => {
  it("accepts a correct history, including final states and lease bounds", () => {
    for (let seed = 0; seed < 50; seed++) {
      const history = right(seed);
      const revision = history.events.size + 1;
      const finalStates = [{ member: "m1", revision, kvs: pairsAfter(history.events) }];
      const context = { finalStates, leaseBounds: leaseBounds({ electionMs: 1_000 }) };
      expect(checkHistory(history, context)).toEqual([]);
      expect(checkHistory(history, { ...context, events: history.events })).toEqual([]);
    }
  });

  it("detects a member whose final state lacks an acknowledged write", () => {
    const history = right(3);
    const revision = history.events.size + 1;
    const kvs = pairsAfter(history.events);
    const wrong = [kvs.slice(1), [{ ...(kvs[0] as KvPair), version: 99 }, ...kvs.slice(1)]]; // The list is not empty.
    for (const held of wrong) {
      const finalStates = [{ member: "m1", revision, kvs: held }];
      expect(names(checkHistory(history, { finalStates }))).toEqual(
        new Set(["no-acknowledged-write-lost"]),
      );
    }
  });

  it("reports a lost write when two writes were acknowledged with one revision", () => {
    const history = written(
      [1, 2, put("a", "1"), putAnswer(2)],
      [3, 4, put("b", "2"), putAnswer(2)],
    );
    expect(names(checkHistory(history))).toContain("no-acknowledged-write-lost");
  });

  it("accepts a compaction whose answer has a later revision only if the store is inexact", () => {
    const history = written(
      [1, 2, put("a", "1"), putAnswer(2)],
      [3, 8, compact(2), compactAnswer(3)],
      [4, 5, get("a", 1), asCompacted],
      [6, 7, put("a", "2"), putAnswer(3)],
    );
    expect(names(checkHistory(history))).toEqual(new Set(["linearizable"]));
    expect(checkHistory(history, { hasInexactCompactions: true })).toEqual([]);
  });

  it("detects an acknowledged write that a watch of all keys missed", () => {
    let count = 0;
    for (let seed = 0; seed < 20; seed++) {
      const history = right(seed);
      const [witness, ...others] = history.watches;
      const lost = history.operations
        .slice(20)
        .find(({ outcome }) => outcome.kind === "answered" && outcome.response.kind === "put");
      if (!witness || lost?.outcome.kind !== "answered") continue;
      const { revision } = lost.outcome.response;
      const responses = witness.responses.map((response) => ({
        ...response,
        events: response.events.filter(
          (event) => (event.kind === "put" ? event.kv.modRevision : event.modRevision) !== revision,
        ),
      }));
      const wrong: History = { ...history, watches: [{ ...witness, responses }, ...others] };
      expect(names(checkHistory(wrong))).toContain("no-acknowledged-write-lost");
      count++;
    }
    expect(count).toBeGreaterThan(10);
  });

  it("reports violations in order of discovery, under known guarantee names", () => {
    const history = right(5);
    const operations = history.operations.map((operation, i) =>
      i % 10 === 0 && operation.outcome.kind === "answered"
        ? {
            ...operation,
            outcome: {
              kind: "answered" as const,
              response: { ...operation.outcome.response, revision: 3 },
            },
          }
        : operation,
    );
    const found = checkHistory({ ...history, operations });
    expect(found.length).toBeGreaterThan(3);
    const times = found.map(({ atMs }) => atMs ?? Infinity);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    for (const { guarantee } of found) expect(GUARANTEES).toHaveProperty([guarantee]);
  });
});

describe("GUARANTEES", () => {
  it("every guarantee has a kebab-case name and a description", () => {
    for (const [name, sentence] of Object.entries(GUARANTEES)) {
      expect(name).toMatch(/^[a-z]+(-[a-z]+)*$/);
      expect(sentence).toMatch(/^[A-Z].*\.$/);
    }
  });
});

describe("checkHistory() on a shared store", () => {
  const shared = { isShared: true, toleratesGaps: true };
  const first = pair("a", "1", [2, 2, 1]);
  const second = pair("b", "2", [9, 9, 1]);
  /** Another program has made the revisions 3 to 8. The read of `a` comes last. */
  const withRead = (found: readonly KvPair[], between: readonly WatchEvent[] = []): History => {
    const events: WatchEvent[] = [
      { kind: "put", kv: first },
      ...between,
      { kind: "put", kv: second },
    ];
    const watch = {
      client: "observer",
      member: "m1",
      key: "\0",
      rangeEnd: "\0",
      startRevision: 1,
      prevKv: false,
      progressNotify: false,
      fragment: false,
      filters: [],
      createdMs: 0,
      reachedEnd: true,
      responses: [
        { at: 0, atMs: 0, headerRevision: 1, created: true, events: [] },
        { at: 7, atMs: 7, headerRevision: 9, events },
      ],
    };
    const calls = written(
      [1, 2, put("a", "1"), putAnswer(2)],
      [3, 4, put("b", "2"), putAnswer(9)],
      [5, 6, get("a"), rangeAnswer(9, ...found)],
    );
    return { ...calls, watches: [watch] };
  };

  it("accepts the revisions of another program, and its deletion of our key", () => {
    expect(checkHistory(withRead([first]), shared)).toEqual([]);
    const deletion: WatchEvent = { kind: "delete", key: "a", modRevision: 5 };
    expect(checkHistory(withRead([], [deletion]), shared)).toEqual([]);
    expect(names(checkHistory(withRead([first])))).toContain("linearizable");
  });

  it("still detects a key that vanishes without an event", () => {
    expect(names(checkHistory(withRead([]), shared))).toEqual(new Set(["linearizable"]));
  });
});
