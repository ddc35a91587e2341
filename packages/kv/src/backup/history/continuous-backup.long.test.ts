/** Restores a continuous backup of a member in memory, and compares it with the member's data. */
import { existsSync } from "node:fs";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeUtf8, type Random, randomBelow, seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { createEtcdClient, type EtcdClient } from "../../client/index.ts";
import { memoryMemberDisk } from "../../disk/memory-member-disk.ts";
import { loadStoreConfig } from "../../config/load-store-config.ts";
import { MonitorService } from "../../gen/monitor.ts";
import { AuthService, AuthUserAddRequest } from "../../gen/rpc.ts";
import { type RunningStore, startStore } from "../../member/daemon.ts";
import { fromBinaryString } from "../../mvcc/binary-string.ts";
import type { StoreContents } from "../snapshot-contents.ts";
import { NONE } from "./backup-files.ts";
import { historyOf } from "./backup-history.ts";
import { type BackupSource, listBackup } from "./backup-reader.ts";
import { folderStorage } from "./backup-storage.ts";
import { type BackupOptions, continuousBackup } from "./continuous-backup.ts";
import { readAttachment, readBackup, type Wanted, withBackup } from "./open-backup.ts";

const clock = realClock();
const identities = await generateX25519Identity();
const recipients = [await identityToRecipient(identities)];
const EVERYTHING = { key: new Uint8Array(1), rangeEnd: new Uint8Array(1) };

let parent: string;
let dir: string;
let store: RunningStore;
let client: EtcdClient;
let running: { readonly stop: () => Promise<void>; readonly told: string[] } | undefined;

beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), "sagong-backup-"));
  dir = join(parent, "backup");
  await startEmptyStore();
});

/** Each store has the same cluster id. */
async function startEmptyStore(): Promise<void> {
  const urls = ["listen-client-urls", "advertise-client-urls", "listen-peer-urls"];
  const flags = urls.map((name) => `--${name}=http://127.0.0.1:0`);
  const loaded = loadStoreConfig(["--data-dir=/never/written", ...flags], {});
  if (loaded.kind !== "config") throw new Error(JSON.stringify(loaded));
  const more = { clock, logger: silentLogger, randomSeed: 1, disk: memoryMemberDisk() };
  store = await startStore(loaded.config, more);
  client = createEtcdClient({ endpoints: store.clientUrls }, { clock });
}

afterEach(async () => {
  await running?.stop();
  running = undefined;
  await client.close();
  await store.close();
  await rm(parent, { recursive: true, force: true });
});

const source = (folder = dir): BackupSource => ({
  storage: folderStorage(folder),
  identities,
  signal: new AbortController().signal,
});

function startBackup(more: Partial<BackupOptions> = {}): NonNullable<typeof running> {
  const stopping = new AbortController();
  const told: string[] = [];
  const ended = continuousBackup({
    storage: folderStorage(dir),
    recipients: [],
    client,
    clock,
    snapshotMs: 3_600_000,
    keepMs: 0,
    signal: stopping.signal,
    tell: (text) => told.push(text),
    ...more,
  });
  ended.catch((error: unknown) => told.push(String(error)));
  const stop = async (): Promise<void> => {
    stopping.abort();
    await ended.catch(() => {}); // The test has looked at `told`.
  };
  return (running = { stop, told });
}

