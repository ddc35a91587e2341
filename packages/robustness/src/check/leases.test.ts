import { describe, expect, it } from "vitest";
import type {
  History,
  KvRequest,
  KvResponse,
  LeaseRecord,
  Operation,
  Outcome,
  WatchEvent,
} from "../history/history.ts";
import { leaseBounds, type LeaseBounds } from "./lease-bounds.ts";
import { checkLeases } from "./leases.ts";
import { sequenceOf } from "./store-sequence.ts";

// In these tests, one moment equals one millisecond. All leases have a TTL of 1,000 ms.
const TTL_MS = 1_000;
const BOUNDS: LeaseBounds = { outliveMs: 500, extensionMs: 200, driftShare: 0, delayMs: 200 };

const operation = (
  client: string,
  [calledAt, returnedAt]: readonly [number, number | undefined],
  [request, result]: readonly [KvRequest, KvResponse | Outcome],
): Operation => ({
  client,
  member: "m1",
  calledAt,
  calledMs: calledAt,
  returnedAt,
  returnedMs: returnedAt,
  request,
  outcome: "revision" in result ? { kind: "answered", response: result } : result,
});
const put = (key: string, value: string, lease?: string): KvRequest & { kind: "put" } => ({
  kind: "put",
  key,
  value,
  ...(lease !== undefined && { lease }),
});
const done = (revision: number): KvResponse & { kind: "put" } => ({ kind: "put", revision });
const read = (at: number, revision: number, key = "a"): Operation =>
  operation(
    "reader",
    [at, at + 1],
    [
      { kind: "range", key },
      { kind: "range", revision, kvs: [], count: 0, more: false },
    ],
  );
const lease = (id: string, more: Partial<LeaseRecord> = {}): LeaseRecord => ({
  id,
  client: "owner",
  ttlMs: TTL_MS,
  grantCalledMs: 0,
  grantedMs: 10,
  renewals: [],
  keys: [],
  ...more,
});
const renewal = (
  calledMs: number,
  answeredMs: number | undefined,
  ttlMs: number | undefined = TTL_MS,
): LeaseRecord["renewals"][number] => ({
  calledMs,
  answeredMs,
  ttlMs: answeredMs === undefined ? undefined : ttlMs,
});

/** Revision 2 puts the key `a` with lease 7. Revision 3 deletes the key. */
const ATTACHED = operation("owner", [20, 30], [put("a", "1", "7"), done(2)]);
const PUT_EVENT: WatchEvent = {
  kind: "put",
  kv: { key: "a", value: "1", createRevision: 2, modRevision: 2, version: 1, lease: "7" },
};
const EVENTS: ReadonlyMap<number, readonly WatchEvent[]> = new Map([
  [2, [PUT_EVENT]],
  [3, [{ kind: "delete", key: "a", modRevision: 3 }]],
]);

function findViolations(
  leases: readonly LeaseRecord[],
  operations: readonly Operation[],
  {
    bounds = BOUNDS,
    events = EVENTS,
  }: {
    readonly bounds?: LeaseBounds;
    readonly events?: ReadonlyMap<number, readonly WatchEvent[]>;
  } = {},
): readonly string[] {
  const history: History = { operations, watches: [], leases };
  const sequence = sequenceOf(history, { events });
  expect(sequence.violations).toEqual([]);
  return checkLeases(history, sequence, bounds).map(({ guarantee }) => guarantee);
}

