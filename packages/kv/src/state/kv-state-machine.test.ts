import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { decodeUtf8, encodeUtf8, VirtualClock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { encodeProposals, type Entry, SnapshotRefusedError } from "@sagong/raft";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Applier } from "../apply/applier.ts";
import { range } from "../apply/range.ts";
import { SPACE_AUTH } from "../mvcc/backend.ts";
import { AuthStore } from "../auth/auth-store.ts";
import { LevelBackend } from "../backend/level-backend.ts";
import { levelDatabases } from "../backend/level-databases.ts";
import type { Pair } from "../backend/state-medium.ts";
import { Membership } from "../cluster/membership.ts";
import {
  AuthUserAddRequest,
  CompactionRequest,
  DeleteRangeRequest,
  LeaseGrantRequest,
  PutRequest,
  Compare,
  CompareResult,
  TxnRequest,
} from "../gen/rpc.ts";
import { InternalRequest, LeaseRevocation, RequestBatch } from "../gen/store.ts";
import { Lessor } from "../lease/lessor.ts";
import { MvccStore } from "../mvcc/mvcc-store.ts";
import { runAll } from "../mvcc/steps.ts";
import { TINY_LIMITS } from "../testing/tiny-limits.ts";
import { rangeRequest } from "../testing/state-fixture.ts";
import { WatchableStore } from "../watch/watchable-store.ts";
import { Watcher, type WatcherOptions, type WatchSink } from "../watch/watcher.ts";
import { KvStateMachine } from "./kv-state-machine.ts";
import { keysOfLease } from "../testing/keys-of-lease.ts";

const IDENTITY = { clusterId: 1n, memberId: 1n, members: [] };
let dir: string;
let open: { medium: LevelBackend }[];

beforeEach(async () => {
  dir = await mkdtemp(`${tmpdir()}/sagong-machine-`);
  open = [];
});
afterEach(async () => {
  for (const { medium } of open) await medium.close();
  await rm(dir, { recursive: true, force: true });
});

async function openMachine(name: string, limits = {}) {
  const clock = realClock();
  const fail = (error: unknown): never => {
    throw error;
  };
  const medium = await LevelBackend.open({
    dir: `${dir}/${name}`,
    clock,
    databases: levelDatabases,
    onError: fail,
  });
  const store = new MvccStore(medium, limits);
  const lessor = new Lessor();
  const auth = new AuthStore(medium);
  const membership = new Membership(IDENTITY, medium);
  const applier = new Applier({ store, lessor, auth, members: membership, backend: medium });
  const watchable = new WatchableStore(store, { clock });
  const parts = { medium, store, lessor, auth, applier, watchable, membership };
  // With a real clock, a busy machine would pause batches.
  const machine = await KvStateMachine.open({ ...parts, clock: new VirtualClock() });
  const opened = { ...parts, machine };
  open.push(opened);
  return opened;
}
type Opened = Awaited<ReturnType<typeof openMachine>>;

const entry = (index: number, request: InternalRequest["request"]): Entry => ({
  index,
  term: 1,
  kind: "normal",
  data: encodeProposals([
    RequestBatch.encode({
      memberId: 1n,
      firstSequence: index,
      requests: [InternalRequest.create({ request })],
    }),
  ]),
});

const put = (index: number, key: string, more: Partial<PutRequest> = {}): Entry =>
  entry(index, {
    kind: "put",
    value: PutRequest.create({ key: encodeUtf8(key), value: encodeUtf8(`${index}`), ...more }),
  });

const puts = (from: number, to: number): Entry[] =>
  Array.from({ length: to - from + 1 }, (_, i) => put(from + i, `key ${(from + i) % 7}`));

