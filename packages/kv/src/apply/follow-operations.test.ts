import { describe, expect, it } from "vitest";
import { Event, EventType, KeyValue } from "../gen/kv.ts";
import { FollowState } from "../gen/follow.ts";
import { CopiedRecords, type FollowStep, LeaseRecord } from "../gen/store.ts";
import { StateFixture, text } from "../testing/state-fixture.ts";
import { keysOfLease } from "../testing/keys-of-lease.ts";

type Step = NonNullable<FollowStep["step"]>;
const LEASE = LeaseRecord.create({ id: 7n, ttl: 60 });

describe("applyFollowStep()", () => {
  it("applies each revision once and in order", () => {
    const state = createCopy();
    expect(outcomeOf(state, revision(3, put("a", 2)))).toBe("stale");
    expect(outcomeOf(state, revision(2, put("a", 1)))).toBe("applied");
    expect(outcomeOf(state, revision(2, put("a", 1)))).toBe("applied");
    expect(state.store.get("a")).toMatchObject({ modRevision: 2, version: 1, lease: LEASE.id });
  });

  it("changes nothing when an event does not fit the keys", () => {
    const state = createCopy();
    expect(outcomeOf(state, revision(2, put("a", 1), put("b", 5)))).toBe("differs");
    expect(outcomeOf(state, revision(2, put("a", 1), deletion("b")))).toBe("differs");
    expect([state.store.revision, state.lessor.size]).toEqual([1, 0]);
  });

  it("deletes a range only if it has as many keys as the source has deleted", () => {
    const state = createCopy();
    outcomeOf(state, revision(2, put("a", 1), put("b", 1), put("c", 1)));
    const outcomes = [3, 2].map((count) => {
      const range = { key: text("a"), rangeEnd: text("c"), count };
      const value = { revision: 3, events: [], leases: [], deletion: range };
      return outcomeOf(state, { kind: "revision", value });
    });
    expect(outcomes).toEqual(["differs", "applied"]);
    expect(keysOfLease(state.store, LEASE.id)).toEqual(["c"]);
  });

  it("keeps a revoked lease until the source's deletion of its keys arrives", () => {
    const state = createCopy();
    outcomeOf(state, revision(2, put("a", 1)));
    outcomeOf(state, records({ revoked: [LEASE] }));
    expect([state.store.revision, state.lessor.size]).toEqual([2, 1]);
    outcomeOf(state, revision(3, deletion("a")));
    outcomeOf(state, records({ revoked: [LEASE] }));
    expect([state.store.revision, state.lessor.size]).toEqual([3, 0]);
  });

  it("ignores leases that were read before the final copy was applied", () => {
    const state = createCopy();
    expect(outcomeOf(state, records({ isFinal: true, granted: [LEASE] }))).toBe("applied");
    expect(outcomeOf(state, records({ basedOn: 0, revoked: [LEASE] }))).toBe("stale");
    expect(state.lessor.size).toBe(1);
  });

  it("accepts copies that overlap, but no older users", () => {
    const state = createCopy();
    for (const at of [5, 4]) {
      const users = {
        state: { enabled: false, revision: at, hashesMayDiffer: false },
        users: [],
        roles: [],
      };
      expect(outcomeOf(state, records({ users }))).toBe("applied");
    }
    expect(state.auth.revision).toBe(5);
  });

  it("accepts only the source's writes before the promotion, and only clients' after it", () => {
    const state = createCopy();
    expect(outcomeOf(state, { kind: "promote", value: { revision: 2 } })).toBe("stale");
    expect(state.put("a", "1")).toMatchObject({ error: { code: "notSupportedForLearner" } });
    expect(outcomeOf(state, { kind: "promote", value: { revision: 1 } })).toBe("applied");
    expect(outcomeOf(state, revision(2, put("b", 1)))).toBe("stale");
    expect(state.put("a", "1").revision).toBe(2);
  });
});

function createCopy(): StateFixture {
  const state = new StateFixture();
  state.applier.declarations.follow = FollowState.create({ clusterId: 1n });
  return state;
}

function outcomeOf(state: StateFixture, step: Step): string | undefined {
  const result = state.apply({ kind: "follow", value: { step } });
  return "response" in result && "outcome" in result.response ? result.response.outcome : undefined;
}

function revision(number: number, ...events: readonly Event[]): Step {
  return {
    kind: "revision",
    value: { revision: number, events, leases: [LEASE], deletion: undefined },
  };
}

function records(value: Partial<CopiedRecords>): Step {
  return { kind: "records", value: CopiedRecords.create(value) };
}

function put(key: string, version: number): Event {
  return Event.create({ kv: KeyValue.create({ key: text(key), version, lease: LEASE.id }) });
}

function deletion(key: string): Event {
  return Event.create({ type: EventType.DELETE, kv: KeyValue.create({ key: text(key) }) });
}
