/** Restores a continuous backup of a member in memory, and compares it with the member's data. */
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readdir, readFile, rm, truncate, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeUtf8, type Random, randomBelow, seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { createEtcdClient, type EtcdClient } from "../../client/index.ts";
import { memoryMemberDisk } from "../../disk/memory-member-disk.ts";
import { loadStoreConfig } from "../../config/load-store-config.ts";
import { AuthService, AuthUserAddRequest } from "../../gen/rpc.ts";
import { type RunningStore, startStore } from "../../member/daemon.ts";
import { fromBinaryString } from "../../mvcc/binary-string.ts";
import type { StoreContents } from "../snapshot-contents.ts";
import { continuousBackup } from "./continuous-backup.ts";
import { readBackup, type Wanted, withBackup } from "./open-backup.ts";
import { SnapshotSeries } from "./snapshot-series.ts";

const clock = realClock();
const EVERYTHING = { key: new Uint8Array(1), rangeEnd: new Uint8Array(1) };

let parent: string;
let dir: string;
let store: RunningStore;
let client: EtcdClient;
let running: { readonly stop: () => Promise<void>; readonly told: string[] } | undefined;

beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), "sagong-backup-"));
  dir = join(parent, "backup");
  const urls = ["listen-client-urls", "advertise-client-urls", "listen-peer-urls"];
  const flags = urls.map((name) => `--${name}=http://127.0.0.1:0`);
  const loaded = loadStoreConfig(["--data-dir=/never/written", ...flags], {});
  if (loaded.kind !== "config") throw new Error(JSON.stringify(loaded));
  const more = { clock, logger: silentLogger, randomSeed: 1, disk: memoryMemberDisk() };
  store = await startStore(loaded.config, more);
  client = createEtcdClient({ endpoints: store.clientUrls }, { clock });
});
afterEach(async () => {
  await running?.stop();
  running = undefined;
  await client.close();
  await store.close();
  await rm(parent, { recursive: true, force: true });
});

function startBackup(more: { readonly keepMs?: number } = {}): void {
  const stopping = new AbortController();
  const told: string[] = [];
  const ended = continuousBackup({
    dir,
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
  running = { stop, told };
}

/** Waits until the backup can be restored up to `revision`. */
async function waitUntilRestorable(revision: number): Promise<void> {
  const look = async (): Promise<void> => {
    expect((await readBackup(dir)).revisions.at(-1)?.to).toBeGreaterThanOrEqual(revision);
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
  withBackup(dir, wanted, (contents) => Promise.resolve(stateOf(contents)));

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
  startBackup();
  await waitUntilRestorable(1);
  let last = 0;
  for (let round = 0; round < 3; round++) {
    for (let i = 0; i < 30; i++) last = await writeRandomChange(random);
    await waitUntilRestorable(last);
    await running?.stop();
    for (let i = 0; i < 5; i++) last = await writeRandomChange(random);
    startBackup();
    await waitUntilRestorable(last);
  }
  const { revisions } = await readBackup(dir);
  expect(revisions).toHaveLength(1);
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
  const { periods } = await readBackup(dir);
  const atMs = periods.at(-1)?.toMs ?? 0;
  expect(await readRestoredState({ atMs })).toEqual(await readServedState(0));
  const leases = await withBackup(dir, {}, (contents) => Promise.resolve(contents.leases()));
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
  await waitUntilRestorable(2);
  await running?.stop();
  for (let i = 0; i < 10; i++)
    await client.put({ key: encodeUtf8("a"), value: encodeUtf8(`${i}`) });
  await client.compact({ revision: 10 });
  startBackup();
  await waitUntilRestorable(12);
  expect(running?.told.join()).toContain("changes from revision 3 to 12 are missing");
  expect((await readBackup(dir)).revisions).toEqual([
    { from: 2, to: 2 },
    { from: 12, to: 12 },
  ]);
  await expect(readRestoredState({ revision: 5 })).rejects.toThrow(
    "expected one from 2 to 2, or from 12 to 12",
  );
});

it("rejects a snapshot older than the recorded changes, because the history differs", async () => {
  await client.put({ key: encodeUtf8("a"), value: encodeUtf8("1") });
  await mkdir(dir);
  const told: string[] = [];
  const { signal } = new AbortController();
  const tell = (text: string): void => void told.push(text);
  const series = new SnapshotSeries({ dir, client, clock, snapshotMs: 1, keepMs: 0, signal, tell });
  await series.beginIfDue(9);
  await series.waitUntilIdle();
  expect(told.join()).toContain("is at revision 2, and the changes go up to 9");
  expect((await readdir(dir)).filter((name) => name.endsWith(".db"))).toEqual([]);
});

it("tolerates a torn last record, and reports the position of other damage", async () => {
  startBackup();
  await client.put({ key: encodeUtf8("a"), value: encodeUtf8("1") });
  await waitUntilRestorable(2);
  for (let i = 0; i < 5; i++) {
    const put = await client.put({ key: encodeUtf8("a"), value: encodeUtf8("x".repeat(50)) });
    await waitUntilRestorable(put.header?.revision ?? 0);
  }
  await running?.stop();
  const name = (await readdir(dir)).findLast((file) => file.endsWith(".changes")) ?? "";
  const path = join(dir, name);
  const whole = await readFile(path);
  for (let cut = 1; cut < 40; cut += 7) {
    await writeFile(path, whole);
    await truncate(path, whole.length - cut);
    expect((await readBackup(dir)).revisions.at(-1)?.to).toBeGreaterThanOrEqual(6);
  }
  const damaged = Uint8Array.from(whole);
  damaged[60] = (damaged[60] ?? 0) ^ 1;
  await writeFile(path, damaged);
  await expect(readBackup(dir)).rejects.toThrow(
    /\.changes: the file is damaged at offset \d+: the record there is damaged/,
  );
  await writeFile(path, whole);
  startBackup();
  await waitUntilRestorable(7);
});

it("rejects a folder that is used by another process or contains no backup", async () => {
  startBackup();
  await waitUntilRestorable(1);
  const again = continuousBackup({
    dir,
    client,
    clock,
    snapshotMs: 1,
    keepMs: 0,
    signal: AbortSignal.abort(),
    tell: () => {},
  });
  await expect(again).rejects.toThrow(`${dir} is in use: process ${process.pid}`);
  await expect(readBackup(parent)).rejects.toThrow("there is no snapshot in this folder");
  await expect(readBackup(join(parent, "none"))).rejects.toThrow("this folder does not exist");
  expect(existsSync(join(parent, "none"))).toBe(false);
});

it("continuousBackup() takes a snapshot after authentication is enabled", async () => {
  const { userAdd, userGrantRole, authEnable } = AuthService.methods;
  const waitForFullSave = (): Promise<void> =>
    vi.waitFor(() => expect(running?.told.join()).toContain("saved the whole store"), {
      timeout: 25_000,
    });
  await client.call(userAdd, AuthUserAddRequest.create({ name: "root", password: "secret" }));
  await client.call(userGrantRole, { user: "root", role: "root" });
  startBackup();
  await waitForFullSave();
  await running?.stop();
  await client.call(authEnable, {});
  await client.close();
  client = createEtcdClient(
    { endpoints: store.clientUrls, user: { name: "root", password: "secret" } },
    { clock },
  );
  startBackup();
  await waitForFullSave();
  const isEnabled = await withBackup(dir, {}, async (contents) => contents.authState()?.enabled);
  expect(isEnabled).toBe(true);
}, 60_000);
