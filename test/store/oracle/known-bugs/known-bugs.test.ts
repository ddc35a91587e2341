/**
 * A known bug excuses only the difference that its name describes, and no other difference in the
 * same method.
 */
import {
  AlarmAction,
  AlarmType,
  ClusterService,
  KvService,
  MaintenanceService,
  PutRequest,
  TxnRequest,
} from "@sagong/kv/testing";
import { EventType, type RequestOp } from "@sagong/kv/client";
import type { MethodDescriptor } from "@sagong/rpc";
import { describe, expect, it } from "vitest";
import { AlarmHistory } from "../alarm-history.ts";
import { type Contest, contestStep } from "../contest.ts";
import type { AnsweredStep } from "./known-bug.ts";
import { knownBugOf } from "./known-bugs.ts";
import { observeStep } from "../observe.ts";
import { callStep } from "../step.ts";

const MINOR = 5;
const CORRUPT = "15 etcdserver: corrupt cluster";
const NO_SPACE = "8 etcdserver: mvcc: database space exceeded";
const { ACTIVATE, DEACTIVATE } = AlarmAction;

describe("alarms", () => {
  const put = callStep(KvService.methods.put, {});
  const done = { header: { revision: 2 } };
  const bugAfter = (
    changes: readonly (readonly [number, number])[],
    ours: unknown,
    theirs: unknown,
    minor = MINOR,
  ): string | undefined => {
    const alarms = new AlarmHistory();
    for (const [action, alarm] of changes) alarms.add({ action, memberId: 0n, alarm });
    return knownBugOf(minor, { step: put, ours, theirs, alarms });
  };

  it("etcd may enforce only the later of two alarms", () => {
    const both = [
      [ACTIVATE, AlarmType.CORRUPT],
      [ACTIVATE, AlarmType.NOSPACE],
    ] as const;
    expect(bugAfter(both, CORRUPT, NO_SPACE)).toMatch(/last of two alarms/);
    expect(bugAfter(both, CORRUPT, done)).toMatch(/last of two alarms/);
    expect(bugAfter(both, NO_SPACE, done)).toBeUndefined();
    expect(bugAfter(both, done, NO_SPACE)).toBeUndefined();
    expect(bugAfter(both, CORRUPT, NO_SPACE, 6)).toBeUndefined();
  });

  it("etcd may ignore both alarms after one of them is cleared", () => {
    const left = [
      [ACTIVATE, AlarmType.CORRUPT],
      [ACTIVATE, AlarmType.NOSPACE],
      [DEACTIVATE, AlarmType.NOSPACE],
    ] as const;
    expect(bugAfter(left, CORRUPT, done)).toMatch(/last of two alarms/);
    expect(bugAfter(left, NO_SPACE, done)).toBeUndefined();
  });

  it("etcd may skip permission checks during an alarm", () => {
    const denied = "7 etcdserver: permission denied";
    const on = [ACTIVATE, AlarmType.NOSPACE] as const;
    const off = [DEACTIVATE, AlarmType.NOSPACE] as const;
    expect(bugAfter([on], denied, done)).toMatch(/no rights/);
    expect(bugAfter([on], denied, done, 6)).toBeUndefined();
    expect(bugAfter([on], done, denied)).toBeUndefined();
    expect(bugAfter([on, off], denied, done)).toBeUndefined();
    expect(bugAfter([], denied, done)).toBeUndefined();
  });

  it("an etcd that ignores a single alarm is not accepted as a known bug", () => {
    expect(bugAfter([[ACTIVATE, AlarmType.CORRUPT]], CORRUPT, done)).toBeUndefined();
    expect(bugAfter([[ACTIVATE, AlarmType.NOSPACE]], NO_SPACE, done)).toBeUndefined();
    expect(bugAfter([], NO_SPACE, done)).toBeUndefined();
  });
});

describe("a transaction during a NOSPACE alarm", () => {
  const put: RequestOp = { request: { kind: "requestPut", value: PutRequest.create() } };
  const within: RequestOp = {
    request: { kind: "requestTxn", value: TxnRequest.create({ failure: [put] }) },
  };
  const bugOf = (success: readonly RequestOp[], theirs: unknown): string | undefined => {
    const step = callStep(KvService.methods.txn, { success });
    return knownBugOf(MINOR, { step, ours: NO_SPACE, theirs });
  };

  it("may succeed in etcd with a nested put, but not with a top-level put", () => {
    expect(bugOf([within], { succeeded: true })).toMatch(/no space left/);
    expect(bugOf([within, put], { succeeded: true })).toBeUndefined();
    expect(bugOf([within], CORRUPT)).toBeUndefined();
  });
});