describe("checkLeases() on leases that end early", () => {
  const seenGoneAt = (ms: number): Operation => read(ms - 1, 3);

  it("accepts a lease that ends after its TTL, but not a lease that ends earlier", () => {
    expect(findViolations([lease("7")], [ATTACHED, seenGoneAt(1_001)])).toEqual([]);
    expect(findViolations([lease("7")], [ATTACHED, seenGoneAt(999)])).toEqual(["lease-not-early"]);
  });

  it("counts the TTL from the last acknowledged renewal before the lease disappeared", () => {
    const renewed = [lease("7", { renewals: [renewal(600, 650)] })];
    expect(findViolations(renewed, [ATTACHED, seenGoneAt(1_500)])).toEqual(["lease-not-early"]);
    expect(findViolations(renewed, [ATTACHED, seenGoneAt(1_601)])).toEqual([]);
    const unanswered = [lease("7", { renewals: [renewal(600, undefined)] })];
    expect(findViolations(unanswered, [ATTACHED, seenGoneAt(1_500)])).toEqual([]);
  });

  it("allows for clocks that run fast", () => {
    const bounds = { ...BOUNDS, driftShare: 0.1 };
    expect(findViolations([lease("7")], [ATTACHED, seenGoneAt(901)], { bounds })).toEqual([]);
    expect(findViolations([lease("7")], [ATTACHED, seenGoneAt(899)], { bounds })).toHaveLength(1);
  });

  it("accepts an early end if the owner revoked the lease or a client may have deleted keys", () => {
    const revoked = [lease("7", { revoke: { calledMs: 100, answeredMs: 150 } })];
    expect(findViolations(revoked, [ATTACHED, seenGoneAt(200)])).toEqual([]);
    const deletion = operation(
      "other",
      [50, undefined],
      [
        { kind: "delete", key: "a" },
        { kind: "unknown", error: "lost" },
      ],
    );
    expect(findViolations([lease("7")], [ATTACHED, deletion, seenGoneAt(200)])).toEqual([]);
    const acknowledged = operation(
      "other",
      [50, 60],
      [
        { kind: "delete", key: "a" },
        { kind: "delete", revision: 3, deleted: 1, prevKvs: [] },
      ],
    );
    expect(findViolations([lease("7")], [ATTACHED, acknowledged, seenGoneAt(200)])).toEqual([]);
  });

  it("detects a renewal that reports the lease as gone too early", () => {
    const events = new Map();
    const early = lease("7", { renewals: [renewal(500, 550), renewal(900, 910, 0)] });
    expect(findViolations([early], [], { events })).toEqual(["lease-not-early"]);
    const late = lease("7", { renewals: [renewal(500, 550), renewal(1_490, 1_510, 0)] });
    expect(findViolations([late], [], { events })).toEqual([]);
  });

  it("detects a put that is rejected although its lease is alive", () => {
    const refused = operation(
      "owner",
      [900, 910],
      [put("a", "2", "7"), { kind: "refused", error: "etcdserver: requested lease not found" }],
    );
    const events = new Map();
    expect(findViolations([lease("7")], [refused], { events })).toEqual(["lease-not-early"]);
    const later = { ...refused, calledMs: 1_000, returnedMs: 1_001 };
    expect(findViolations([lease("7")], [later], { events })).toEqual([]);
  });
});

