/**
 * `sagong kv backup s3://…` against MinIO and SeaweedFS. One store is backed up to both at once,
 * each through a gate that counts requests and causes faults. The times here are measurements.
 */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { decodeUtf8, encodeUtf8, randomBelow, seededRandom } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type BackupSource, openStorage, readBackup, withBackup } from "@sagong/kv/backup";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import { simulateBusyBackup } from "@sagong/kv/testing";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import {
  BackupProcess,
  bucketVariables,
  hasBuckets,
  makeAgeKey,
  startBucket,
  type Variables,
} from "../support/buckets.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { storeCluster, type StoreProcess } from "../support/store-process.ts";
import { type Outcome, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const AWAY_MS = 1_000 * Number(process.env["BUCKET_AWAY_SECONDS"] ?? 600);
const TEST_MS = 1_800_000;
const LIMIT_MS = 300_000;
/** Elections on a busy machine would only pause the writes. */
const PATIENT = { "heartbeat-interval": 500, "election-timeout": 5_000 };
const signal = new AbortController().signal;

interface Gate {
  readonly name: string;
  readonly env: Variables;
  mode: "open" | "slow" | "refusing" | "away";
  requests: number;
}

interface Write {
  readonly key: string;
  /** Undefined for a deletion. */
  readonly value: string | undefined;
  readonly acknowledgedMs: number;
}

describe.skipIf(!hasBuckets())("a backup in a bucket", { timeout: TEST_MS }, () => {
  const stack = new AsyncDisposableStack();
  const gates: Gate[] = [];
  let dir: string;
  let key: Awaited<ReturnType<typeof makeAgeKey>>;

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "sagong-buckets-"));
    stack.defer(() => rmSync(dir, { recursive: true }));
    key = await makeAgeKey(join(dir, "backup.key"));
    for (const name of ["minio", "weed"] as const) {
      const { port } = stack.use(await startBucket(name, join(dir, name)));
      gates.push(await openGate(name, port, stack));
    }
  }, TEST_MS);
  afterEach(() => setMode("open"));
  afterAll(() => stack.disposeAsync(), TEST_MS);

  async function startStore(name: string, count: number, flags = {}) {
    const members = await storeCluster(join(dir, name), { count, flags });
    const endpoints = members.map(({ endpoint }) => `http://${endpoint}`);
    const client = createEtcdClient({ endpoints }, { clock: realClock() });
    onTestFinished(async () => {
      await client.close();
      await Promise.all(members.map((member) => member.end("SIGKILL")));
    });
    await Promise.all(members.map((member) => member.start()));
    await retryUntil("the store has a leader", LIMIT_MS, () =>
      client.range({ key: encodeUtf8("a") }),
    );
    await put(client, "first", name);
    return { members, client };
  }

  function startBackup({ env }: Gate, path: string, members: readonly StoreProcess[]) {
    const endpoints = `--endpoints=${members.map(({ endpoint }) => endpoint).join()}`;
    const words = [`s3://backups/${path}`, `--recipient=${key.recipient}`, endpoints];
    const backup = new BackupProcess(words, { env });
    onTestFinished(() => backup.end("SIGKILL"));
    return backup;
  }

  async function startBackups(path: string, members: readonly StoreProcess[]) {
    const backups = gates.map((gate) => startBackup(gate, path, members));
    for (const backup of backups) await backup.waitFor("saved the whole store");
    return backups;
  }

  const sourceOf = async ({ env }: Gate, path: string): Promise<BackupSource> => ({
    storage: await openStorage(`s3://backups/${path}`, env),
    identities: readFileSync(key.identity, "utf8"),
    signal,
  });
  const setMode = (mode: Gate["mode"]): void => gates.forEach((gate) => (gate.mode = mode));
  const snapshotCommand = ({ env }: Gate, ...words: string[]): Promise<Outcome> =>
    run(process.execPath, [SAGONG, "kv", "snapshot", ...words, `--identity=${key.identity}`], {
      env,
      timeoutMs: LIMIT_MS,
    });

  it("loses nothing to a bad bucket, and at most two seconds with all disks", async () => {
    const { members, client } = await startStore("main", 3, PATIENT);
    const backups = await startBackups("main", members);
    const isFresh = async (): Promise<void> => {
      const sinceMs = Date.now();
      await retryUntil("the members know a newer backup", LIMIT_MS, async () =>
        expect(Math.min(...(await backupTimesMs(members)))).toBeGreaterThan(sinceMs),
      );
    };
    await isFresh();
    for (const gate of gates) gate.requests = 0;
    await isFresh();
    await isFresh();
    expect(gates.map(({ requests }) => requests)).toEqual([0, 0]);

    const writes = new Map<number, Write>();
    const load = { pauseMs: 20, isStopped: false };
    const writing = writeUntilStopped(client, writes, load);
    const busyMs = performance.now();
    await retryUntil("the store has been busy for 20 s", LIMIT_MS, async () => {
      expect(performance.now() - busyMs).toBeGreaterThan(20_000);
      expect(writes.size).toBeGreaterThan(300);
    });
    for (const { name, requests } of gates) {
      const rate = requests / ((performance.now() - busyMs) / 1_000);
      console.log(`${name}: ${rate.toFixed(2)} requests a second for ${writes.size} writes`);
      expect(rate).toBeLessThanOrEqual(1);
    }

    load.pauseMs = 1_000;
    setMode("slow");
    await delay(15_000);
    setMode("refusing");
    for (const backup of backups) await backup.waitFor("503");
    setMode("away");
    const awayMs = Date.now();
    while (Date.now() - awayMs < AWAY_MS) {
      await delay(30_000);
      await retryUntil("the store compacts", LIMIT_MS, () =>
        client.compact({ revision: Math.max(...writes.keys()) - 2 }),
      );
    }
    const ageMs = Date.now() - Math.max(...(await backupTimesMs(members)));
    console.log(`the members report a backup of ${Math.round(ageMs / 1_000)} s ago`);
    expect(ageMs).toBeGreaterThanOrEqual(AWAY_MS);
    setMode("open");
    for (const backup of backups) await backup.waitFor("can be written again");
    load.pauseMs = 20;
    await isFresh();

    const killedMs = performance.now();
    const ended = [...backups, ...members].map((one) => one.end("SIGKILL"));
    load.isStopped = true;
    await Promise.all([...ended, writing]);
    for (const gate of gates) {
      const source = await sourceOf(gate, "main");
      const { revisions, problems } = await readBackup(source);
      expect({ revisions, problems }).toEqual({
        revisions: [{ from: 2, to: expect.any(Number) }],
        problems: [],
      });
      const last = revisions[0]?.to ?? 0;
      const lostMs = killedMs - (writes.get(last + 1)?.acknowledgedMs ?? killedMs);
      console.log(`${gate.name}: ${Math.round(lostMs)} ms of ${last} revisions are missing`);
      expect(lostMs).toBeLessThanOrEqual(2_000);
      const random = seededRandom(1);
      for (let i = 0; i < 100; i++) {
        const revision = 2 + randomBelow(random, last - 2);
        expect(await restoredKeys(source, revision), `${revision}`).toEqual(
          keysAt(writes, revision),
        );
      }
    }
  });

  it("keeps a backlog of 300 MB out of memory while the store compacts", async () => {
    const { members, client } = await startStore("large", 1);
    const backups = await startBackups("large", members);
    const peaks = (): number[] => backups.map(({ child }) => peakMegabytes(child.pid));
    const before = peaks();
    setMode("refusing");
    let revision = 0;
    for (let i = 0; i < 300; i++) {
      revision = await put(client, `large-${i % 40}`, String(i).padEnd(1_000_000));
      // The backup may lag a little. Only what the store has dropped before sending it is lost.
      if (i % 100 === 99)
        await client.compact({ revision: revision - 95 }, { timeoutMs: LIMIT_MS });
    }
    const growth = peaks().map((peak, i) => peak - (before[i] ?? 0));
    setMode("open");
    for (const gate of gates) {
      const source = await sourceOf(gate, "large");
      await retryUntil("the backlog is stored", LIMIT_MS, async () =>
        expect((await source.storage.list(signal)).join()).toContain(`0${revision}_`),
      );
      expect((await readBackup(source)).revisions).toEqual([{ from: 2, to: revision }]);
      expect((await restoredKeys(source)).get("large-19")?.trim()).toBe("299");
    }
    console.log(
      `peak MB: ${before.join()} at first, +${growth.join()} away, ${peaks().join()} after`,
    );
    expect(Math.max(...growth)).toBeLessThan(200);
  });

  it("names missing and altered objects, and Debian's age opens the others", async () => {
    const { members, client } = await startStore("damage", 1);
    const backups = await startBackups("damage", members);
    for (const value of ["1", "2", "3"]) {
      const revision = await put(client, "a", value);
      for (const gate of gates) await waitForRevision(await sourceOf(gate, "damage"), revision);
    }
    for (const backup of backups) await backup.end("SIGTERM");
    for (const gate of gates) {
      const url = "s3://backups/damage";
      const { storage } = await sourceOf(gate, "damage");
      const names = await storage.list(signal);
      const path = join(dir, `${gate.name}.db`);
      const snapshot = names.find((name) => name.endsWith(".db.age")) ?? "";
      await writeFile(`${path}.age`, storage.read(snapshot, signal));
      await run("age", ["-d", "-i", key.identity, "-o", path, `${path}.age`]);
      expect((await snapshotCommand(gate, "status", path)).stdout).toMatch(/^\w+, 2, /);
      const restore = (to: string): Promise<Outcome> =>
        snapshotCommand(gate, "restore", url, `--data-dir=${path}.${to}`);
      expect((await restore("whole")).stderr).toContain("restored revision 5");

      const name = names.find((one) => /^0+4-0+4_/.test(one)) ?? "";
      const bytes = await buffer(storage.read(name, signal));
      expect(bytes.includes("sagongch")).toBe(false);
      const altered = bytes.map((byte, i) => (i === bytes.length - 30 ? byte ^ 1 : byte));
      await storage.write(name, Readable.from([altered]), signal);
      expect((await restore("altered")).stderr).toContain(`${url}/${name}: it was altered`);
      await storage.remove([name], signal);
      for (const outcome of [
        await restore("missing"),
        await snapshotCommand(gate, "status", url),
      ]) {
        expect(outcome.code).toBe(1);
        expect(outcome.stderr).toContain(`${url}/${name.slice(0, 34)}*.changes* is missing`);
      }
    }
  });

  it("is not damaged by a second uploader, or by another store", async () => {
    const { members, client } = await startStore("twice", 1);
    const other = await startStore("other", 1);
    for (const gate of gates) {
      const backups = [1, 2].map(() => startBackup(gate, "twice", members));
      const source = await sourceOf(gate, "twice");
      for (const backup of backups) {
        for (let i = 0; i < 3; i++)
          await waitForRevision(source, await put(client, `${i}`, "both"));
        await startBackup(gate, "twice", other.members).waitFor("the backup of another cluster");
        await backup.end("SIGKILL");
      }
      const { kvs } = await client.range({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) });
      const served = new Map(kvs.map((kv) => [decodeUtf8(kv.key), decodeUtf8(kv.value)]));
      expect(await restoredKeys(source)).toEqual(served);
      expect((await readBackup(source)).problems).toEqual([]);
    }
  });

  it("restores a busy week without a second snapshot in fewer than 2,000 requests", async () => {
    const { client } = await startStore("week", 1);
    const sources = await Promise.all(gates.map((gate) => sourceOf(gate, "week")));
    const seconds = 7 * 24 * 3_600;
    const { revision, requests } = await simulateBusyBackup({
      client,
      seconds,
      storages: sources.map(({ storage }) => storage),
      recipients: [key.recipient],
    });
    console.log(`a week: ${(requests / seconds).toFixed(3)} writes and removals a second`);
    expect(requests / seconds).toBeLessThan(1);
    for (const gate of gates) {
      gate.requests = 0;
      const keys = await restoredKeys(await sourceOf(gate, "week"));
      expect(keys.get("busy")).toBe(String(revision));
      console.log(`${gate.name}: ${gate.requests} requests restore ${revision} revisions`);
      expect(gate.requests).toBeLessThan(2_000);
    }
  });
});