describe("a learner whose URLs are updated", () => {
  const learner = { id: 202n, peerUrls: ["http://first"], isLearner: true, isStarted: false };
  const voter = { id: 201n, peerUrls: ["its own"], isLearner: false, isStarted: true };
  const update = callStep(ClusterService.methods.memberUpdate, { id: learner.id });
  const bugOf = (theirs: unknown): string | undefined =>
    knownBugOf(MINOR, { step: update, ours: { members: [learner, voter] }, theirs });

  it("may be a voter in etcd's response", () => {
    expect(bugOf({ members: [{ ...learner, isLearner: false }, voter] })).toMatch(/learner/);
  });

  it("is accepted as a known etcd bug only if nothing else differs", () => {
    const moved = { ...learner, isLearner: false, peerUrls: ["http://second"] };
    expect(bugOf({ members: [moved, voter] })).toBeUndefined();
    expect(bugOf({ members: [learner] })).toBeUndefined();
    expect(bugOf({ members: [learner, { ...voter, isLearner: true }] })).toBeUndefined();
    expect(bugOf("5 etcdserver: member not found")).toBeUndefined();
  });
});

type Answers = Pick<AnsweredStep, "ours" | "theirs">;

describe("a client that waits for a lock or an election", () => {
  const contest: Contest = { service: "election", first: 1n, second: 2n, ending: "second ends" };
  const left = { header: { revision: 5 }, deleted: 1 };
  const ours = { held: {}, ended: {}, left, gained: "2 election: not leader" };
  const theirs = { ...ours, gained: { leader: { lease: 2n } } };
  const bugOf = (
    fields: Partial<Contest>,
    answers: Answers = { ours, theirs },
  ): string | undefined =>
    knownBugOf(MINOR, { step: contestStep({ ...contest, ...fields }), ...answers });

  it("may win in etcd although its lease has expired", () => {
    expect(bugOf({})).toMatch(/its lease has ended/);
  });

  it("does not count as a known etcd bug if its lease is alive or something else differs", () => {
    expect(bugOf({ ending: "first leaves" })).toBeUndefined();
    expect(bugOf({ second: 1n })).toBeUndefined();
    const other = { ...theirs, left: { ...left, deleted: 0 } };
    expect(bugOf({}, { ours, theirs: other })).toBeUndefined();
    expect(bugOf({}, { ours: theirs, theirs: ours })).toBeUndefined();
  });
});

describe("a watch from the compacted revision", () => {
  const event = (type: number, key: string, modRevision: number) => ({
    type,
    kv: { key, modRevision },
  });
  const deletion = event(EventType.DELETE, "a", 3);
  const others = [event(EventType.PUT, "b", 3), event(EventType.DELETE, "b", 4)];
  const bugOf = (events: readonly unknown[], minor = 4): string | undefined => {
    const ours = { told: [[{ watchId: 0, events: [deletion, ...others] }]] };
    const theirs = { told: [[{ watchId: 0, events }]] };
    return knownBugOf(minor, { step: undefined, ours, theirs });
  };

  it("may miss a deletion in that revision, and nothing else", () => {
    expect(bugOf(others)).toMatch(/misses a deletion/);
    expect(bugOf(others, 5)).toBeUndefined();
    expect(bugOf([deletion, ...others.slice(0, 1)])).toBeUndefined();
    expect(bugOf([deletion, ...others.slice(1)])).toBeUndefined();
  });

  it("may miss a put that the same revision deletes, in every release", () => {
    const ours = { events: [event(EventType.PUT, "a", 3), deletion, ...others] };
    const bugAt = (events: readonly unknown[]): string | undefined =>
      knownBugOf(6, { step: undefined, ours, theirs: { events } });
    expect(bugAt([deletion, ...others])).toMatch(/misses a put/);
    expect(bugAt(others)).toBeUndefined();
    expect(bugAt([deletion, ...others.slice(1)])).toBeUndefined();
  });
});