/** Waits until the backup can be restored up to `revision`. */
async function waitUntilRestorable(revision: number): Promise<void> {
  const look = async (): Promise<void> => {
    const { snapshots, changes } = historyOf(await listBackup(source()));
    expect(snapshots.map(({ run }) => run.parent)).toContain(NONE);
    expect(changes.at(-1)?.revision).toBeGreaterThanOrEqual(revision);
  };
  await vi.waitFor(look, { timeout: 25_000, interval: 100 });
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");

/** All pairs with their revisions and leases, as a reader of the last revision would see them. */
function stateOf(contents: StoreContents): Map<string, string> {
  const state = new Map<string, string>();
  for (const { version } of contents.versions()) {
    const { key, value, version: count, createRevision, modRevision, lease } = version;
    if (count === 0) state.delete(key);
    else state.set(key, [hex(value), createRevision, modRevision, count, lease].join(" "));
  }
  return state;
}

const readRestoredState = (wanted: Wanted): Promise<Map<string, string>> =>
  withBackup(source(), wanted, (contents) => Promise.resolve(stateOf(contents)));

/** Like `stateOf()`, but reads from the running store. */
async function readServedState(revision: number): Promise<Map<string, string>> {
  const { kvs } = await client.range({ ...EVERYTHING, revision });
  return new Map(
    kvs.map(({ key, value, version, createRevision, modRevision, lease }) => [
      Buffer.from(key).toString("latin1"),
      [hex(value), createRevision, modRevision, version, lease].join(" "),
    ]),
  );
}

async function writeRandomChange(random: Random): Promise<number> {
  const key = fromBinaryString(`key-${randomBelow(random, 8)}`);
  const value = encodeUtf8("v".repeat(randomBelow(random, 200)));
  const kind = randomBelow(random, 6);
  if (kind === 0) return (await client.deleteRange({ key })).header?.revision ?? 0;
  if (kind > 1) return (await client.put({ key, value })).header?.revision ?? 0;
  const puts = [1, 2, 3].map((i) => ({
    request: {
      kind: "requestPut" as const,
      value: { ...EMPTY_PUT, key: encodeUtf8(`txn-${i}`), value },
    },
  }));
  return (await client.txn({ success: puts })).header?.revision ?? 0;
}
const EMPTY_PUT = { lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false };

it("restores any revision after arbitrary writes and restarts of the backup", async () => {
  const random = seededRandom(7);
  for (let i = 0; i < 10; i++) await writeRandomChange(random);
  startBackup({ recipients });
  await waitUntilRestorable(1);
  let last = 0;
  for (let round = 0; round < 3; round++) {
    for (let i = 0; i < 30; i++) last = await writeRandomChange(random);
    await waitUntilRestorable(last);
    await running?.stop();
    for (let i = 0; i < 5; i++) last = await writeRandomChange(random);
    startBackup({ recipients });
    await waitUntilRestorable(last);
  }
  const { revisions } = await readBackup(source());
  expect(revisions).toHaveLength(1);
  expect((await readdir(dir)).filter((name) => name.endsWith(".db.age"))).toHaveLength(1);
  const [{ from, to }] = revisions as [(typeof revisions)[0]];
  for (let i = 0; i < 20; i++) {
    const revision = from + randomBelow(random, to - from + 1);
    expect(await readRestoredState({ revision }), `revision ${revision}`).toEqual(
      await readServedState(revision),
    );
  }
});

it("restores a requested time, and reports the available range if that time is not covered", async () => {
  startBackup();
  await client.put({ key: encodeUtf8("a"), value: encodeUtf8("1") });
  await waitUntilRestorable(2);
  const { id } = await client.leaseGrant({ ttl: 500 });
  const { header } = await client.put({ key: encodeUtf8("b"), value: encodeUtf8("2"), lease: id });
  await waitUntilRestorable(header?.revision ?? 0);
  const { periods } = await readBackup(source());
  const atMs = periods.at(-1)?.toMs ?? 0;
  expect(await readRestoredState({ atMs })).toEqual(await readServedState(0));
  const leases = await withBackup(source(), {}, (contents) => Promise.resolve(contents.leases()));
  expect(leases).toEqual([{ id, ttl: 500, remainingTtl: 0, checkpointTerm: 0 }]);
  await expect(readRestoredState({ atMs: atMs + 3_600_000 })).rejects.toThrow(
    /expected a time from 20.* to 20/,
  );
  await expect(readRestoredState({ revision: 99 })).rejects.toThrow(
    /has no revision 99, expected one from \d to 3$/,
  );
});

it("starts over with a snapshot if the store has compacted the missing revisions", async () => {
  await client.put({ key: encodeUtf8("a"), value: encodeUtf8("1") });
  startBackup();
  const inspect = () => client.call(MonitorService.methods.inspect, {});
  await vi.waitFor(async () => expect((await inspect()).backup?.revision).toBe(2), 25_000);
  await running?.stop();
  for (let i = 0; i < 10; i++)
    await client.put({ key: encodeUtf8("a"), value: encodeUtf8(`${i}`) });
  await client.compact({ revision: 10 });
  startBackup();
  await waitUntilTold("saved the whole store as of revision 12");
  expect(running?.told.join()).toContain("changes from revision 3 to 12 are missing");
  expect((await readBackup(source())).revisions).toEqual([
    { from: 2, to: 2 },
    { from: 12, to: 12 },
  ]);
  await expect(readRestoredState({ revision: 5 })).rejects.toThrow(
    "expected one from 2 to 2, or from 12 to 12",
  );
});

const putText = async (value: string): Promise<number> =>
  (await client.put({ key: encodeUtf8("a"), value: encodeUtf8(value) })).header?.revision ?? 0;
const waitUntilTold = (text: string): Promise<void> =>
  vi.waitFor(() => expect(running?.told.join()).toContain(text), { timeout: 25_000 });

it("rejects a snapshot older than the recorded changes, because the history differs", async () => {
  await putText("1");
  const older = await Array.fromAsync(client.snapshot({}));
  await putText("2");
  const snapshot = vi.spyOn(client, "snapshot").mockImplementation(async function* () {
    yield* older;
  });
  startBackup();
  await waitUntilTold("is at revision 2, and the changes go up to 3");
  expect((await readdir(dir)).filter((name) => name.endsWith(".db"))).toEqual([]);
  snapshot.mockRestore();
});

it("writes nothing into the backup of another store that has the same cluster id", async () => {
  await putText("ours");
  startBackup({ recipients });
  await waitUntilTold("saved the whole store");
  await running?.stop();
  const before = await readdir(dir);
  await client.close();
  await store.close();
  await startEmptyStore();
  const expectRefusal = async (text: string, more = { recipients }): Promise<void> => {
    startBackup(more);
    await waitUntilTold(text);
    await running?.stop();
    expect(await readdir(dir)).toEqual(before);
  };
  await expectRefusal("goes up to revision 2, and the store is at 1");
  await putText("theirs");
  await putText("more");
  await expectRefusal("holds other changes up to revision 2 than the store");
  await expectRefusal("another cluster, or one with other --recipient keys", { recipients: [] });
  await client.compact({ revision: 3 });
  await expectRefusal("the store has never had one");
});

it.each([
  ["plain", []],
  ["encrypted", recipients],
])("names a missing or altered file: %s", async (_, keys) => {
  startBackup({ recipients: keys });
  await waitUntilTold("saved the whole store");
  for (let i = 0; i < 3; i++) await waitUntilRestorable(await putText("x".repeat(50)));
  await running?.stop();
  const names = (await readdir(dir)).toSorted();
  const pathOf = (pattern: RegExp): string => join(dir, names.find((n) => pattern.test(n)) ?? "");
  const path = pathOf(/^0+3-0+3_/);
  const whole = await readFile(path);
  const flipped = whole.map((byte, i) => (i === whole.length - 20 ? byte ^ 1 : byte));
  const other = await readFile(pathOf(/^0+2-0+2_/));
  for (const content of [flipped, whole.subarray(0, -1), whole.subarray(0, 5), other]) {
    await writeFile(path, content);
    await expect(readRestoredState({})).rejects.toThrow(`${path}: `);
    await expect(readBackup(source())).rejects.toThrow(`${path}: `);
  }
  await rm(path);
  const missing = `${path.replace(/_20.*/, "")}_*.changes* is missing`;
  await expect(readRestoredState({})).rejects.toThrow(missing);
  expect((await readBackup(source())).problems.join()).toContain(missing);
  expect(await readRestoredState({ revision: 2 })).toEqual(await readServedState(2));
  const snapshot = pathOf(/\.db/);
  await writeFile(snapshot, (await readFile(snapshot)).subarray(0, -1));
  await expect(readRestoredState({ revision: 2 })).rejects.toThrow(`${snapshot}: `);
  await rm(snapshot);
  await expect(readRestoredState({})).rejects.toThrow(`${snapshot} is missing`);
  // The next start sees that the backup is broken, and repairs it.
  startBackup({ recipients: keys });
  await waitUntilTold("saved the whole store");
  expect(await readRestoredState({})).toEqual(await readServedState(0));
});

it("removes the files that are older than the retention needs", async () => {
  for (const value of ["1", "2"]) {
    await putText(value);
    startBackup({ snapshotMs: 1, keepMs: 1, attachment: () => value });
    await waitUntilTold("saved the whole store");
    if (value === "2") await waitUntilTold("files that are no longer needed");
    await running?.stop();
  }
  const { revisions, problems } = await readBackup(source());
  expect({ revisions, problems }).toEqual({ revisions: [{ from: 3, to: 3 }], problems: [] });
  expect(await readAttachment(source(), {})).toBe("2");
});

it("rejects a folder that is used by another process or contains no backup", async () => {
  startBackup();
  await waitUntilRestorable(1);
  const again = continuousBackup({
    storage: folderStorage(dir),
    recipients: [],
    client,
    clock,
    snapshotMs: 1,
    keepMs: 0,
    signal: AbortSignal.abort(),
    tell: () => {},
  });
  await expect(again).rejects.toThrow(`${dir} is in use: process ${process.pid}`);
  await expect(readBackup(source(parent))).rejects.toThrow("there is no snapshot in this folder");
  await expect(readBackup(source(join(parent, "none")))).rejects.toThrow(
    "this folder does not exist",
  );
  expect(existsSync(join(parent, "none"))).toBe(false);
});

it("continuousBackup() takes a snapshot after authentication is enabled", async () => {
  const { userAdd, userGrantRole, authEnable } = AuthService.methods;
  await client.call(userAdd, AuthUserAddRequest.create({ name: "root", password: "secret" }));
  await client.call(userGrantRole, { user: "root", role: "root" });
  startBackup();
  await waitUntilTold("saved the whole store");
  await running?.stop();
  await client.call(authEnable, {});
  await client.close();
  client = createEtcdClient(
    { endpoints: store.clientUrls, user: { name: "root", password: "secret" } },
    { clock },
  );
  startBackup();
  await waitUntilTold("saved the whole store");
  const isEnabled = await withBackup(
    source(),
    {},
    async (contents) => contents.authState()?.enabled,
  );
  expect(isEnabled).toBe(true);
}, 60_000);
