import { describe, expect, it } from "vitest";
import type { History, KvRequest, KvResponse, TxnOp, WatchEvent } from "../history/history.ts";
import { checkHistory } from "./check-history.ts";
import { putAnswer, history, pair, put } from "./written-history.ts";

const OPEN = { kind: "delete", key: "a", rangeEnd: "\0" } as const;
const DELETED = { kind: "delete", revision: 3, deleted: 1, prevKvs: [] } as const;

/** Returns the guarantees that are violated if `request` follows a put of the key `b`. */
function violatedGuaranteesOf(
  request: KvRequest,
  response: KvResponse,
  more?: Partial<History>,
): string[] {
  const written = history([1, 2, put("b", "old"), putAnswer(2)], [3, 4, request, response]);
  return checkHistory({ ...written, ...more }).map(({ guarantee }) => guarantee);
}

describe("checkHistory() on a key that one transaction deletes, puts and deletes", () => {
  const gone: WatchEvent = { kind: "delete", key: "b", modRevision: 3 };
  const made: WatchEvent = { kind: "put", kv: pair("b", "new", [3, 3, 1]) };
  const violationsForEvents = (...events: readonly WatchEvent[]): string[] =>
    violatedGuaranteesOf(
      { kind: "txn", compares: [], success: [OPEN, put("b", "new"), OPEN], failure: [] },
      {
        kind: "txn",
        revision: 3,
        succeeded: true,
        answers: [DELETED, { kind: "put", revision: 3 }, DELETED],
      },
      {
        watches: [
          {
            client: "watcher",
            member: "m1",
            key: "b",
            startRevision: 3,
            prevKv: false,
            progressNotify: false,
            fragment: false,
            filters: [],
            createdMs: 5,
            responses: [
              { at: 6, atMs: 6, headerRevision: 3, created: true, events: [] },
              { at: 7, atMs: 7, headerRevision: 3, events },
            ],
            reachedEnd: true,
          },
        ],
      },
    );

  it("expects each of the three events once and in order", () => {
    expect(violationsForEvents(gone, made, gone)).toEqual([]);
    expect(violationsForEvents(gone, made)).toEqual(["watch-atomic"]);
    expect(violationsForEvents(gone, gone, made)).toEqual(["watch-ordered"]);
    expect(violationsForEvents(gone, made, gone, gone)).toEqual(["watch-unique"]);
  });
});

describe("checkHistory() on a nested transaction", () => {
  it("evaluates a range comparison against the state before the outer transaction", () => {
    const compare = { ...OPEN, target: "version", result: ">", operand: 0 } as const;
    const nested: TxnOp = { kind: "txn", compares: [compare], success: [], failure: [] };
    const violationsForAnswer = (succeeded: boolean): string[] =>
      violatedGuaranteesOf(
        { kind: "txn", compares: [], success: [OPEN, nested], failure: [] },
        {
          kind: "txn",
          revision: 3,
          succeeded: true,
          answers: [DELETED, { kind: "txn", revision: 0, succeeded, answers: [] }],
        },
      );
    expect(violationsForAnswer(true)).toEqual([]);
    expect(violationsForAnswer(false)).toEqual(["linearizable"]);
  });
});
