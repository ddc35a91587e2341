/**
 * `sagong store --follow` beside a real etcd with TLS and users, under generated writes. The tests
 * are the steps of one move, and run in order. `TEST_ETCD` names another program than Debian's.
 */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeUtf8, randomBelow, seededRandom } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { freePorts } from "@sagong/base/testing";
import {
  AuthService,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  createEtcdClient,
  DeleteRangeRequest,
  type EtcdClient,
  FollowService,
  PutRequest,
  type RequestOp,
} from "@sagong/kv/client";
import { StatusCode } from "@sagong/rpc";
import { afterAll, describe, expect, it } from "vitest";
import { EtcdProcess } from "../support/etcd-process.ts";
import { REPEATS_ALL } from "../support/repetitions.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { writeSelfSignedCertificate } from "../support/self-signed.ts";
import { type Flags, storeCluster, StoreProcess } from "../support/store-process.ts";
import { findTool, type Outcome, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const program = process.env["TEST_ETCD"] ?? findTool("etcd");
const ALL = { key: new Uint8Array(1), rangeEnd: new Uint8Array(1) };
const ETCD_FLAGS = ["--heartbeat-interval=20", "--election-timeout=200", "--bcrypt-cost=4"];
const LIMIT_MS = 60_000;
const auth = AuthService.methods;

const dir = mkdtempSync(join(tmpdir(), "sagong-follow-"));
const random = seededRandom(1);
const etcd = new EtcdProcess();
const members: StoreProcess[] = [];
const clients: EtcdClient[] = [];
let follow: Flags;
let first: StoreProcess;
let source: EtcdClient;
let copy: EtcdClient;

afterAll(async () => {
  await Promise.all(clients.map((client) => client.close()));
  await Promise.all([etcd.stop("SIGKILL"), ...members.map((member) => member.end("SIGKILL"))]);
  rmSync(dir, { recursive: true, force: true });
});

describe.skipIf(!program || !findTool("openssl"))("a store that follows an etcd", () => {
  it("copies keys, leases and users over TLS, and reads what etcd has acknowledged", async () => {
    await startEtcd();
    await writeRandomly(40);
    first = await startFollower("first");
    copy = connect(first.endpoint);
    for (let round = 0; round < 10; round++) {
      await writeRandomly(10);
      await expectSameKeys(copy);
    }
    await expect(copy.put({ key: encodeUtf8("k") })).rejects.toThrow("read-only copy");
    await expect(copy.leaseKeepAliveOnce(1n)).rejects.toThrow("read-only copy");
    await expect(addUser(copy, "eve")).rejects.toThrow("read-only copy");
  });

  it("copies a deletion whose events are larger than a request may be", async () => {
    for (const i of [1, 2, 3]) await source.put({ key: encodeUtf8(`large${i}`.padEnd(800_000)) });
    await source.deleteRange({ key: encodeUtf8("large"), rangeEnd: encodeUtf8("largf") });
    await expectSameKeys(copy);
  });

  it("continues after both sides were killed, and copies compactions and new users", async () => {
    await Promise.all([writeRandomly(40), first.end("SIGKILL")]);
    const download = join(first.dataDir, "followed.db.part");
    writeFileSync(download, "the download of a killed member");
    await first.start();
    expect(existsSync(download)).toBe(false);
    await expectSameKeys(copy);
    await etcd.restart();
    await retryUntil("etcd is connected", LIMIT_MS, () => addUser(source, "alice"));
    const revision = await writeRandomly(40);
    await expectSameKeys(copy);
    await source.compact({ revision: revision - 10 });
    await retryUntil("the poll has run", LIMIT_MS, async () => {
      await connect(first.endpoint, "alice", "alice").status();
      await expect(copy.range({ ...ALL, revision: revision - 11 })).rejects.toThrow("compacted");
    });
    expect((await kv(first, "follow", "compare")).stdout).toContain("have the same keys");
  });

  it("continues if etcd was compacted at the first revision that the store lacks", async () => {
    // An expiry would make another revision.
    for (const { id } of (await source.leaseLeases()).leases) {
      await source.leaseRevoke(id).catch((error: unknown) => {
        if (!String(error).includes("lease not found")) throw error;
      });
    }
    await expectSameKeys(copy);
    await first.end("SIGKILL");
    const { header } = await source.put({ key: encodeUtf8("next") });
    await source.compact({ revision: header?.revision ?? 0, physical: true });
    await first.start();
    await expectSameKeys(copy);
  });

  it("stops with an explanation if etcd has compacted revisions that it lacks", async () => {
    const late = await startFollower("late");
    await late.end("SIGKILL");
    const revision = await writeRandomly(20);
    await expectSameKeys(copy);
    await source.compact({ revision });
    late.spawn();
    expect(await late.exited).toBe(1);
    expect(late.output).toContain(`etcd has compacted its history up to revision ${revision}`);
  });

  it("names the flags for a login if etcd requires one", async () => {
    const flags = { follow: `http://${etcd.endpoint}` };
    const [member] = await storeCluster(join(dir, "anonymous"), { count: 1, flags });
    member?.spawn();
    expect(await member?.exited).toBe(1);
    expect(member?.output).toContain("expected --follow-user and --follow-password-file");
  });

  it("refuses to compare or promote while etcd is down, without retries, and names --force", async () => {
    await etcd.restart(async () => {
      const [compared, promoted, fenced] = await Promise.all([
        kv(first, "follow", "compare"),
        kv(first, "follow", "promote"),
        copy.call(FollowService.methods.fence, { memberId: 1n }).catch((error: unknown) => error),
      ]);
      expect(compared.stderr).toContain("the store cannot reach the etcd at https:");
      expect(promoted.stderr).toMatch(/cannot ask the etcd at https:.*add --force/);
      expect(fenced).toMatchObject({ code: StatusCode.failedPrecondition });
    });
    await retryUntil("etcd is connected", LIMIT_MS, () => expectSameKeys(copy));
  });

  it("refuses a promotion without a command that stops etcd", async () => {
    expect((await kv(first, "follow", "promote")).stderr).toContain("add --allow-stale-reads");
    await writeRandomly(1);
  });

  it("lets etcd accept writes again if the command of a promotion fails", async () => {
    const outcome = await kv(first, "follow", "promote", "--", "false");
    expect(outcome.stderr).toContain("not promoted, and etcd accepts writes again");
    await writeRandomly(10);
    expect((await kv(first, "follow", "status")).stdout).toMatch(/^following https:/);
  });

  it("does not claim that etcd accepts writes while the fence of an earlier promotion stays", async () => {
    const interrupted = { memberId: 1n };
    await copy.call(FollowService.methods.fence, interrupted);
    const outcome = await kv(first, "follow", "promote", "--", "false");
    expect(outcome.stderr).toMatch(/etcd still refuses writes .*another CORRUPT alarm/);
    await copy.call(FollowService.methods.unfence, interrupted);
    await writeRandomly(1);
  });

  // A store accepts a third member only after the second has been connected for some seconds.
  it.skipIf(!REPEATS_ALL)(
    "grows to three members, and keeps following when its leader changes",
    async () => {
      const [second] = [await addMember("second"), await addMember("third")];
      await first.end("SIGTERM");
      copy = connect(second.endpoint);
      await writeRandomly(20);
      await retryUntil("the next leader copies", LIMIT_MS, () => expectSameKeys(copy));
      await first.start();
    },
  );

  it("loses no acknowledged write and no event when it is promoted under load", async () => {
    const password = AuthUserChangePasswordRequest.create({ name: "alice", password: "new" });
    await source.call(auth.userChangePassword, password);
    const keyless = await source.leaseGrant({ ttl: 777 });
    const startRevision = await writeRandomly(5);
    const watch = copy.watch({ ...ALL, startRevision });
    const refusal = writeRandomly(Infinity).catch((error: unknown) => String(error));
    const outcome = await kv(first, "follow", "promote", "--allow-stale-reads");
    expect(outcome.stdout + outcome.stderr).toContain("the store is writable");
    expect(await refusal).toContain("corrupt cluster");
    const last = (await source.range(ALL)).header?.revision ?? 0;
    const { state } = await copy.call(FollowService.methods.status, {});
    expect(state?.promotedAt).toBe(last);
    expect((await copy.range({ ...ALL, revision: last })).kvs).toEqual(
      (await source.range(ALL)).kvs,
    );
    expect((await copy.leaseTimeToLive({ id: keyless.id })).grantedTtl).toBe(777);
    await connect(first.endpoint, "alice", "new").status();

    const key = encodeUtf8("after");
    const written = await putWithShortLease(copy, { key }, 1);
    const seen = new Set<number>();
    for await (const { events } of watch) {
      for (const { kv: pair } of events) seen.add(pair?.modRevision ?? 0);
      // Only the expiry of a lease makes a later revision.
      if (seen.has(written + 1)) break;
    }
    expect([...seen]).toEqual(Array.from(seen, (_, i) => startRevision + i));
  });
});

/** The test uses etcd's plain port, and the store its TLS port, which demands a certificate. */
async function startEtcd(): Promise<void> {
  const { cert, key } = await writeSelfSignedCertificate(dir, "etcd", "IP:127.0.0.1");
  const secure = `https://127.0.0.1:${(await freePorts(1))[0]}`;
  await etcd.start(program ?? "", (endpoint) => [
    ...ETCD_FLAGS,
    `--listen-client-urls=http://${endpoint},${secure}`,
    `--cert-file=${cert}`,
    `--key-file=${key}`,
    `--trusted-ca-file=${cert}`,
  ]);
  source = connect(etcd.endpoint);
  await addUser(source, "root");
  await source.call(auth.roleAdd, { name: "root" });
  await source.call(auth.userGrantRole, { user: "root", role: "root" });
  await source.call(auth.authEnable, {});
  writeFileSync(join(dir, "password"), "root\n");
  follow = {
    "heartbeat-interval": 20,
    "election-timeout": 500,
    follow: secure,
    "follow-cacert": cert,
    "follow-cert": cert,
    "follow-key": key,
    "follow-user": "root",
    "follow-password-file": join(dir, "password"),
  };
}

async function newMember(name: string): Promise<StoreProcess> {
  const [member] = await storeCluster(join(dir, name), { count: 1, flags: follow });
  if (!member) throw new Error("no member");
  return member;
}

async function startFollower(name: string): Promise<StoreProcess> {
  const member = await newMember(name);
  members.push(member);
  await member.start();
  return member;
}

async function addMember(name: string): Promise<StoreProcess> {
  const { endpoint, flags } = await newMember(name);
  const url = `--peer-urls=${flags["listen-peer-urls"]}`;
  const cluster = await retryUntil(`${name} is added`, LIMIT_MS, async () => {
    const { stdout, stderr } = await kv(first, "member", "add", name, url);
    const found = /ETCD_INITIAL_CLUSTER="(.*)"/.exec(stdout)?.[1];
    if (found === undefined) throw new Error(stderr);
    return found;
  });
  const joins = { name, "initial-cluster": cluster, "initial-cluster-state": "existing" };
  const member = new StoreProcess(name, endpoint, { ...flags, ...joins });
  members.push(member);
  await member.start();
  return member;
}

function connect(endpoint: string, name = "root", password = "root"): EtcdClient {
  const options = { endpoints: [`http://${endpoint}`], user: { name, password } };
  const client = createEtcdClient(options, { clock: realClock() });
  clients.push(client);
  return client;
}

function kv({ endpoint }: StoreProcess, ...words: readonly string[]): Promise<Outcome> {
  const flags = [`--endpoints=${endpoint}`, "--user=root:root"];
  return run(process.execPath, [SAGONG, "kv", ...flags, ...words]);
}

async function addUser(client: EtcdClient, name: string): Promise<void> {
  const user = { name, password: name, options: { noPassword: false } };
  await client.call(auth.userAdd, AuthUserAddRequest.create(user));
}

/** Reads at etcd's current revision. That fails unless the store waits for the revision. */
async function expectSameKeys(client: EtcdClient): Promise<void> {
  const { header, kvs } = await source.range(ALL);
  expect((await client.range({ ...ALL, revision: header?.revision ?? 0 })).kvs).toEqual(kvs);
}

/** Returns the revision of the put. Grants another lease if the TTL has passed before the put. */
async function putWithShortLease(
  client: EtcdClient,
  request: Partial<PutRequest>,
  ttl: number,
): Promise<number> {
  for (;;) {
    const endMs = performance.now() + ttl * 1_000;
    const { id: lease } = await client.leaseGrant({ ttl });
    try {
      return (await client.put({ ...request, lease })).header?.revision ?? 0;
    } catch (error) {
      if (performance.now() < endMs || !String(error).includes("lease not found")) throw error;
    }
  }
}

/** Writes to etcd, and returns its revision. */
async function writeRandomly(count: number): Promise<number> {
  for (let i = 0; i < count; i++) {
    const at = 10 + randomBelow(random, 30);
    const keyAt = (offset: number): Uint8Array => encodeUtf8(`key${at + offset}`);
    const value = encodeUtf8(`value${random.nextUint32()}`);
    const range = DeleteRangeRequest.create({ key: keyAt(0), rangeEnd: keyAt(3) });
    const put = (offset: number): RequestOp => ({
      request: { kind: "requestPut", value: PutRequest.create({ key: keyAt(offset), value }) },
    });
    const deletion: RequestOp = { request: { kind: "requestDeleteRange", value: range } };
    const choice = randomBelow(random, 6);
    if (choice === 0) await source.deleteRange(range);
    else if (choice === 1) await source.txn({ success: [put(7), deletion, put(4)] });
    else if (choice === 2) await source.put({ key: keyAt(0), value });
    else if (choice === 3) await putWithShortLease(source, { key: keyAt(0), value }, 2);
    else {
      // The lease lives long, or is revoked at once.
      const { id: lease } = await source.leaseGrant({ ttl: 600 });
      await source.put({ key: keyAt(0), value, lease });
      if (choice === 5) await source.leaseRevoke(lease);
    }
  }
  return (await source.range(ALL)).header?.revision ?? 0;
}