describe("checkLeases() on keys that outlive their lease", () => {
  const events = new Map([[2, [PUT_EVENT]]]);
  const at = (ms: number, leases: readonly LeaseRecord[], bounds = BOUNDS): readonly string[] =>
    findViolations(leases, [ATTACHED, read(ms, 2)], { events, bounds });

  it("detects a key that still exists after its TTL plus the allowed delay", () => {
    expect(at(1_510, [lease("7")])).toEqual([]);
    expect(at(1_511, [lease("7")])).toEqual(["lease-not-outlived"]);
  });

  it("counts the TTL from the last renewal, even if its outcome is unknown", () => {
    expect(at(2_100, [lease("7", { renewals: [renewal(600, 650)] })])).toEqual([]);
    expect(at(2_200, [lease("7", { renewals: [renewal(600, 650)] })])).toHaveLength(1);
    expect(at(2_300, [lease("7", { renewals: [renewal(600, undefined)] })])).toEqual([]);
    expect(at(2_301, [lease("7", { renewals: [renewal(600, undefined)] })])).toHaveLength(1);
  });

  it("restarts the TTL after a leader change and after faults end", () => {
    const unsettled = [{ fromMs: 1_000, toMs: 1_800 }];
    const bounds = { ...BOUNDS, unsettled };
    expect(at(3_300, [lease("7")], bounds)).toEqual([]);
    expect(at(3_301, [lease("7")], bounds)).toHaveLength(1);
    const later = { ...BOUNDS, unsettled: [{ fromMs: 1_600, toMs: 1_800 }] };
    expect(at(1_590, [lease("7")], later)).toHaveLength(1);
  });

  it("detects a key that still exists after an acknowledged revocation", () => {
    const revoked = lease("7", { revoke: { calledMs: 100, answeredMs: 150 } });
    expect(at(149, [revoked])).toEqual([]);
    expect(at(151, [revoked])).toEqual(["lease-not-outlived"]);
  });

  it("accepts a key that was detached from its lease", () => {
    const again = operation("owner", [40, 50], [put("a", "2"), done(3)]);
    const kv = { key: "a", value: "2", createRevision: 2, modRevision: 3, version: 2 };
    const detached = new Map([...events, [3, [{ kind: "put", kv }]]] as const);
    const operations = [ATTACHED, again, read(9_000, 3)];
    expect(findViolations([lease("7")], operations, { events: detached })).toEqual([]);
  });

  it("ignores serializable reads, because they may be stale", () => {
    const { request, ...rest } = read(9_000, 2);
    if (request.kind !== "range") throw new Error("a read is a range");
    const old = { ...rest, request: { ...request, serializable: true } };
    expect(findViolations([lease("7")], [ATTACHED, old], { events })).toEqual([]);
  });
});

describe("checkLeases() on leases that are gone", () => {
  it("detects a put or renewal that succeeds after the lease is gone", () => {
    const revoke = { calledMs: 100, answeredMs: 150 };
    const late = { ...ATTACHED, calledMs: 160, returnedMs: 170 };
    const events = new Map([[2, [PUT_EVENT]]]);
    const gone = lease("7", { revoke });
    expect(findViolations([gone], [late], { events })).toContain("lease-stays-gone");
    const none = new Map();
    const renewed = lease("7", { revoke, renewals: [renewal(160, 170)] });
    expect(findViolations([renewed], [], { events: none })).toEqual(["lease-stays-gone"]);
    const said = lease("7", { renewals: [renewal(1_100, 1_110, 0), renewal(1_200, 1_210)] });
    expect(findViolations([said], [], { events: none })).toEqual(["lease-stays-gone"]);
    const during = lease("7", { revoke, renewals: [renewal(140, 170)] });
    expect(findViolations([during], [], { events: none })).toEqual([]);
  });
});

describe("checkLeases() on TimeToLive responses and lease lists", () => {
  const violationsForLookups = (
    ...lookups: NonNullable<LeaseRecord["lookups"]>
  ): readonly string[] => findViolations([lease("7", { lookups })], [], { events: new Map() });
  const at = (calledMs: number) => ({ calledMs, answeredMs: calledMs + 10 });

  it("finds a lease that disappears early or reappears", () => {
    expect(violationsForLookups({ ...at(500), exists: false })).toEqual(["lease-not-early"]);
    const gone = { ...at(1_100), exists: false };
    expect(violationsForLookups(gone, { ...at(1_105), exists: true })).toEqual([]);
    expect(violationsForLookups(gone, { ...at(1_200), exists: true })).toEqual([
      "lease-stays-gone",
    ]);
  });

  it("accepts a remaining TTL up to the granted TTL plus a new leader's extension", () => {
    expect(violationsForLookups({ ...at(20), exists: true, ttlMs: 1_200 })).toEqual([]);
    expect(violationsForLookups({ ...at(20), exists: true, ttlMs: 1_201 })).toEqual([
      "lease-time-to-live",
    ]);
  });
});

describe("leaseBounds()", () => {
  it("grows with the election timeout", () => {
    expect(leaseBounds({ electionMs: 1_000 })).toMatchObject({ outliveMs: 3_500, delayMs: 7_000 });
  });
});