async function openGate(name: string, port: number, stack: AsyncDisposableStack): Promise<Gate> {
  const server = createServer((incoming, outgoing) => {
    gate.requests++;
    if (gate.mode === "away") return; // Never answers.
    if (gate.mode === "refusing") return void outgoing.writeHead(503).end();
    const { method, url: path, headers } = incoming;
    const forward = (): void => {
      const sent = request({ host: "127.0.0.1", port, method, path, headers }, (answer) =>
        answer.pipe(outgoing.writeHead(answer.statusCode ?? 502, answer.headers)),
      );
      incoming.pipe(sent).on("error", (error) => outgoing.destroy(error));
    };
    setTimeout(forward, gate.mode === "slow" ? 5_000 : 0);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  stack.defer(() => server.close().closeAllConnections());
  const env = bucketVariables((server.address() as AddressInfo).port);
  const gate: Gate = { name, env, mode: "open", requests: 0 };
  return gate;
}

async function put(client: EtcdClient, key: string, value: string): Promise<number> {
  const { header } = await client.put(
    { key: encodeUtf8(key), value: encodeUtf8(value) },
    { timeoutMs: LIMIT_MS },
  );
  return header?.revision ?? 0;
}

/** Records each write by its revision. */
async function writeUntilStopped(
  client: EtcdClient,
  writes: Map<number, Write>,
  load: { readonly pauseMs: number; readonly isStopped: boolean },
): Promise<void> {
  const random = seededRandom(2);
  const present = new Set<string>();
  for (let revision = 3; !load.isStopped; await delay(load.pauseMs)) {
    const key = `key-${randomBelow(random, 50)}`;
    const value = present.has(key) && randomBelow(random, 4) === 0 ? undefined : `${revision}`;
    const request = { key: encodeUtf8(key), value: encodeUtf8(value ?? "") };
    const answer = await retryUntil("a write is acknowledged", LIMIT_MS, async () => {
      if (load.isStopped) return undefined;
      return await (value === undefined ? client.deleteRange(request) : client.put(request));
    });
    if (value === undefined) present.delete(key);
    else present.add(key);
    // A write that has timed out may have been applied, too.
    while (revision <= (answer?.header?.revision ?? 0)) {
      writes.set(revision++, { key, value, acknowledgedMs: performance.now() });
    }
  }
}

function keysAt(writes: ReadonlyMap<number, Write>, last: number): Map<string, string> {
  const keys = new Map([["first", "main"]]);
  for (const [revision, { key, value }] of writes) {
    if (revision > last) break;
    if (value === undefined) keys.delete(key);
    else keys.set(key, value);
  }
  return keys;
}

function restoredKeys(source: BackupSource, revision?: number): Promise<Map<string, string>> {
  return withBackup(source, { revision }, async (contents) => {
    const keys = new Map<string, string>();
    for (const { version } of contents.versions()) {
      if (version.version === 0) keys.delete(version.key);
      else keys.set(version.key, decodeUtf8(version.value));
    }
    return keys;
  });
}

function waitForRevision(source: BackupSource, revision: number): Promise<void> {
  return retryUntil(`the backup has revision ${revision}`, LIMIT_MS, async () =>
    expect((await readBackup(source)).revisions.at(-1)?.to).toBe(revision),
  );
}

/** The metric on which the alert for a late backup is based. */
function backupTimesMs(members: readonly StoreProcess[]): Promise<number[]> {
  return Promise.all(
    members.map(async ({ endpoint }) => {
      const metrics = await (await fetch(`http://${endpoint}/metrics`)).text();
      return 1_000 * Number(/^sagong_store_backup_timestamp_seconds (\S+)/m.exec(metrics)?.[1]);
    }),
  );
}

function peakMegabytes(pid: number | undefined): number {
  const [, kilobytes] = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
  return Math.round(Number(kilobytes) / 1_000);
}
