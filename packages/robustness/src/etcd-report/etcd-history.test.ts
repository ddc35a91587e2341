/** The rules of the conversion. etcd ignores unknown fields, so a wrong name could disable a check. */
import { describe, expect, it } from "vitest";
import type { KvRequest, Operation, Outcome } from "../history/history.ts";
import { toEtcdOperations, toEtcdWatch } from "./etcd-history.ts";

const ORIGIN = { client: "c", member: "m" };
const PUT = { kind: "put", key: "k", value: "v" } as const;
const KV = { key: "k", value: "v", createRevision: 2, modRevision: 2, version: 1 };
const VERSION = { Value: { Value: "v" }, ModRevision: 2, Version: 1 };
const LOST: Outcome = { kind: "unknown", error: "timeout" };
const COMPACTED = "mvcc: required revision has been compacted";

describe("toEtcdOperations()", () => {
  it("leaves a write without an answer open, and does not use its client id again", () => {
    expect(convert([PUT, LOST], [PUT, written(2)], [PUT, written(3)])).toMatchObject([
      { ClientId: 0, Return: Number.MAX_SAFE_INTEGER, Output: { Error: "unknown: timeout" } },
      { ClientId: 1, Call: 3e6, Return: 4e6, Output: { Txn: { Results: [{}] }, Revision: 2 } },
      { ClientId: 1 },
    ]);
  });

  it("omits refused requests, except for repeated compactions", () => {
    const refused: Outcome = { kind: "refused", error: `etcdserver: ${COMPACTED}` };
    expect(convert([PUT, refused], [{ kind: "compact", revision: 2 }, refused])).toMatchObject([
      { Input: { Compact: { Revision: 2 } }, Output: { ClientError: COMPACTED } },
    ]);
  });

  it.each([
    { serializable: true, Call: 1e6, Revision: 2 },
    { serializable: false, Call: 5e6, Revision: undefined },
  ])(
    "excuses a stale read only if it is serializable: $serializable",
    ({ serializable, Call, Revision }) => {
      const response = { kind: "range", revision: 2, kvs: [KV], count: 1, more: false } as const;
      const read = { kind: "range", key: "k", serializable } as const;
      const lines = convert(
        [PUT, written(2)],
        [PUT, written(3)],
        [read, { kind: "answered", response }],
      );
      expect(lines[2]).toMatchObject({
        Call,
        Input: { Type: "range", Range: { Start: "k", Revision } },
        Output: { Range: { KVs: [{ Key: "k", ...VERSION }], Count: 1 }, Revision: 2 },
      });
    },
  );

  it("refuses a transaction without operations, whose answer may be stale", () => {
    const empty = { kind: "txn", compares: [], success: [], failure: [] } as const;
    expect(() => convert([empty, LOST])).toThrow("etcd's model lacks this request");
  });

  it("keeps the empty lists of a transaction, and hashes values from 20 bytes on", () => {
    const compares = [{ key: "k", target: "mod", result: "=", operand: 2 }] as const;
    const success = [{ ...PUT, value: "v".repeat(20) }];
    const [line] = convert([{ kind: "txn", compares, success, failure: [] }, LOST]);
    expect(line).toHaveProperty("Input.Txn", {
      Conditions: [{ Key: "k", ExpectedRevision: 2 }],
      OperationsOnSuccess: [
        { Type: "put-operation", Put: { Key: "k", Value: { Hash: 3_700_064_597 } } },
      ],
      OperationsOnFailure: [],
    });
  });

  it.each<KvRequest>([
    { ...PUT, lease: "1" },
    { kind: "delete", key: "a", rangeEnd: "b" },
    { kind: "range", key: "a", keysOnly: true },
    { kind: "txn", compares: [], success: [], failure: [{ kind: "range", key: "a", revision: 2 }] },
  ])("throws for a $kind that the model lacks", (request) => {
    expect(() => convert([request, LOST])).toThrow("etcd's model lacks");
  });
});

describe("toEtcdWatch()", () => {
  it("exports events and progress, and takes no creation or cancellation for progress", () => {
    const empty = { at: 1, atMs: 0, headerRevision: 3, events: [] };
    const events = [
      { kind: "put", kv: KV },
      { kind: "delete", key: "k", modRevision: 3, prevKv: KV },
    ] as const;
    const canceled = { reason: "", compactRevision: 3 };
    const responses = [
      { ...empty, created: true },
      { ...empty, events },
      empty,
      { ...empty, canceled },
    ];
    const range = { key: "\0", rangeEnd: "\0", startRevision: 1 };
    const options = { prevKv: true, progressNotify: true, fragment: false, filters: [] };
    const watch = { ...ORIGIN, ...range, ...options, createdMs: 0, reachedEnd: false, responses };
    const Events = [
      { Type: "put-operation", Key: "k", Value: { Value: "v" }, Revision: 2, IsCreate: true },
      { Type: "delete-operation", Key: "k", Revision: 3, PrevValue: VERSION },
    ];
    expect(toEtcdWatch(watch)).toMatchObject({
      Request: { Key: "", WithPrefix: true, Revision: 1, WithPrevKV: true },
      Responses: [
        { IsProgressNotify: false, Events, Time: 1e6 },
        { IsProgressNotify: true, Revision: 3 },
        { IsProgressNotify: false, Error: COMPACTED },
      ],
    });
  });
});

function written(revision: number): Outcome {
  return { kind: "answered", response: { kind: "put", revision } };
}

/** Converts calls that follow each other. */
function convert(...calls: readonly (readonly [KvRequest, Outcome])[]): object[] {
  const operations = calls.map(([request, outcome], i): Operation => {
    const calledAt = 2 * i + 1;
    const returnedAt = outcome.kind === "unknown" ? undefined : calledAt + 1;
    return { ...ORIGIN, request, outcome, calledAt, returnedAt, calledMs: 0, returnedMs: 0 };
  });
  return toEtcdOperations(operations);
}
