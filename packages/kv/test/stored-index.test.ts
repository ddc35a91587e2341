/** Tests the key index in real folders: starts, snapshots, damaged files and a killed rebuild. */
import { spawnSync } from "node:child_process";
import { cp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createLogger, decodeUtf8, encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { encodeProposals, type Entry } from "@sagong/raft";
import { createMemoryChannel } from "@sagong/rpc";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { range } from "../src/apply/range.ts";
import { Authorization } from "../src/auth/authorization.ts";
import { LevelBackend } from "../src/backend/level-backend.ts";
import type { ClusterIdentity } from "../src/cluster/identity.ts";
import type { StoreConfig } from "../src/config/store-config.ts";
import { nodeMemberDisk } from "../src/disk/node-member-disk.ts";
import { StoreError } from "../src/errors/store-error.ts";
import {
  CompactionRequest,
  Compare,
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  MaintenanceService,
  SortOrder,
  KvService,
  PutRequest,
  RangeRequest,
  TxnRequest,
  WatchResponse,
} from "../src/gen/rpc.ts";
import { InternalRequest, RequestBatch } from "../src/gen/store.ts";
import { startMember } from "../src/member/member.ts";
import { createRaftTransport, findIdentity } from "../src/member/peer-connections.ts";
import { SPACE_BLOCK } from "../src/mvcc/backend.ts";
import { STORE_LIMITS, type StoreLimits } from "../src/mvcc/store-limits.ts";
import { createMergeLoop } from "../src/state/index-loops.ts";
import { type OpenState, openState } from "../src/state/open-state.ts";
import { StepDriver } from "../src/state/step-driver.ts";
import { TINY_LIMITS } from "../src/testing/tiny-limits.ts";
import { Watcher, type WatchSink } from "../src/watch/watcher.ts";
import { clusterConfigs, temporaryDir } from "./member-cluster.ts";

const kv = KvService.methods;
const BUILDING = "building the index from the stored versions";
const KEYS_PER_TXN = 50;
const KEYS = Array.from({ length: 500 }, (_, i) => `key-${String(i).padStart(3, "0")}`);
const ALL_KEYS = RangeRequest.create({ key: encodeUtf8("key-"), rangeEnd: encodeUtf8("key.") });
const IN_BACKGROUND = 0;
const AT_START = Infinity;

const clock = realClock();
let messages: string[] = [];
const logger = createLogger("info", ({ message }) => messages.push(message));
let dir: Awaited<ReturnType<typeof temporaryDir>>;
let config: StoreConfig;
let identity: ClusterIdentity;
let closers: (() => Promise<void>)[] = [];

/** The values are so large that the keys fill many blocks. */
const valueOf = (key: string): string => key.repeat(600);
const putOf = (key: string): PutRequest =>
  PutRequest.create({ key: encodeUtf8(key), value: encodeUtf8(valueOf(key)) });

beforeAll(async () => {
  dir = await temporaryDir();
  [config] = (await clusterConfigs(dir.path, 1)) as [StoreConfig];
  const peers = { config, tls: undefined, clock, logger, signal: undefined };
  identity = await findIdentity(nodeMemberDisk(config.dataDir), peers);
  const { channel } = await start();
  for (let at = 0; at < KEYS.length; at += KEYS_PER_TXN) {
    const success = KEYS.slice(at, at + KEYS_PER_TXN).map((key) => ({
      request: { kind: "requestPut" as const, value: putOf(key) },
    }));
    await channel.unary(kv.txn, TxnRequest.create({ success }));
  }
  await closeAll();
  await cp(config.dataDir, join(dir.path, "filled"), { recursive: true });
});
beforeEach(async () => {
  await rm(config.dataDir, { recursive: true });
  await cp(join(dir.path, "filled"), config.dataDir, { recursive: true });
});
afterEach(async () => {
  await closeAll();
  vi.restoreAllMocks();
});
afterAll(() => dir.remove());

async function closeAll(): Promise<void> {
  const all = closers.toReversed();
  closers = [];
  for (const close of all) await close();
  messages = [];
}

/** Starts a single member without sockets. */
async function start(verifiedAtStartBytes = AT_START, limits: Partial<StoreLimits> = {}) {
  const failures: string[] = [];
  const member = await startMember(config, {
    identity,
    disk: nodeMemberDisk(config.dataDir),
    transport: createRaftTransport(identity, { config, tls: undefined, clock, logger }),
    connectPeer: () => undefined,
    clock,
    logger,
    randomSeed: 1,
    afterCurrent: (callback) => process.nextTick(callback),
    defer: setImmediate,
    onFatal: (error) => failures.push(String(error)),
    isServing: () => true,
    storeLimits: { ...TINY_LIMITS, verifiedAtStartBytes, ...limits },
  });
  const channel = createMemoryChannel(member.parts.services, { clock });
  closers.push(
    () => member.closeState(),
    () => member.close(),
    () => channel.close(),
  );
  return { state: member.state, channel, failures };
}

/** Opens a folder without raft and without background work. */
async function open(verifiedAtStartBytes = AT_START, dataDir = config.dataDir): Promise<OpenState> {
  const state = await openState({
    disk: nodeMemberDisk(dataDir),
    identity,
    clock,
    logger,
    onFsync: () => {},
    onStorageError: (error) => {
      throw error;
    },
    storeLimits: { ...TINY_LIMITS, verifiedAtStartBytes },
  });
  closers.push(
    () => state.medium.close(),
    () => state.log.close(),
  );
  return state;
}

function expectAllKeys({ store }: OpenState): void {
  const intact = range(store, ALL_KEYS).kvs.filter(
    ({ key, value }) => decodeUtf8(value) === valueOf(decodeUtf8(key)),
  );
  expect(intact.map(({ key }) => decodeUtf8(key))).toEqual(KEYS);
}

async function indexFiles(dataDir = config.dataDir): Promise<string[]> {
  const names = await readdir(dataDir, { recursive: true });
  return names.filter((name) => name.endsWith(".keys")).map((name) => join(dataDir, name));
}

/** Changes the first page of each file. It holds the file's first key. */
async function flipBytes(): Promise<void> {
  for (const file of await indexFiles()) {
    const bytes = await readFile(file);
    bytes.writeUInt8(bytes.readUInt8(10) ^ 1, 10);
    await writeFile(file, bytes, { flag: "r+" });
  }
}

async function removeFiles(): Promise<void> {
  for (const file of await indexFiles()) await rm(file);
}

/** Checks that the next start builds the index, and has all keys. */
async function expectRebuild(verifiedAtStartBytes = IN_BACKGROUND): Promise<void> {
  await closeAll();
  expectAllKeys(await open(verifiedAtStartBytes));
  expect(messages).toContain(BUILDING);
}

async function sendSnapshot(from: OpenState): Promise<OpenState> {
  const dataDir = join(dir.path, "receiver");
  await rm(dataDir, { recursive: true, force: true });
  const to = await open(IN_BACKGROUND, dataDir);
  const snapshot = await from.machine.openSnapshot();
  const { index, term, confState, chunks } = snapshot;
  await to.machine.installSnapshot({ index, term, confState }, chunks);
  await snapshot.close();
  return to;
}

/** Returns the entries that follow the applied ones, with one put in each. */
function nextPuts({ machine }: OpenState, keys: readonly string[]): Entry[] {
  return keys.map((key, i) => {
    const requests = [InternalRequest.create({ request: { kind: "put", value: putOf(key) } })];
    const data = encodeProposals([RequestBatch.encode(RequestBatch.create({ requests }))]);
    return { index: machine.appliedIndex + 1 + i, term: machine.appliedTerm, kind: "normal", data };
  });
}

describe("a start", () => {
  it("reads only a few blocks of a large store, and all blocks of a small one", async () => {
    const get = vi.spyOn(LevelBackend.prototype, "get");
    const scan = vi.spyOn(LevelBackend.prototype, "scan");
    const blockReads = (): number =>
      get.mock.calls.filter(([key]) => key[0] === SPACE_BLOCK).length;
    const state = await open(IN_BACKGROUND);
    expect(blockReads()).toBeLessThanOrEqual(2);
    expect(scan).toHaveBeenCalledOnce();
    expect(scan.mock.calls[0]?.[0]?.lt?.[0]).toBeLessThanOrEqual(SPACE_BLOCK);
    expectAllKeys(state);

    await closeAll();
    get.mockClear();
    await open(AT_START);
    expect(blockReads()).toBeGreaterThan(10);
    expect(messages).not.toContain(BUILDING);
  });

  it("builds the index of a small store again if a byte is flipped", async () => {
    await flipBytes();
    await expectRebuild(AT_START);
  });

  it("builds the index once if its files are missing", async () => {
    await removeFiles();
    await expectRebuild();
    await closeAll();
    expectAllKeys(await open());
    expect(messages).not.toContain(BUILDING);
  });

  it("has all keys after a process was killed while it built the index", async () => {
    await removeFiles();
    const source = new URL("../src/", import.meta.url).href;
    // The process writes its progress to the disk after each block, and kills itself after five.
    const script = `
      import { silentLogger as logger } from "@sagong/base";
      import { realClock } from "@sagong/base/real";
      import { LevelBackend } from "${source}backend/level-backend.ts";
      import { readRecordedIdentity } from "${source}cluster/data-dir.ts";
      import { nodeMemberDisk } from "${source}disk/node-member-disk.ts";
      import { openState } from "${source}state/open-state.ts";
      const { scan } = LevelBackend.prototype;
      let blocks = 0;
      LevelBackend.prototype.scan = async function* (bounds) {
        if (bounds.gte?.[0] !== ${SPACE_BLOCK}) return yield* scan.call(this, bounds);
        for await (const pairs of scan.call(this, bounds)) {
          for (const pair of pairs) {
            yield [pair];
            await this.flush();
            if (++blocks === 5) process.kill(process.pid, "SIGKILL");
          }
        }
      };
      const disk = nodeMemberDisk(process.argv[1]);
      const identity = await readRecordedIdentity(disk);
      const storeLimits = ${JSON.stringify(TINY_LIMITS)};
      await openState({ disk, identity, clock: realClock(), logger, storeLimits });`;
    const words = ["--input-type=module", "--eval", script, config.dataDir];
    const cwd = new URL(".", import.meta.url);
    const { signal, stderr } = spawnSync(process.execPath, words, { cwd, encoding: "utf8" });
    expect({ signal, stderr }).toMatchObject({ signal: "SIGKILL" });
    expect(await indexFiles()).not.toEqual([]);

    const state = await open(IN_BACKGROUND);
    expect(messages).toContain(BUILDING);
    expectAllKeys(state);
    expect(await indexFiles()).toHaveLength(state.store.index.runSet.runs.length);
  });
});

describe("the receiver of a snapshot", () => {
  it("uses the sender's index, and builds none", async () => {
    const from = await open();
    const to = await sendSnapshot(from);
    expectAllKeys(to);
    expect(to.store.index.runSet.record).toEqual(from.store.index.runSet.record);
    expect(messages).not.toContain(BUILDING);
  });

  it("builds its own index if the sender's is damaged", async () => {
    const from = await open();
    await flipBytes();
    expectAllKeys(await sendSnapshot(from));
    expect(messages).toContain(BUILDING);
  });
});

describe("damage that a running member finds", () => {
  const stopped = [expect.stringContaining("is damaged")];

  it("in the background stops it, and its next start builds the index", async () => {
    await flipBytes();
    const { failures } = await start(IN_BACKGROUND);
    await expect.poll(() => failures.slice(0, 1)).toEqual(stopped);
    expect(messages).not.toContain(BUILDING);
    await expectRebuild();
  });

  it("in a client's read stops it, and its next start builds the index", async () => {
    const { state, channel, failures } = await start();
    await expect.poll(() => state.store.index.runSet.isMerging).toBe(false);
    await state.medium.flush();
    await channel.unary(kv.range, ALL_KEYS); // The last pages displace the first ones in the cache.
    await flipBytes();
    await expect(channel.unary(kv.range, ALL_KEYS)).rejects.toThrow(Error);
    expect(failures.slice(0, 1)).toEqual(stopped);
    await expectRebuild();
  });

  it("in the middle of a batch of entries leaves no part of the batch on disk", async () => {
    const state = await open(IN_BACKGROUND);
    const { machine, store, medium } = state;
    for (let i = 0; !store.index.runSet.isMerging; i++) machine.apply(nextPuts(state, [`z${i}`]));
    machine.apply(nextPuts(state, ["recent"]));
    await medium.flush();
    await flipBytes();
    expect(() => machine.apply(nextPuts(state, ["recent", "key-000"]))).toThrow("is damaged");
    store.distrustIndex();

    // The background work goes on until the member is closed.
    const mergeStep = vi.spyOn(store.index.runSet, "mergeStep").mockReturnValue(true);
    const driver = new StepDriver({ store, clock, defer: setImmediate });
    const merges = createMergeLoop({ ...state, clock, logger, driver, onError: () => {} });
    merges.wake();
    await new Promise(setImmediate);
    merges.close();
    expect(mergeStep).toHaveBeenCalled();

    await expectRebuild();
  });
});

describe("a member with a slow disk", () => {
  const getOf = (key: string): RangeRequest => RangeRequest.create({ key: encodeUtf8(key) });
  const SCATTERED = KEYS.filter((_, i) => i % 20 === 10);

  /** Its caches hold only the first key, whose read has made the disk count as slow. */
  async function startCold(others: Partial<StoreLimits> = {}) {
    const limits = {
      ...STORE_LIMITS,
      ...others,
      verifiedAtStartBytes: AT_START,
      blockedMsMax: 0,
      // A pause of this process would otherwise end a dry run, and leave a read to the main thread.
      dryRunMsMax: Infinity,
      slowFetches: Infinity,
    };
    const started = await start(AT_START, limits);
    // A merge that ends after a dry run would leave the pages of its new run to the main thread.
    await vi.waitFor(() => expect(started.state.store.isMerging).toBe(false), { timeout: 10_000 });
    await started.channel.unary(kv.range, getOf("key-000"));
    const { counts } = started.state.store.reads;
    counts.blocking = 0;
    const expectOnlyReadsAhead = (): void => {
      expect(counts).toMatchObject({ blocking: 0, failed: 0 });
      expect(counts.ahead).toBeGreaterThan(0);
    };
    return { ...started, expectOnlyReadsAhead };
  }

  /** Resolves when a fetch has begun. That fetch waits until the result is called. */
  function holdNextFetch({ medium }: OpenState): Promise<() => void> {
    return new Promise((onHeld) => {
      vi.spyOn(medium, "fetch").mockImplementationOnce(async (...args) => {
        await new Promise<void>((release) => onHeld(release));
        return await medium.fetch(...args);
      });
    });
  }

  it.each([
    ["ascending", SortOrder.NONE, KEYS],
    ["descending", SortOrder.DESCEND, KEYS.toReversed()],
  ])("reads ahead for a long %s range", async (_, sortOrder, keys) => {
    const { channel, expectOnlyReadsAhead } = await startCold();
    const { kvs } = await channel.unary(kv.range, { ...ALL_KEYS, sortOrder });
    expect(kvs.map(({ value }) => decodeUtf8(value))).toEqual(keys.map(valueOf));
    expectOnlyReadsAhead();
  });

  it("reads ahead for writes, transactions and compactions", async () => {
    const { state, channel, expectOnlyReadsAhead } = await startCold();
    const { counts } = state.store.reads;
    const { prevKv } = await channel.unary(kv.put, { ...putOf("key-100"), prevKv: true });
    expect(prevKv?.value).toEqual(putOf("key-100").value);
    for (const value of [
      getOf("key-200"),
      { ...getOf("key-30"), rangeEnd: encodeUtf8("key-31") },
    ]) {
      await channel.unary(
        kv.txn,
        TxnRequest.create({ success: [{ request: { kind: "requestRange", value } }] }),
      );
    }
    await Promise.all(SCATTERED.map((key) => channel.unary(kv.put, putOf(key))));
    expectOnlyReadsAhead();
    await channel.unary(
      kv.compact,
      CompactionRequest.create({ revision: state.store.revision, physical: true }),
    );
    expect(state.store.operations.compactedVersions).toBe(SCATTERED.length + 1);
    // A dry run guarantees nothing (A1 in disk-reads.ts), and the clean-up runs beside other work.
    expect(counts.blocking).toBeLessThan(counts.ahead / 8);
  });

  it("finishes a compaction even if the disk counts as slow only in the middle of each step", async () => {
    const { state, channel } = await startCold();
    const { store } = state;
    await Promise.all(SCATTERED.map((key) => channel.unary(kv.put, putOf(key))));
    vi.spyOn(store.reads, "isSlow", "get").mockReturnValue(false);
    vi.spyOn(store.reads, "tryRead").mockReturnValue(false);
    const request = CompactionRequest.create({ revision: store.revision, physical: true });
    await channel.unary(kv.compact, request);
    expect(store.operations.compactedVersions).toBe(SCATTERED.length);
  });

  // On a busy member, each wait lasts as long as a request. So their number sets the pace.
  it("fetches the blocks for many steps of a compaction together", async () => {
    const { state, channel } = await startCold();
    const keys = KEYS.filter((_, i) => i % 4 === 0);
    await Promise.all(keys.map((key) => channel.unary(kv.put, putOf(key))));
    const waits = vi.spyOn(state.store.reads, "onGateOpened");
    await channel.unary(
      kv.compact,
      CompactionRequest.create({ revision: state.store.revision, physical: true }),
    );
    expect(state.store.operations.compactedVersions).toBe(keys.length);
    expect(waits.mock.calls.length).toBeLessThan(5);
  });

  it.each([
    ["old changes of all keys", "key.", 2, KEYS.length + SCATTERED.length],
    ["old changes of a few keys", "key-020", 2, 21],
    ["previous values", "key.", 0, SCATTERED.length],
  ])("reads ahead for a watcher of %s", async (_, end, startRevision, expected) => {
    const { state, channel, expectOnlyReadsAhead } = await startCold();
    let events = 0;
    const sink: WatchSink = {
      isFull: false,
      offer: (_watcher, { changes }) => (events += changes.length) > 0,
      flush: () => {},
      onCompacted: () => {},
    };
    const filters = { prevKv: true, noPut: false, noDelete: false };
    state.watchable.create(
      new Watcher({ range: { start: "key-", end }, startRevision, sink, ...filters }),
    );
    await Promise.all(SCATTERED.map((key) => channel.unary(kv.put, putOf(key))));
    await vi.waitFor(() => expect(events).toBe(expected), { timeout: 10_000 });
    expectOnlyReadsAhead();
  });

  it("reads ahead for all slices of a deletion, and for its watcher's previous values", async () => {
    const { state, channel, expectOnlyReadsAhead } = await startCold({ sliceKeys: 4 });
    const sent = new Promise<Uint8Array>((resolve) => {
      const sink: WatchSink = {
        isFull: false,
        offer: (_watcher, { bytes }) => (resolve(bytes), true),
        flush: () => {},
        onCompacted: () => {},
      };
      const range = { start: "key-", end: "key." };
      const filters = { prevKv: true, noPut: false, noDelete: false };
      state.watchable.create(new Watcher({ range, startRevision: 0, sink, ...filters }));
    });
    await channel.unary(kv.deleteRange, DeleteRangeRequest.create(ALL_KEYS));
    const { events } = WatchResponse.decode(await sent);
    expect(events.map(({ prevKv }) => prevKv && decodeUtf8(prevKv.value))).toEqual(
      KEYS.map(valueOf),
    );
    expectOnlyReadsAhead();
  });

  it("reads ahead for a long comparison, and for the branch that was not predicted", async () => {
    const { channel, expectOnlyReadsAhead } = await startCold({ sliceKeys: 4 });
    const isBelow = Compare.create({
      ...ALL_KEYS,
      target: CompareTarget.VALUE,
      result: CompareResult.LESS,
      targetUnion: { kind: "value", value: encodeUtf8("key-200") },
    });
    const failure = SCATTERED.map((key) => ({
      request: { kind: "requestPut" as const, value: { ...putOf(key), prevKv: true } },
    }));
    const { responses } = await channel.unary(
      kv.txn,
      TxnRequest.create({ compare: [isBelow], failure }),
    );
    expect(responses).toHaveLength(SCATTERED.length);
    expectOnlyReadsAhead();
  });

  it.each(["hashKv", "snapshot"])("reads ahead for the method %s", async (name) => {
    const { state, channel, expectOnlyReadsAhead } = await startCold();
    await channel.unary(kv.compact, CompactionRequest.create({ revision: state.store.revision }));
    const { hashKv, snapshot } = MaintenanceService.methods;
    const answers: unknown[] = [];
    if (name === "hashKv") answers.push(await channel.unary(hashKv, { revision: 0 }));
    else for await (const part of channel.serverStream(snapshot, {})) answers.push(part);
    expect(answers).not.toHaveLength(0);
    expectOnlyReadsAhead();
  });

  it("fetches the directory's pages for a range together", async () => {
    const { state, channel } = await startCold({ directoryCacheBytes: 512 });
    const held = holdNextFetch(state);
    const fetch = vi.spyOn(state.medium, "fetch");
    const waiting = channel.unary(kv.range, { ...ALL_KEYS, key: encodeUtf8("key-200") });
    const release = await held;
    const fetches = fetch.mock.calls.length;
    release();
    expect((await waiting).count).toBe(300);
    expect(fetches).toBeGreaterThan(1);
  });

  it("serves others while a read waits, and then answers from the later state", async () => {
    const { state, channel } = await startCold();
    const held = holdNextFetch(state);
    const waiting = channel.unary(kv.range, getOf("key-100"));
    const release = await held;
    await channel.unary(kv.range, getOf("key-000"));
    await channel.unary(kv.put, putOf("key-100"));
    release();
    expect(await waiting).toMatchObject({
      header: { revision: state.store.revision },
      kvs: [{ version: 2 }],
    });
  });

  it("checks the permission again after the wait", async () => {
    const { state, channel } = await startCold();
    const held = holdNextFetch(state);
    const waiting = channel.unary(kv.range, getOf("key-100"));
    const release = await held;
    vi.spyOn(state.auth, "isEnabled", "get").mockReturnValue(true);
    vi.spyOn(Authorization.prototype, "checkRange").mockImplementation(() => {
      throw new StoreError("permissionDenied");
    });
    release();
    await expect(waiting).rejects.toThrow("permission denied");
  });

  it("reads on the main thread after a fetch has failed", async () => {
    const { state, channel } = await startCold();
    vi.spyOn(state.medium, "fetch").mockResolvedValue(undefined);
    expect((await channel.unary(kv.range, getOf("key-100"))).count).toBe(1);
    expect(state.store.reads.counts).toMatchObject({ blocking: 1, failed: 1 });
  });
});
