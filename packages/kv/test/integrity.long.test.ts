/**
 * Tests that a member with damaged data recovers it from its peers, whether the damage is on disk
 * or silent. No other member is changed.
 */
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createLogger, encodeUtf8, type LogRecord, seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { readRecordedIdentity } from "../src/cluster/data-dir.ts";
import type { StoreConfig } from "../src/config/store-config.ts";
import { nodeMemberDisk } from "../src/disk/node-member-disk.ts";
import {
  AlarmRequest,
  AlarmType,
  AuthService,
  AuthUserAddRequest,
  HashKVRequest,
  KvService,
  LeaseGrantRequest,
  LeaseService,
  MaintenanceService,
  PutRequest,
  RangeRequest,
} from "../src/gen/rpc.ts";
import { KvStateMachine, type KvStateMachineParts } from "../src/state/kv-state-machine.ts";
import { openState } from "../src/state/open-state.ts";
import {
  clusterConfigs,
  eventually,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";
import { keysOfLease } from "../src/testing/keys-of-lease.ts";

const kv = KvService.methods;
const { alarm, hashKv } = MaintenanceService.methods;
const SOON = { isInitial: false, intervalMs: 200, compactionMs: 0 };
let dir: Awaited<ReturnType<typeof temporaryDir>>;
let members: TestMember[] = [];
let log: LogRecord[] = [];
const logger = createLogger("info", (record) => log.push(record));

beforeEach(async () => {
  dir = await temporaryDir();
  log = [];
});
afterEach(async () => {
  await Promise.all(members.map(stopMember));
  members = [];
  vi.restoreAllMocks();
  await dir.remove();
});

async function start(configs: readonly StoreConfig[]): Promise<void> {
  members = await Promise.all(configs.map((config, seed) => startMember(config, { seed, logger })));
}

const put = ({ channel }: TestMember, i: number) =>
  eventually(
    () =>
      channel
        .unary(
          kv.put,
          PutRequest.create({ key: encodeUtf8(`key-${i}`), value: new Uint8Array(2_000) }),
        )
        .catch(() => undefined),
    "a put",
  );

const countAt = async ({ channel }: TestMember, isLocal: boolean): Promise<number> => {
  const all = RangeRequest.create({
    key: encodeUtf8("key-"),
    rangeEnd: encodeUtf8("key."),
    countOnly: true,
    serializable: isLocal,
  });
  return (await channel.unary(kv.range, all)).count;
};

const alarmsOf = async ({ channel }: TestMember) =>
  (await channel.unary(alarm, AlarmRequest.create())).alarms;

/** Waits until all members have the same hash and none reports a problem. */
const areAlike = (): Promise<true> =>
  eventually(async () => {
    const hashes = await Promise.all(
      members.map(({ channel }) =>
        channel.unary(hashKv, HashKVRequest.create()).then(
          ({ hash, hashRevision }) => `${hashRevision} ${hash}`,
          (error: unknown) => String(error),
        ),
      ),
    );
    if (new Set(hashes).size > 1 || hashes[0]?.includes("Error")) return undefined;
    const alarms = await Promise.all(members.map(alarmsOf));
    return alarms.flat().length === 0 || undefined;
  }, "all are alike");

/** Applies a write that no other member has, as a bug or a flipped bit in memory might. */
async function addDivergentWrite({ dataDir }: StoreConfig): Promise<void> {
  const disk = nodeMemberDisk(dataDir);
  const identity = await readRecordedIdentity(disk);
  if (!identity) throw new Error("no member");
  const state = await openState({
    disk,
    identity,
    clock: realClock(),
    logger: silentLogger,
    onStorageError: () => {},
    onFsync: () => {},
  });
  const value = PutRequest.create({ key: encodeUtf8("key-own"), value: new Uint8Array(10) });
  const context = { term: 1, index: state.machine.appliedIndex, nowMs: 0 };
  state.applier.apply({ requester: undefined, request: { kind: "put", value } }, context);
  state.machine.apply([]);
  await state.log.close();
  await state.medium.close();
}

/** Overwrites some bytes in each file of the database. */
async function damageDatabase({ dataDir }: StoreConfig): Promise<void> {
  const random = seededRandom(1);
  const store = join(dataDir, "member", "store");
  for (const name of await readdir(store)) {
    const bytes = await readFile(join(store, name));
    for (let i = 0; i < 20 && bytes.length > 0; i++) {
      const at = random.nextUint32() % bytes.length;
      bytes[at] = (bytes[at] ?? 0) ^ 0xff;
    }
    await writeFile(join(store, name), bytes);
  }
}

describe("a member whose database was damaged while it was down", () => {
  it("starts, serves no clients, and recovers all data from its peers", async () => {
    const configs = await clusterConfigs(dir.path, 3, {
      snapshotCount: 20,
      snapshotCatchUpEntries: 5,
    });
    await start(configs);
    const [first, , third] = members;
    if (!first || !third) throw new Error("no members");
    for (let i = 0; i < 60; i++) await put(first, i);
    await stopMember(third);
    await damageDatabase(third.config);
    await put(first, 60);
    members[2] = await startMember(third.config, { logger });
    await areAlike();
    expect(await countAt(members[2], true)).toBe(61);
    const messages = log.map(({ message }) => message);
    expect(messages).toContain(
      "the database is damaged: this member will restore it from other members",
    );
    expect(messages).toContain(
      "this member's data was restored from another member: serving clients again",
    );
    expect(await readdir(join(third.config.dataDir, "member"))).not.toContain("store.damaged");

    // Entries that this member acknowledged in the meantime count towards the majority. So one of
    // the other members can now be stopped.
    await stopMember(first);
    members.shift();
    await put(members[1] ?? third, 61);
    expect(await countAt(members[1] ?? third, false)).toBe(62);
  }, 60_000);

  it("does not wait for another damaged member", async () => {
    const limits = { snapshotCount: 20, snapshotCatchUpEntries: 5 };
    const configs = await clusterConfigs(dir.path, 3, limits);
    await start(configs);
    for (let i = 0; i < 20; i++) for (const member of members) await put(member, i);
    await Promise.all(members.map(stopMember));
    const [intact, ...damaged] = configs;
    if (!intact) throw new Error("no members");
    await Promise.all(damaged.map(damageDatabase));
    await start(damaged);
    await eventually(
      () => log.filter(({ message }) => message.includes("no other member can")).length === 2,
      "both have asked all peers",
    );
    members.push(await startMember(intact, { logger }));
    await areAlike();
    for (const member of members) expect(await countAt(member, true)).toBe(20);
  }, 60_000);
});

/**
 * Starts three members with ten keys. The third member has an extra key that only it has written.
 */
async function startWithDivergentMember(
  corruptCheck: StoreConfig["corruptCheck"],
): Promise<{ readonly first: TestMember; readonly third: TestMember }> {
  await start(await clusterConfigs(dir.path, 3, { corruptCheck }));
  const [first, , third] = members;
  if (!first || !third) throw new Error("no members");
  for (let i = 0; i < 10; i++) await put(first, i);
  await stopMember(third);
  await addDivergentWrite(third.config);
  members[2] = await startMember(third.config, { logger });
  return { first, third: members[2] };
}

describe("a member whose data differs from its peers'", () => {
  it("is detected, fenced off and refilled while its peers keep serving", async () => {
    const { first, third } = await startWithDivergentMember(SOON);
    await put(first, 10);
    await eventually(
      () => log.some(({ message }) => message.includes("serving clients again")) || undefined,
      "it is filled again",
    );
    await areAlike();
    expect(await countAt(third, true)).toBe(11);
  }, 60_000);

  it("never serves its bad data if the initial corruption check is enabled", async () => {
    const initial = { isInitial: true, intervalMs: 0, compactionMs: 0 };
    const { third } = await startWithDivergentMember(initial);
    const { channel } = third;
    const own = RangeRequest.create({ key: encodeUtf8("key-own"), serializable: true });
    const answers = new Set<string>();
    await eventually(async () => {
      const answer = await channel.unary(kv.range, own).then(
        ({ count }) => `${count} of it`,
        (error: unknown) => String(error),
      );
      answers.add(answer);
      return answer.endsWith("of it") || undefined;
    }, "it serves");
    answers.delete("RpcError: etcdserver: corrupt cluster");
    expect([...answers]).toEqual(["0 of it"]);
    await areAlike();
  }, 60_000);

  it("keeps accepting writes while a silent member may complete a majority", async () => {
    await start(await clusterConfigs(dir.path, 3));
    const [first, silent, third] = members;
    if (!first || !silent || !third) throw new Error("no members");
    for (let i = 0; i < 10; i++) await put(first, i);
    await areAlike();
    await Promise.all([silent, third].map(stopMember));
    await addDivergentWrite(third.config);
    members[2] = await startMember({ ...third.config, comparesAfterStart: true }, { logger });
    const waitForLine = (text: string) =>
      vi.waitUntil(() => log.some(({ message }) => message.includes(text)), { timeout: 45_000 });
    await waitForLine("a silent member must decide");
    await put(first, 10);
    // This member does not compare, so the repair needs another attempt of the third.
    members[1] = await startMember({ ...silent.config, comparesAfterStart: false }, { logger });
    await waitForLine("serving clients again");
    await areAlike();
    expect(await countAt(members[2], true)).toBe(11);
  }, 120_000);

  it.each([
    ["at intervals", { corruptCheck: SOON }],
    ["after a start", { comparesAfterStart: true }],
  ])(
    "stops all writes and changes nothing if no majority agrees %s",
    async (_when, checks) => {
      const configs = await clusterConfigs(dir.path, 2, checks);
      await start(configs);
      const [first, second] = members;
      if (!first || !second) throw new Error("no members");
      for (let i = 0; i < 10; i++) await put(first, i);
      await stopMember(second);
      await addDivergentWrite(second.config);
      members[1] = await startMember(second.config, { logger });
      await eventually(async () => (await alarmsOf(first)).length > 0 || undefined, "an alarm");
      expect(await alarmsOf(first)).toEqual([{ memberId: 0n, alarm: AlarmType.CORRUPT }]);
      await expect(
        first.channel.unary(kv.put, PutRequest.create({ key: encodeUtf8("key-x") })),
      ).rejects.toThrow("etcdserver: corrupt cluster");
      expect([await countAt(first, true), await countAt(members[1], true)]).toEqual([10, 11]);
    },
    60_000,
  );
});

describe("a member with the same history as its peers but different served data", () => {
  const mistakes: Record<string, (state: KvStateMachineParts) => void> = {
    "has lost a key": ({ store }) => {
      const entry = store.index.find("key-1");
      if (!entry) throw new Error("no key");
      // A deletion that only the index knows.
      store.index.add({
        ...entry,
        sub: entry.sub + 1,
        created: 0,
        version: 0,
        existedBefore: true,
      });
    },
    "has lost the key of a lease": ({ store }) => {
      const entry = store.index.find("key-leased");
      if (!entry) throw new Error("no key");
      store.leases.add({ ...entry, sub: entry.sub + 1, lease: 0n }, entry.lease);
    },
    "has lost a lease": ({ lessor }) => lessor.revoke(7n),
    "gives a user another role": ({ auth }) =>
      void Object.assign(auth.user("ann") ?? {}, { roles: ["root"] }),
  };
  const servedStateOf = ({ store, lessor, auth }: KvStateMachineParts) => ({
    keys: store.index.countLive({ start: "", end: undefined }),
    leases: lessor.all().map(({ id }) => [id, keysOfLease(store, id)]),
    roles: auth.user("ann")?.roles,
  });

  it.each(Object.entries(mistakes))("is refilled if it %s", async (_name, mistake) => {
    const open = vi.spyOn(KvStateMachine, "open");
    await start(await clusterConfigs(dir.path, 3, { corruptCheck: SOON }));
    const states = open.mock.calls.map(([parts]) => parts);
    const [[first], [damaged]] = [members, states];
    if (!first || !damaged) throw new Error("no members");
    for (let i = 0; i < 3; i++) await put(first, i);
    const user = AuthUserAddRequest.create({ name: "ann", options: { noPassword: true } });
    const lease = LeaseGrantRequest.create({ id: 7n, ttl: 600 });
    const leased = PutRequest.create({ key: encodeUtf8("key-leased"), lease: 7n });
    await first.channel.unary(AuthService.methods.userAdd, user);
    await first.channel.unary(LeaseService.methods.leaseGrant, lease);
    await first.channel.unary(kv.put, leased);
    const expected = { keys: 4, leases: [[7n, ["key-leased"]]], roles: [] };
    await expect.poll(() => states.map(servedStateOf)).toEqual([expected, expected, expected]);
    expect(log.filter(({ message }) => message.includes("differ"))).toEqual([]);

    mistake(damaged);

    expect(servedStateOf(damaged)).not.toEqual(expected);
    await expect.poll(() => states.map(servedStateOf)).toEqual([expected, expected, expected]);
    const found = log.find(({ message }) => message === "members' data differ from the majority's");
    expect(found?.fields).toMatchObject({ of: "keys, leases and users" });
  });
});