async function hash({ store }: Opened): Promise<unknown> {
  const steps = store.hash(0);
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

const values = ({ store }: Opened): string[] =>
  range(store, rangeRequest("key", { rangeEnd: encodeUtf8("kez") })).kvs.map(({ value }) =>
    decodeUtf8(value),
  );

/** Installs the snapshot of `from` in `to`. */
async function transferSnapshot(from: Opened, to: Opened): Promise<void> {
  const snapshot = await from.machine.openSnapshot();
  const { index, term, chunks } = snapshot;
  try {
    await to.machine.installSnapshot({ index, term, confState: { voters: [1n] } }, chunks);
  } finally {
    await snapshot.close();
  }
}

function watch({ watchable }: Opened, more: Partial<WatcherOptions> = {}) {
  const seen = { revisions: [] as number[], hasRoom: true };
  const sink: WatchSink = {
    get isFull() {
      return !seen.hasRoom;
    },
    offer: (_watcher, { changes }) => {
      if (seen.hasRoom) seen.revisions.push(...changes.map(({ revision }) => revision));
      return seen.hasRoom;
    },
    flush: () => {},
    onCompacted: () => {},
  };
  watchable.create(
    new Watcher({
      range: { start: "", end: undefined },
      startRevision: 0,
      prevKv: false,
      noPut: false,
      noDelete: false,
      sink,
      ...more,
    }),
  );
  return seen;
}

const upTo = (from: number, to: number): number[] =>
  Array.from({ length: to - from + 1 }, (_, i) => from + i);

describe("KvStateMachine.installSnapshot()", () => {
  it("installs the sender's state and hash, which survive a restart", async () => {
    const [from, to] = [await openMachine("from"), await openMachine("to")];
    from.machine.apply(puts(1, 30));
    const lease = LeaseGrantRequest.create({ id: 9n, ttl: 60 });
    from.machine.apply([
      entry(31, { kind: "leaseGrant", value: lease }),
      put(32, "key leased", { lease: 9n }),
      entry(33, {
        kind: "deleteRange",
        value: DeleteRangeRequest.create({ key: encodeUtf8("key 3") }),
      }),
      entry(34, { kind: "compact", value: CompactionRequest.create({ revision: 25 }) }),
    ]);
    from.store.compactStep(3);
    from.medium.commit();
    to.machine.apply(puts(1, 5));
    await transferSnapshot(from, to);
    expect(await hash(to)).toEqual(await hash(from));
    expect(values(to)).toEqual(values(from));
    expect(to.lessor.get(9n) && keysOfLease(to.store, 9n)).toEqual(["key leased"]);
    for (const machine of [from, to]) machine.machine.apply(puts(35, 40));
    expect(await hash(to)).toEqual(await hash(from));
    await to.medium.close();
    open = open.filter((opened) => opened !== to);
    const again = await openMachine("to");
    expect(again.machine).toMatchObject({ appliedIndex: 40, appliedTerm: 1 });
    expect(await hash(again)).toEqual(await hash(from));
  });

  it("shows readers the old state until the new state is complete", async () => {
    const [from, to] = [await openMachine("from"), await openMachine("to")];
    from.machine.apply(puts(1, 300));
    to.machine.apply(puts(1, 20));
    const before = values(to);
    let looks = 0;
    let hadToWait = false;
    const reader = async (): Promise<void> => {
      while (to.machine.appliedIndex === 20) {
        if (!to.store.phase.canRead) {
          hadToWait = true;
          await to.store.phase.whenReadable(() => {});
          continue;
        }
        expect(to.store.revision).toBe(21);
        expect(values(to)).toEqual(before);
        looks++;
        await new Promise((resolve) => setImmediate(resolve));
      }
    };
    await Promise.all([transferSnapshot(from, to), reader()]);
    expect(looks).toBeGreaterThan(0);
    expect(hadToWait).toBe(true);
    expect(to.store.phase.is("idle")).toBe(true);
    expect(values(to)).toEqual(values(from));
  });

  it("neither loses nor repeats events for synced or unsynced watchers", async () => {
    const [from, to] = [await openMachine("from"), await openMachine("to")];
    from.machine.apply(puts(1, 100));
    to.machine.apply(puts(1, 10));
    const synced = watch(to);
    const behind = watch(to, { startRevision: 5 });
    const fromStart = watch(to, { startRevision: 1 });
    const future = watch(to, { startRevision: 60 });
    behind.hasRoom = fromStart.hasRoom = false;
    to.machine.apply(puts(11, 20));
    const catchUp = async (): Promise<void> => {
      while (to.machine.appliedIndex === 20) {
        if (to.store.phase.canRead) to.watchable.syncWatchers();
        await new Promise((resolve) => setImmediate(resolve));
      }
    };
    await Promise.all([transferSnapshot(from, to), catchUp()]);
    behind.hasRoom = fromStart.hasRoom = true;
    while (to.watchable.hasUnsynced) to.watchable.syncWatchers();
    to.machine.apply(puts(101, 103));
    expect(synced.revisions).toEqual(upTo(12, 104));
    expect(behind.revisions).toEqual(upTo(5, 104));
    expect(fromStart.revisions).toEqual(upTo(2, 104));
    expect(future.revisions).toEqual(upTo(60, 104));
  });

  it("rejects a snapshot whose index differs from its metadata, and keeps its state", async () => {
    const [from, to] = [await openMachine("from"), await openMachine("to")];
    from.machine.apply(puts(1, 30));
    to.machine.apply(puts(1, 5));
    const before = await hash(to);
    const snapshot = await from.machine.openSnapshot();
    const wrong = { index: 31, term: 1, confState: { voters: [1n] } };
    const installed = to.machine.installSnapshot(wrong, snapshot.chunks);
    await expect(installed).rejects.toBeInstanceOf(SnapshotRefusedError);
    await expect(installed).rejects.toThrow(
      "the image is of index 30 and term 1, expected 31 and 1",
    );
    await snapshot.close();
    expect([to.machine.appliedIndex, to.store.phase.is("idle")]).toEqual([5, true]);
    expect(await hash(to)).toEqual(before);
    to.machine.apply(puts(6, 10));
    expect(to.store.revision).toBe(11);
  });
});

describe("KvStateMachine.apply()", () => {
  it("applies an entry only once, even if it is replayed after a restart", async () => {
    const first = await openMachine("one");
    first.machine.apply(puts(1, 20));
    await first.medium.close();
    open = [];
    const again = await openMachine("one");
    again.machine.apply(puts(15, 25));
    expect(again.store.revision).toBe(26);
    expect(again.machine.appliedIndex).toBe(25);
  });

  it("refuses to skip an entry", async () => {
    const { machine } = await openMachine("one");
    machine.apply(puts(1, 3));
    expect(() => machine.apply(puts(5, 5))).toThrow(
      "Cannot apply entry 5: 3 is applied, expected the next one",
    );
  });

  it("applies an entry atomically, and returns results in proposal order", async () => {
    const { machine, store } = await openMachine("one");
    const results: [bigint, number, number[]][] = [];
    const applied: number[] = [];
    machine.observe({
      onMembers: () => {},
      onResults: ({ memberId, firstSequence }, list) =>
        results.push([memberId, firstSequence, list.map(({ revision }) => revision)]),
      onApplied: (index) => applied.push(index),
    });
    const batch = (
      memberId: bigint,
      firstSequence: number,
      values: readonly string[],
    ): Uint8Array =>
      RequestBatch.encode({
        memberId,
        firstSequence,
        requests: values.map((text) =>
          InternalRequest.create({
            request: {
              kind: "put",
              value: PutRequest.create({ key: encodeUtf8("key"), value: encodeUtf8(text) }),
            },
          }),
        ),
      });
    const entryOf = (index: number, ...batches: Uint8Array[]): Entry => ({
      index,
      term: 1,
      kind: "normal",
      data: encodeProposals(batches),
    });
    machine.apply([
      entryOf(1),
      entryOf(2, batch(7n, 4, ["a", "b"]), batch(8n, 1, ["c"])),
      entryOf(3, batch(7n, 6, ["d"])),
    ]);
    expect(store.revision).toBe(5);
    expect(results).toEqual([
      [7n, 4, [2, 3]],
      [8n, 1, [4]],
      [7n, 6, [5]],
    ]);
    expect(applied).toEqual([3]);
  });

  it("rejects an entry that is not a batch of proposals", async () => {
    const { machine } = await openMachine("one");
    const data = Uint8Array.of(1, 2, 3);
    expect(() => machine.apply([{ index: 1, term: 1, kind: "normal", data }])).toThrow(
      "Cannot read the proposal at 0 of 3: tag 1, expected 10",
    );
  });

  it("detects a lost batch below the compacted revision from the next applied mark", async () => {
    const opened = await openMachine("one");
    const { machine, medium, store } = opened;
    const after = async (...entries: Entry[]): Promise<Map<string, Pair>> => {
      machine.apply(entries);
      await medium.flush();
      const all = new Map<string, Pair>();
      for await (const pairs of medium.scan()) {
        for (const [key, value] of pairs) {
          all.set(key.toHex(), [new Uint8Array(key), new Uint8Array(value)]);
        }
      }
      return all;
    };
    const remove = DeleteRangeRequest.create({ key: encodeUtf8("a") });
    const kept = await after(put(1, "a"), put(2, "b"));
    const lost = await after(entry(3, { kind: "deleteRange", value: remove }));
    const compaction = CompactionRequest.create({ revision: store.revision });
    const written = vi.spyOn(medium, "put");
    const newest = await after(entry(4, { kind: "compact", value: compaction }));
    // This content remains if a disk has falsely confirmed the second of three syncs.
    const found = new Map(kept);
    for (const [key] of written.mock.calls) {
      const name = key.toHex();
      const pair = newest.get(name);
      if (pair) found.set(name, pair);
    }
    expect(lost.size).toBeGreaterThan(kept.size);
    expect(found.size).toBe(kept.size);
    const damaged = await openMachine("damaged");
    for (const [key, value] of found.values()) damaged.medium.put(key, value);
    damaged.medium.commit();
    await damaged.medium.close();
    open = open.filter((one) => one !== damaged);
    await expect(openMachine("damaged")).rejects.toThrow(
      "its blocks of versions are not those that were written",
    );
  });
});

describe("lease checkpoints", () => {
  it("do not count after a release without them has applied entries of their term", async () => {
    let opened = await openMachine("one");
    const restart = async (): Promise<unknown> => {
      await opened.medium.close();
      open = [];
      opened = await openMachine("one");
      return opened.lessor.get(1n)?.checkpoint;
    };
    const checkpoint = (index: number, term: number): Entry => {
      const checkpoints = [{ id: 1n, remainingTtl: 5 }];
      const value = { id: 0n, expiredInTerm: term, checkpoints, checkpointIndex: index - 1 };
      return { ...entry(index, { kind: "leaseRevoke", value }), term };
    };
    const grant = LeaseGrantRequest.create({ id: 1n, ttl: 600 });
    opened.machine.apply([entry(1, { kind: "leaseGrant", value: grant }), checkpoint(2, 1)]);
    expect(await restart()).toEqual({ remainingSeconds: 5, term: 1 });

    // The applied mark of such a release has no first term.
    opened.lessor.firstCheckpointTerm = 0;
    opened.machine.apply([put(3, "a")]);
    expect(await restart()).toBeUndefined();
    opened.machine.apply([put(4, "a")]);
    expect(await restart()).toBeUndefined();
    opened.machine.apply([checkpoint(5, 2)]);
    expect(await restart()).toEqual({ remainingSeconds: 5, term: 2 });
  });
});

describe("users and roles", () => {
  const user = (index: number, name: string): Entry =>
    entry(index, {
      kind: "auth",
      value: { request: { kind: "userAdd", value: AuthUserAddRequest.create({ name }) } },
    });

  it("survive a restart, and a database with a missing user is rejected", async () => {
    const first = await openMachine("users");
    first.machine.apply([user(1, "alice"), user(2, "bob")]);
    await first.machine.flush();
    await first.medium.close();
    open = open.filter((opened) => opened !== first);
    const again = await openMachine("users");
    expect(again.auth.userNames()).toEqual(["alice", "bob"]);
    expect(again.auth.revision).toBe(first.auth.revision);
    again.medium.delete(Uint8Array.of(SPACE_AUTH, 0x75, ...encodeUtf8("bob")));
    again.medium.commit();
    await again.medium.flush();
    await again.medium.close();
    open = open.filter((opened) => opened !== again);
    await expect(openMachine("users")).rejects.toThrow(
      "its users and roles are not those of its applied mark",
    );
  });

  it("are restored from a snapshot, which logs out all users", async () => {
    const [from, to] = [await openMachine("from"), await openMachine("to")];
    from.machine.apply([user(1, "alice"), user(2, "bob")]);
    to.machine.apply([user(1, "alice")]);
    to.auth.tokens.assign("token", "alice", 0);
    await transferSnapshot(from, to);
    expect(to.auth.userNames()).toEqual(["alice", "bob"]);
    expect(to.auth.check).toBe(from.auth.check);
    expect(to.auth.tokens.lookUpAndRenew("token", 1)).toBeUndefined();
  });
});

const ALL = { key: encodeUtf8("key"), rangeEnd: encodeUtf8("kez") };
const allExist = Compare.create({ ...ALL, result: CompareResult.GREATER });
const deleteAll = DeleteRangeRequest.create(ALL);

describe.each([
  { kind: "deleteRange", value: deleteAll },
  { kind: "leaseRevoke", value: LeaseRevocation.create({ id: 9n }) },
  {
    kind: "txn",
    value: TxnRequest.create({
      compare: [allExist],
      success: [{ request: { kind: "requestDeleteRange", value: deleteAll } }],
    }),
  },
] as const)("a $kind of many keys", (request) => {
  const KEYS = 100;
  const batch = [put(KEYS + 3, "same batch"), entry(KEYS + 4, request)];

  async function openHalfApplied() {
    const opened = await openMachine("a", TINY_LIMITS);
    const { machine, store } = opened;
    machine.apply([
      entry(1, { kind: "leaseGrant", value: LeaseGrantRequest.create({ id: 9n, ttl: 60 }) }),
      ...Array.from({ length: KEYS }, (_, i) => put(i + 2, `key ${i}`, { lease: 9n })),
    ]);
    machine.apply([put(KEYS + 2, "batch before")]);
    const seen = watch(opened, { range: { start: "key", end: "kez" }, prevKv: true });
    machine.apply(batch);
    while (machine.isPaused && store.changeCount < KEYS / 2) machine.resume();
    expect([machine.isPaused, machine.appliedIndex]).toEqual([true, KEYS + 2]);
    return { ...opened, seen };
  }

  it("is hidden from reads, comparisons and watchers until its last slice", async () => {
    const opened = await openHalfApplied();
    const { machine, applier, watchable, seen } = opened;
    await machine.flush();
    expect(values(opened)).toHaveLength(KEYS);
    const txn = TxnRequest.create({
      compare: [
        allExist,
        Compare.create({ key: encodeUtf8("key 0"), result: CompareResult.GREATER }),
      ],
      success: [{ request: { kind: "requestRange", value: rangeRequest("key", ALL) } }],
    });
    expect(runAll(applier.keys.evaluateReadOnly(txn)).responses[0]?.response?.value).toMatchObject({
      header: { revision: KEYS + 3 },
      postponed: { upTo: { main: KEYS + 3 } },
    });
    const late = watch(opened, { range: { start: "key 0", end: "key 0\0" }, startRevision: 1 });
    while (watchable.hasUnsynced) watchable.syncWatchers();
    expect([seen.revisions, late.revisions]).toEqual([[], [2]]);

    while (machine.isPaused) machine.resume();
    while (watchable.hasUnsynced) watchable.syncWatchers();
    expect(values(opened)).toEqual([]);
    expect(seen.revisions).toEqual(Array.from({ length: KEYS }, () => KEYS + 4));
    expect(late.revisions).toEqual([2, KEYS + 4]);
  });

  it("leaves nothing on the disk if the member stops halfway, and is applied again", async () => {
    await openHalfApplied();
    await open.pop()?.medium.close();
    const again = await openMachine("a", TINY_LIMITS);
    expect(again.store.index.countLive({ start: "", end: undefined })).toBe(KEYS + 1);
    again.machine.apply(batch);
    while (again.machine.isPaused) again.machine.resume();
    await open.pop()?.medium.close();
    const last = await openMachine("a", TINY_LIMITS);
    expect(values(last)).toEqual([]);
    // A rebuilt index would count as verified.
    expect([again.store.isVerified, last.store.isVerified]).toEqual([false, false]);
  });
});
