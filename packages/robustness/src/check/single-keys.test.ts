/** Short histories of puts, gets, deletions and compare-and-swaps. Each one tests a single rule. */
import { describe, expect, it } from "vitest";
import type { KvPair, KvRequest, KvResponse } from "../history/history.ts";
import { checkLinearizable } from "./linearizability.ts";
import {
  putAnswer,
  rangeAnswer,
  get,
  history,
  pair,
  put,
  type Row,
  unknown,
} from "./written-history.ts";

const remove: KvRequest = { kind: "delete", key: "k" };
const deleteAnswer = (revision: number, deleted = 1): KvResponse => ({
  kind: "delete",
  revision,
  deleted,
  prevKvs: [],
});
const swap = (modRevision: number, value: string): KvRequest => ({
  kind: "txn",
  compares: [{ key: "k", target: "mod", result: "=", operand: modRevision }],
  success: [put("k", value)],
  failure: [get("k")],
});
const succeededTxnAnswer = (revision: number): KvResponse => ({
  kind: "txn",
  revision,
  succeeded: true,
  answers: [{ kind: "put", revision }],
});
const failedTxnAnswer = (revision: number, kv: KvPair): KvResponse => ({
  kind: "txn",
  revision,
  succeeded: false,
  answers: [rangeAnswer(revision, kv)],
});
/** Builds the key `k`, which was created at revision 2 and written at every revision since. */
const k = (value: string, revision: number): KvPair =>
  pair("k", value, [2, revision, revision - 1]);

const putA: Row = [1, 2, put("k", "a"), putAnswer(2)];
const putB: Row = [3, 4, put("k", "b"), putAnswer(3)];
const lostA: Row = [1, undefined, put("k", "a"), unknown];

/**
 * No watch saw these histories, so a revision that nobody observed is not a violation by itself.
 */
const violations = (rows: readonly Row[]): readonly string[] =>
  checkLinearizable(history(...rows), { toleratesGaps: true }).map(({ guarantee }) => guarantee);

describe("checkLinearizable() on single keys", () => {
  it.each<[string, ...Row[]]>([
    ["an empty history"],
    [
      "one client's puts, reads and deletions",
      putA,
      [3, 4, get("k"), rangeAnswer(2, k("a", 2))],
      [5, 6, remove, deleteAnswer(3)],
      [7, 8, remove, deleteAnswer(3, 0)],
      [9, 10, get("k"), rangeAnswer(3)],
    ],
    [
      "reads on both sides of a running put",
      [1, 10, put("k", "a"), putAnswer(2)],
      [2, 3, get("k"), rangeAnswer(1)],
      [4, 5, get("k"), rangeAnswer(2, k("a", 2))],
    ],
    [
      "overlapping puts in either order",
      [1, 10, put("k", "a"), putAnswer(3)],
      [2, 11, put("k", "b"), putAnswer(2)],
      [12, 13, get("k"), rangeAnswer(3, k("a", 3))],
    ],
    [
      "a put of unknown outcome that took effect",
      lostA,
      [2, 3, get("k"), rangeAnswer(2, k("a", 2))],
    ],
    [
      "a put of unknown outcome that took effect much later",
      lostA,
      [2, 3, put("k", "b"), putAnswer(2)],
      [4, 5, get("k"), rangeAnswer(2, k("b", 2))],
      [6, 7, get("k"), rangeAnswer(3, k("a", 3))],
    ],
    ["a deletion that needs an unseen put before it", lostA, [2, 3, remove, deleteAnswer(3)]],
    [
      "one winner of two swaps",
      putA,
      [3, 6, swap(2, "b"), succeededTxnAnswer(3)],
      [4, 5, swap(2, "c"), failedTxnAnswer(3, k("b", 3))],
    ],
    [
      "a creation by a swap",
      [1, 2, swap(0, "a"), succeededTxnAnswer(2)],
      [3, 4, swap(0, "b"), failedTxnAnswer(2, k("a", 2))],
    ],
    [
      "a write of another key in between",
      putA,
      [3, 4, put("y", "b"), putAnswer(3)],
      [5, 6, get("k"), rangeAnswer(3, k("a", 2))],
    ],
  ])("accepts %s", (_, ...rows) => {
    expect(violations(rows)).toEqual([]);
  });

  it.each<[string, ...Row[]]>([
    [
      "two puts that are seen in both orders",
      lostA,
      [1, undefined, put("k", "b"), unknown],
      [2, 3, get("k"), rangeAnswer(2, k("a", 2))],
      [4, 5, get("k"), rangeAnswer(3, k("b", 3))],
      [6, 7, get("k"), rangeAnswer(4, k("a", 4))],
    ],
    ["a put that was applied twice", putA, putB, [5, 6, get("k"), rangeAnswer(4, k("a", 4))]],
    ["a put that was applied twice in a row", putA, [3, 4, get("k"), rangeAnswer(3, k("a", 3))]],
    [
      "a put of unknown outcome that was applied twice",
      lostA,
      [2, 3, get("k"), rangeAnswer(2, k("a", 2))],
      [4, 5, put("k", "b"), putAnswer(3)],
      [6, 7, get("k"), rangeAnswer(4, k("a", 4))],
    ],
    [
      "an effect before its call",
      [1, 2, get("k"), rangeAnswer(2, k("a", 2))],
      [3, undefined, put("k", "a"), unknown],
    ],
    [
      "two winners of one swap",
      putA,
      [3, 6, swap(2, "b"), succeededTxnAnswer(3)],
      [4, 5, swap(2, "c"), succeededTxnAnswer(4)],
    ],
    ["a value that nobody wrote", [1, 2, get("k"), rangeAnswer(2, k("a", 2))]],
  ])("rejects %s", (_, ...rows) => {
    expect(violations(rows)).toContain("linearizable");
  });

  it("does not accept a value that no pending put has written", () => {
    const rows: readonly Row[] = [
      putA,
      [3, undefined, put("k", "b"), unknown],
      [4, 5, get("k"), rangeAnswer(3, k("c", 3))],
    ];
    expect(checkLinearizable(history(...rows))).toMatchObject([{ guarantee: "history-complete" }]);
  });
});