describe("a client without permission for a method", () => {
  const DENIED = "7 etcdserver: permission denied";
  const { defragment, hashKv, moveLeader, status } = MaintenanceService.methods;
  const bugOf = <Request, Response>(
    method: MethodDescriptor<Request, Response, "unary">,
    answers: Answers,
    minor = MINOR,
  ): string | undefined => knownBugOf(minor, { step: callStep(method, {}), ...answers });

  it("may get the code Unknown from some methods of etcd before 3.6", () => {
    const untranslated = { ours: DENIED, theirs: "2 auth: permission denied" };
    expect(bugOf(hashKv, untranslated)).toMatch(/unknown error/);
    expect(bugOf(defragment, untranslated)).toMatch(/unknown error/);
    expect(bugOf(moveLeader, untranslated)).toBeUndefined();
    expect(bugOf(hashKv, untranslated, 6)).toBeUndefined();
    expect(bugOf(hashKv, { ...untranslated, theirs: "2 auth: user not found" })).toBeUndefined();
    expect(bugOf(hashKv, { ...untranslated, ours: { hash: 1 } })).toBeUndefined();
  });

  it("may get a Status response from Sagong, although etcd before 3.7 denies the call", () => {
    const told = { errors: [], isLearner: false };
    expect(bugOf(status, { ours: told, theirs: DENIED })).toMatch(/role root/);
    expect(bugOf(status, { ours: told, theirs: DENIED }, 7)).toBeUndefined();
    expect(bugOf(status, { ours: DENIED, theirs: told })).toBeUndefined();
    expect(bugOf(hashKv, { ours: told, theirs: DENIED })).toBeUndefined();
  });

  it("may get an invalid-URL error from etcd's MemberAdd instead of a permission error", () => {
    const { memberAdd, memberUpdate } = ClusterService.methods;
    const theirs = "3 etcdserver: given member URLs are invalid";
    expect(bugOf(memberAdd, { ours: DENIED, theirs })).toMatch(/URLs of a member/);
    expect(bugOf(memberAdd, { ours: { members: [] }, theirs })).toBeUndefined();
    expect(bugOf(memberAdd, { ours: DENIED, theirs: { members: [] } })).toBeUndefined();
    expect(bugOf(memberUpdate, { ours: DENIED, theirs })).toBeUndefined();
  });

  it("may see etcd end an Observe stream without an error", () => {
    const observation = { name: new Uint8Array(), lease: 1n, values: [] };
    const theirs = { answers: [DENIED], told: [], refusal: undefined };
    const bugAt = (ours: unknown): string | undefined =>
      knownBugOf(MINOR, { step: observeStep(observation), ours, theirs });
    expect(bugAt({ ...theirs, refusal: DENIED })).toMatch(/as if all were told/);
    expect(bugAt({ ...theirs, refusal: CORRUPT })).toBeUndefined();
    expect(bugAt({ ...theirs, refusal: DENIED, told: [{}] })).toBeUndefined();
  });
});

describe("the hash at a compacted revision", () => {
  const step = callStep(MaintenanceService.methods.hashKv, { revision: 5 });
  const hashAt = (compactRevision: number) => ({ header: { revision: 7 }, compactRevision });
  const bugOf = (ours: unknown, theirs: unknown): string | undefined =>
    knownBugOf(MINOR, { step, ours, theirs });

  it("may be computed by etcd from the state before the compaction", () => {
    expect(bugOf(hashAt(5), hashAt(2))).toMatch(/before its compaction/);
    const compacted = "11 etcdserver: mvcc: required revision has been compacted";
    expect(bugOf(compacted, hashAt(2))).toMatch(/before its compaction/);
    expect(bugOf(compacted, hashAt(5))).toBeUndefined();
    expect(bugOf(hashAt(4), hashAt(2))).toBeUndefined();
    expect(bugOf(hashAt(2), hashAt(5))).toBeUndefined();
    expect(bugOf(hashAt(5), { ...hashAt(2), header: { revision: 8 } })).toBeUndefined();
  });
});

describe("a permission that is granted twice", () => {
  const stateWith = (...perm: string[]) => ({ revision: 1, roles: { reader: { perm } } });
  const ours = stateWith('["a", ""]: 0');
  const bugOf = (theirs: unknown): string | undefined =>
    knownBugOf(MINOR, { step: undefined, ours, theirs });

  it("may be duplicated in etcd, if nothing else differs", () => {
    const twice = stateWith('["a", ""]: 0', '["a", ""]: 1');
    expect(bugOf(twice)).toMatch(/old permission/);
    expect(bugOf({ ...twice, revision: 2 })).toBeUndefined();
    expect(bugOf(stateWith('["a", ""]: 0', '["b", ""]: 1'))).toBeUndefined();
  });
});

it("etcd since 3.7 may omit the lease in a range of only keys, and nothing else", () => {
  const ours = { kvs: [{ version: 1, lease: 3n }] };
  const bugOf = (keysOnly: boolean, kv: object, minor = 7): string | undefined => {
    const step = callStep(KvService.methods.range, { keysOnly });
    return knownBugOf(minor, { step, ours, theirs: { kvs: [kv] } });
  };
  expect(bugOf(true, { version: 1, lease: 0n })).toMatch(/omits the leases/);
  expect(bugOf(true, { version: 1, lease: 0n }, 6)).toBeUndefined();
  expect(bugOf(false, { version: 1, lease: 0n })).toBeUndefined();
  expect(bugOf(true, { version: 2, lease: 0n })).toBeUndefined();
});
