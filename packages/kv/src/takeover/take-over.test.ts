/** Takeovers of directories that the test writes. test/store/takeover.test.ts uses a real etcd. */
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readdir, rm, truncate, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { crc32c, encodeUtf8, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { AUTH, BUCKET, numberBytes } from "../backup/schema.ts";
import { readHistory, readRecordedIdentity } from "../cluster/data-dir.ts";
import { fenceEtcd, fencePath } from "../disk/etcd-fence.ts";
import { nodeMemberDisk } from "../disk/node-member-disk.ts";
import { PermissionType, Role, User } from "../gen/auth.ts";
import { AlarmAction, AlarmMember, AlarmType, PutRequest, TxnRequest } from "../gen/rpc.ts";
import { AnyRequest, RaftSnapshot, SnapFile, V2Request, type V3Request } from "../gen/takeover.ts";
import { scanKeys } from "../mvcc/scan-keys.ts";
import { runAll } from "../mvcc/steps.ts";
import { openState } from "../state/open-state.ts";
import { type EtcdDatabase, EtcdWal, writeEtcdDatabase } from "../testing/etcd-folder.ts";
import { CHANGE } from "./etcd-members.ts";
import { takeOver } from "./take-over.ts";

const AROUND = { clock: realClock(), logger: silentLogger };
const FIRST_SEGMENT = "0000000000000000-0000000000000000.wal";

/** The user "ann" may read and write the keys from "l" to "m". */
const WITH_ANN: Partial<EtcdDatabase> = {
  buckets: {
    [BUCKET.auth]: [
      [encodeUtf8(AUTH.enabled), Uint8Array.of(1)],
      [encodeUtf8(AUTH.revision), numberBytes(1)],
    ],
    [BUCKET.users]: [
      [encodeUtf8("ann"), User.encode(User.create({ name: encodeUtf8("ann"), roles: ["locks"] }))],
      [encodeUtf8("root"), User.encode(User.create({ name: encodeUtf8("root"), roles: ["root"] }))],
    ],
    [BUCKET.roles]: [
      [
        encodeUtf8("locks"),
        Role.encode({
          name: encodeUtf8("locks"),
          keyPermission: [
            { permType: PermissionType.READWRITE, key: encodeUtf8("l"), rangeEnd: encodeUtf8("m") },
          ],
        }),
      ],
    ],
  },
};

let dataDir: string;
let walDir: string | undefined;
/** Three members, and the put of "a" as entry 4, which the database has. */
let wal: EtcdWal;

beforeEach(async () => {
  dataDir = await mkdtemp(join(tmpdir(), "sagong-takeover-"));
  walDir = undefined;
  wal = new EtcdWal().member(1, 1n).member(2, 2n).member(3, 3n).request(4, 2, put("a"));
  wal.state({ term: 2, vote: 2n, commit: 3 });
});
afterEach(() => rm(dataDir, { recursive: true, force: true }));

describe("takeOver()", () => {
  it("keeps the ids, the vote, and the uncommitted entries with their terms", async () => {
    wal.request(5, 2, put("b")).request(6, 2, put("lost")).request(7, 2, put("lost too"));
    wal.request(6, 3, put("c")).state({ term: 3, vote: 3n, commit: 5 });
    await run();
    expect(await open()).toMatchObject({
      ids: [0xc1n, 1n],
      members: ["m1", "m2", "m3"],
      hardState: { term: 3, vote: 3n, commit: 5 },
      log: ["4@2", "5@2", "6@3"],
      keys: ["a", "b", "c"],
    });
  });

  it("takes the term of an entry whose state was not written, without the older vote", async () => {
    wal.request(5, 3, put("b"));
    await run();
    expect((await open()).hardState).toEqual({ term: 3, vote: undefined, commit: 4 });
  });

  it("raises a short TTL as etcd does", async () => {
    wal.request(5, 2, { kind: "leaseGrant", value: { id: 7n, ttl: 1 } });
    await run();
    expect((await open()).ttls).toEqual([2]);
  });

  it("applies a user's requests if all releases of etcd allow them, or all deny them", async () => {
    wal.request(5, 2, grant(7n), "ann").request(6, 2, txnPut("lock", 7n), "ann");
    wal.request(7, 2, nestedPut("log"), "ann").request(8, 2, txnPut("denied", 7n), "ann");
    wal.request(9, 2, grant(8n), "ann").request(10, 2, { kind: "leaseRevoke", value: { id: 8n } });
    await run(WITH_ANN);
    expect(await open()).toMatchObject({ keys: ["a", "lock", "log"], ttls: [9] });
  });

  it("drops the writes that the alarm NOSPACE refuses", async () => {
    wal.request(5, 2, put("b")).request(6, 2, setFull(true)).request(7, 2, put("refused"));
    wal.request(8, 2, grant(7n)).request(9, 2, txnPut("refused too"));
    wal.request(10, 2, setFull(false)).request(11, 2, put("c"));
    await run();
    expect(await open()).toMatchObject({ keys: ["a", "b", "c"], ttls: [] });
  });

  it("takes over a full etcd 3.4, whose database has the alarm but not its index", async () => {
    wal.request(5, 2, setFull(true)).request(6, 2, put("refused"));
    await run({ ...alarm(AlarmType.NOSPACE), version: "3.4.0" });
    expect((await open()).keys).toEqual(["a"]);
  });

  it("follows the changes of members, except those that etcd has refused", async () => {
    const learner = { isLearner: true };
    wal = new EtcdWal().member(1, 1n).member(2, 2n).member(3, 2n, CHANGE.remove).member(4, 2n);
    wal.member(5, 3n, CHANGE.addLearner, learner).member(6, 4n, CHANGE.addLearner, learner);
    wal.member(7, 3n, CHANGE.add, { isPromote: true }).member(8, 5n, CHANGE.addLearner, learner);
    wal.member(9, 6n, CHANGE.add, { peerURLs: ["http://127.0.0.1:1"] });
    await run({ index: 9, term: 1 });
    expect(await open()).toMatchObject({ members: ["m1", "m3", "m5 (learner)"], removed: [2n] });
  });

  it("takes over an etcd 3.4 that has never stored a key", async () => {
    wal = new EtcdWal().member(1, 1n).state({ term: 1, vote: 0n, commit: 1 });
    await run({ index: 0, term: 0, version: "3.4.0", keys: [] });
    expect(await open()).toMatchObject({ members: ["m1"], log: ["1@1"], keys: [] });
  });

  it("drops the entries that a leader's snapshot has replaced", async () => {
    wal.request(5, 2, put("stale")).request(6, 2, put("stale too")).snapshot(5, 3);
    await writeSnapshot(5, 3);
    await run({ index: 5, term: 3 });
    expect(await open()).toMatchObject({ members: ["m1"], log: ["5@3"], keys: ["a"] });
  });

  it("keeps the entries after a snapshot of its own", async () => {
    wal.request(5, 2, put("b")).snapshot(4, 2);
    await writeSnapshot(4, 2);
    await run();
    expect((await open()).keys).toEqual(["a", "b"]);
  });

  // etcd writes the file of a snapshot, and then its record in the log.
  describe.each([
    ["an empty file", 0],
    ["half a file", 50],
    ["a whole file", undefined],
  ])("after a kill that left %s of a snapshot without its record", (_file, bytes) => {
    it("keeps a log that ends at the snapshot", async () => {
      await writeSnapshot(4, 2, bytes);
      await run();
      expect(await open()).toMatchObject({ log: ["4@2"], keys: ["a"] });
    });

    it("keeps the entries after it, and the members of an earlier snapshot", async () => {
      wal.snapshot(3, 1).request(5, 2, put("b"));
      await writeSnapshot(3, 1);
      await writeSnapshot(4, 2, bytes);
      await run();
      expect(await open()).toMatchObject({ members: ["m1"], keys: ["a", "b"] });
    });
  });

  it("puts its log beside etcd's in --wal-dir", async () => {
    walDir = join(dataDir, "fast");
    wal.request(5, 2, put("b"));
    await run();
    expect((await open()).keys).toEqual(["a", "b"]);
    expect(await readdir(walDir)).toEqual([FIRST_SEGMENT, "sagong"]);
  });

  it("starts again after a takeover that was killed", async () => {
    await mkdir(join(dataDir, "member/sagong.new/member/log"), { recursive: true });
    await writeFile(join(dataDir, "member/sagong.new/member/identity.json"), "half");
    await run();
    expect((await open()).keys).toEqual(["a"]);
    expect(await readdir(join(dataDir, "member"))).toEqual(["sagong", "snap", "wal"]);
  });

  it("does not copy etcd's files again once the store has used the directory", async () => {
    await run();
    await fenceEtcd(dataDir);
    await rm(join(dataDir, "member/sagong"), { recursive: true });
    await expect(start()).rejects.toThrow(
      /may lack acknowledged writes.* remove the folder .*touch$/,
    );
    await rm(fencePath(dataDir), { recursive: true });
    await start();
    expect((await open()).keys).toEqual(["a"]);
  });

  it("does not take the file .touch of a killed etcd for a fence", async () => {
    await writeFile(fencePath(dataDir), "");
    await run();
    await fenceEtcd(dataDir);
    expect(await readdir(fencePath(dataDir))).toEqual(["README"]);
  });

  it("records the terms of etcd's last entry and last commit", async () => {
    wal.request(5, 3, put("b"));
    await run();
    const history = await readHistory(nodeMemberDisk(dataDir));
    expect(history).toMatchObject({ quorum: 2, etcdLastTerm: 3, etcdCommitTerm: 2 });
  });

  it("copies only once, and refuses when etcd has run again", async () => {
    await run();
    await run({ keys: ["other"] });
    expect((await open()).keys).toEqual(["a"]);
    wal.state({ term: 3, vote: 1n, commit: 4 });
    await expect(run()).rejects.toThrow("etcd has run on it after the takeover");
  });
});

describe("takeOver() refuses, and leaves nothing behind, if", () => {
  const unknown = AnyRequest.encode({ header: { user: "", authRevision: 0 } });
  const v2 = V2Request.encode({ method: "PUT", path: "/1/old", value: new Uint8Array() });

  it.each<[string, () => unknown, Partial<EtcdDatabase>]>([
    ["etcd's log ends at entry 4, expected at least 5", () => {}, { index: 5 }],
    [
      "etcd's log ends at entry 4, expected at least 6",
      () => wal.state({ term: 2, vote: 0n, commit: 6 }),
      {},
    ],
    ["etcd's log has entry 6, expected 5", () => wal.request(6, 2, put("b")), {}],
    ["entry 4 has term 3 in etcd's database, but 2 in its log", () => {}, { term: 3 }],
    ["before its snapshot of entry 9", () => wal.snapshot(9, 2), {}],
    ["etcd's log ends before its snapshot of entry 9", () => writeSnapshot(9, 2), { index: 9 }],
    ["etcd's log ends before its snapshot of entry 4", () => writeSnapshot(4, 3), { term: 3 }],
    ["0004.snap is damaged", () => wal.snapshot(4, 2) && writeSnapshot(4, 2, 50), {}],
    ["a change of members", () => wal.member(5, 4n), {}],
    ["a change of users or roles", () => wal.entry(5, 2, unknown), {}],
    ["keys of the v2 API", () => wal.entry(5, 2, v2), {}],
    [
      "a nested transaction during an alarm",
      () => wal.request(5, 2, nestedPut("b")),
      alarm(AlarmType.NOSPACE),
    ],
    [
      "the end of an alarm that may have refused earlier writes",
      () => wal.request(5, 2, put("b")).request(6, 2, setFull(false)),
      { version: "3.4.0" },
    ],
    [
      "entry 7 of its log, which is a request whose permissions depend",
      () =>
        wal
          .request(5, 2, grant(7n))
          .request(6, 2, put("b", 7n), "root")
          .request(7, 2, txnPut("lock", 7n), "ann"),
      WITH_ANN,
    ],
    ["a CORRUPT alarm", () => {}, alarm(AlarmType.CORRUPT)],
    ["etcd 3.8.0, expected 3.4 to 3.7", () => {}, { version: "3.8.0" }],
    ["was removed from the cluster", () => wal.member(5, 1n, CHANGE.remove), { index: 5, term: 1 }],
    [
      '"other", but --name is "m1"',
      () => (wal = new EtcdWal().member(1, 1n, CHANGE.add, { name: "other" })),
      { index: 1, term: 1 },
    ],
    [
      "permissions depend on etcd's release",
      () => wal.request(5, 2, nestedPut("b"), "ann"),
      WITH_ANN,
    ],
    [
      "the grant of a lease that an earlier entry uses",
      () => wal.request(5, 2, put("b", 7n)).request(6, 2, grant(7n)),
      { version: "3.4.0" },
    ],
  ])("it finds: %s", async (text, prepare, database) => {
    await prepare();
    await expect(run(database)).rejects.toThrow(text);
    expect(await readdir(join(dataDir, "member"))).toEqual(["snap", "wal"]);
  });

  it("the database is cut off", async () => {
    await run();
    await rm(join(dataDir, "member/sagong"), { recursive: true });
    await truncate(join(dataDir, "member/snap/db"), 10_000);
    await expect(start()).rejects.toThrow(
      /files cannot be read: the file is damaged .* start etcd again/,
    );
    expect(existsSync(join(dataDir, "member/sagong"))).toBe(false);
  });
});

function put(key: string, lease = 0n): V3Request["request"] {
  return { kind: "put", value: PutRequest.create({ key: encodeUtf8(key), lease }) };
}

function txnPut(key: string, lease = 0n): { kind: "txn"; value: TxnRequest } {
  const value = PutRequest.create({ key: encodeUtf8(key), lease });
  return {
    kind: "txn",
    value: TxnRequest.create({ success: [{ request: { kind: "requestPut", value } }] }),
  };
}

function nestedPut(key: string): V3Request["request"] {
  const { value } = txnPut(key);
  return {
    kind: "txn",
    value: TxnRequest.create({ success: [{ request: { kind: "requestTxn", value } }] }),
  };
}

function grant(id: bigint): V3Request["request"] {
  return { kind: "leaseGrant", value: { id, ttl: 9 } };
}

function setFull(isFull: boolean): V3Request["request"] {
  const action = isFull ? AlarmAction.ACTIVATE : AlarmAction.DEACTIVATE;
  return { kind: "alarm", value: { action, memberId: 1n, alarm: AlarmType.NOSPACE } };
}

function alarm(type: AlarmMember["alarm"]): Partial<EtcdDatabase> {
  const key = AlarmMember.encode({ memberId: 1n, alarm: type });
  return { buckets: { [BUCKET.alarm]: [[key, new Uint8Array()]] } };
}

/** Writes etcd's files, and takes them over. */
async function run(database: Partial<EtcdDatabase> = {}): Promise<void> {
  await writeEtcdDatabase(dataDir, {
    index: 4,
    term: 2,
    version: "3.6.0",
    keys: ["a"],
    ...database,
  });
  const folder = walDir ?? join(dataDir, "member/wal");
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, FIRST_SEGMENT), wal.bytes());
  await start();
}

