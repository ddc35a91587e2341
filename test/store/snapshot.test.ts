/**
 * Backups as an operator makes them: saved from a running store, inspected, and restored with
 * Sagong and with etcd.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import {
  CompactionRequest,
  KvService,
  LeaseGrantRequest,
  LeaseLeasesRequest,
  LeaseService,
  PutRequest,
  RangeRequest,
} from "@sagong/kv/testing";
import { type Channel, createChannel } from "@sagong/rpc";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { EtcdProcess } from "../support/etcd-process.ts";
import { storeCluster, StoreProcess } from "../support/store-process.ts";
import { findTool, type Outcome, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { SAGONG } from "../support/sagong-program.ts";

const OPTIONS = { timeoutMs: 10_000 } as const;
const EVERYTHING = { key: new Uint8Array(1), rangeEnd: new Uint8Array(1) };
const LIMIT_MS = 100_000;
const LAST_REVISION = 302;

const dir = mkdtempSync(join(tmpdir(), "sagong-snapshot-"));
const file = join(dir, "backup.db");
const running: StoreProcess[] = [];
let saved: unknown;

beforeAll(async () => {
  const [member] = await storeCluster(join(dir, "original"), { count: 1 });
  if (!member) throw new Error("no member");
  running.push(member);
  await member.start();
  await withChannel(member.endpoint, writeTestData);
  saved = await withChannel(member.endpoint, stateOf);
  const outcome = await sagong("snapshot", "save", file, "--endpoints", member.endpoint);
  if (outcome.stdout !== `Snapshot saved at ${file}\n`) throw new Error(outcome.stderr);
  await member.end("SIGTERM");
});
afterAll(async () => {
  await Promise.all(running.map((member) => member.end("SIGKILL")));
  rmSync(dir, { recursive: true, force: true });
});

describe("a snapshot file", () => {
  it("restores all data to three members, and recovers the store after two members are lost", async () => {
    const members = await storeCluster(join(dir, "restored"), { count: 3 });
    running.push(...members);
    await Promise.all(members.map((member) => restore(member)));
    await Promise.all(members.map((member) => member.start()));
    for (const { endpoint } of members) {
      expect(await withChannel(endpoint, stateOf)).toEqual(saved);
    }
    const [survivor, ...lost] = members;
    if (!survivor) throw new Error("no member");
    await withChannel(survivor.endpoint, (channel) => put(channel, "last", 1));
    await Promise.all(members.map((member) => member.end("SIGKILL")));
    for (const { dataDir } of lost) rmSync(dataDir, { recursive: true });
    const flags = { ...survivor.flags, "force-new-cluster": "true" };
    const alone = new StoreProcess(survivor.name, survivor.endpoint, flags);
    running.push(alone);
    await alone.start();
    await withChannel(alone.endpoint, async (channel) => {
      expect(await keysOf(channel)).toContain("last");
      await put(channel, "alone", 1);
    });
    await alone.end("SIGKILL");
    // The restored member stays a separate cluster, even with its old flags.
    await survivor.start();
    expect(await withChannel(survivor.endpoint, keysOf)).toContain("alone");
  });

  it("keeps a member out that was restored from another file, or by an earlier restore", async () => {
    const members = await storeCluster(join(dir, "mixed"), { count: 3 });
    running.push(...members);
    const [first, second, odd] = members;
    if (!first || !second || !odd) throw new Error("no member");
    const restart = async (member: StoreProcess, from: string): Promise<void> => {
      await member.end("SIGKILL");
      rmSync(member.dataDir, { recursive: true, force: true });
      await restore(member, from);
      await member.start();
    };
    const expectRefusal = (why: string): Promise<void> =>
      retryUntil("a member is refused", LIMIT_MS, async () => {
        for (const { output } of members) expect(output).toContain(why);
      });
    await Promise.all([first, second].map((member) => restart(member, file)));
    await withChannel(first.endpoint, (channel) => put(channel, "later", 1));
    const later = join(dir, "later.db");
    await sagong("snapshot", "save", later, "--endpoints", first.endpoint);
    await restart(odd, later);
    await expectRefusal("do not come from the same takeover, snapshot");
    await restart(odd, file);
    expect(await withChannel(odd.endpoint, keysOf)).toContain("later");

    await Promise.all([first, second].map((member) => member.end("SIGKILL")));
    await Promise.all([first, second].map((member) => restart(member, file)));
    await expectRefusal("was taken over or restored twice");
    expect(await withChannel(first.endpoint, stateOf)).toEqual(saved);
  });

  const [etcd, etcdctl] = [findTool("etcd"), findTool("etcdctl")];
  it.skipIf(!etcd || !etcdctl)(
    "is compatible with etcd: its tools read it, and etcd starts from it",
    async () => {
      const env = { ETCDCTL_API: "3" };
      const theirs = await run(etcdctl ?? "", ["snapshot", "status", file, "-w", "json"], { env });
      const ours = await sagong("snapshot", "status", file, "-w", "json");
      expect(JSON.parse(ours.stdout)).toMatchObject({ revision: LAST_REVISION });
      expect(ours.stdout).toBe(theirs.stdout);
      const dataDir = join(dir, "etcd");
      const args = ["snapshot", "restore", file, `--data-dir=${dataDir}`];
      expect(await run(etcdctl ?? "", args, { env })).toMatchObject({ code: 0 });
      const original = new EtcdProcess();
      try {
        await original.start(etcd ?? "", [`--data-dir=${dataDir}`]);
        expect(await withChannel(original.endpoint, stateOf)).toEqual(saved);
      } finally {
        await original.stop();
      }
    },
  );
});

/** Makes 301 writes and a compaction that removes some of them. One key has a lease. */
async function writeTestData(channel: Channel): Promise<void> {
  const lease = LeaseGrantRequest.create({ id: 77n, ttl: 3_600 });
  await channel.unary(LeaseService.methods.leaseGrant, lease, OPTIONS);
  await put(channel, "leased", 3, 77n);
  for (let i = 0; i < 300; i++) await put(channel, `key-${i % 120}`, 10 * i);
  const compaction = CompactionRequest.create({ revision: 150 });
  await channel.unary(KvService.methods.compact, compaction, OPTIONS);
}