function start(): Promise<void> {
  return takeOver({ name: "m1", dataDir, walDir, electionTimeoutMs: 1_000 }, AROUND);
}

/** Writes a Raft snapshot whose only member is m1. `bytes` cuts the file off. */
async function writeSnapshot(index: number, term: number, bytes?: number): Promise<void> {
  const folder = (children: object): object => ({ Children: children });
  const member = folder({
    attributes: { Value: '{"name":"m1"}' },
    raftAttributes: { Value: '{"peerURLs":["http://127.0.0.1:1"]}' },
  });
  const v2Store = JSON.stringify({
    Root: folder({ 0: folder({ members: folder({ 1: member }) }) }),
  });
  const data = RaftSnapshot.encode({
    v2Store,
    position: { index, term, group: { voters: [1n], learners: [] } },
  });
  const name = [term, index].map((number) => number.toString(16).padStart(16, "0")).join("-");
  await mkdir(join(dataDir, "member/snap"), { recursive: true });
  await writeFile(
    join(dataDir, `member/snap/${name}.snap`),
    SnapFile.encode({ crc: crc32c(data), data }).subarray(0, bytes),
  );
}

/** Opens the result as a member does, and applies its whole log. */
async function open() {
  const disk = nodeMemberDisk(dataDir, walDir);
  const identity = await readRecordedIdentity(disk);
  if (!identity) throw new Error("the directory has no identity");
  const ignored = { onStorageError: () => {}, onFsync: () => {} };
  const { machine, log, medium, store, lessor, membership } = await openState({
    ...AROUND,
    ...ignored,
    disk,
    identity,
  });
  const { hardState, snapshot, entries } = log.stored;
  machine.apply(entries);
  while (machine.isPaused) machine.resume();
  const keys: string[] = [];
  runAll(
    scanKeys(
      store,
      { start: "", end: undefined, revision: store.revision },
      ({ key }) => void keys.push(key),
    ),
  );
  await log.close();
  await medium.close();
  return {
    ids: [identity.clusterId, identity.memberId],
    members: membership
      .list()
      .map(({ name, isLearner }) => (isLearner ? `${name} (learner)` : name)),
    removed: membership.removed,
    hardState,
    log: [snapshot, ...entries].map(({ index, term }) => `${index}@${term}`),
    keys,
    ttls: lessor.all().map(({ ttlSeconds }) => ttlSeconds),
  };
}