/** Everything that clients can read, at the oldest and at the last revision. */
async function stateOf(channel: Channel): Promise<unknown> {
  const at = async (revision: number): Promise<unknown> => {
    const request = RangeRequest.create({ ...EVERYTHING, revision });
    const { header, kvs } = await channel.unary(KvService.methods.range, request, OPTIONS);
    return { revision: header?.revision, kvs };
  };
  const request = LeaseLeasesRequest.create();
  const { leases } = await channel.unary(LeaseService.methods.leaseLeases, request, OPTIONS);
  return { oldest: await at(150), last: await at(0), leases };
}

function put(channel: Channel, key: string, size: number, lease = 0n): Promise<unknown> {
  const request = { key: encodeUtf8(key), value: new Uint8Array(size).fill(size), lease };
  return channel.unary(KvService.methods.put, PutRequest.create(request), OPTIONS);
}

async function keysOf(channel: Channel): Promise<string[]> {
  const request = RangeRequest.create({ ...EVERYTHING, keysOnly: true });
  const { kvs } = await channel.unary(KvService.methods.range, request, OPTIONS);
  return kvs.map(({ key }) => decodeUtf8(key));
}

async function restore({ name, flags }: StoreProcess, from = file): Promise<void> {
  const settings = ["name", "data-dir", "initial-cluster", "initial-advertise-peer-urls"].map(
    (flag) => `--${flag}=${flags[flag]}`,
  );
  const { code, stderr } = await sagong("snapshot", "restore", from, ...settings);
  if (code !== 0) throw new Error(`${name}: ${stderr}`);
}

async function withChannel<T>(endpoint: string, use: (channel: Channel) => Promise<T>): Promise<T> {
  const channel = createChannel({ endpoint: `http://${endpoint}` });
  try {
    return await use(channel);
  } finally {
    await channel.close();
  }
}

function sagong(...words: readonly string[]): Promise<Outcome> {
  return run(process.execPath, [SAGONG, "kv", ...words], { cwd: dir });
}
