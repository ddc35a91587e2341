/**
 * Tests how every API of the client port guards the control plane's keys from clients without a
 * certificate.
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { encodeUtf8 as bytes, decodeUtf8 as text, prefixEnd } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { StoreUrl } from "@sagong/kv";
import {
  AlarmAction,
  AlarmRequest,
  AlarmType,
  Compare,
  CompareResult,
  createEtcdClient,
  MaintenanceService,
  PutRequest,
  type RequestOp,
  SortOrder,
  SortTarget,
  type EtcdClient,
  type EtcdClientOptions,
} from "@sagong/kv/client";
import { TRANSPORTS } from "@sagong/rpc";
import { testCertificate } from "@sagong/rpc/testing";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import {
  clusterConfigs,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";

const CERTIFICATE = testCertificate("localhost");
const SECRET = "/registry/secrets/default/a";
const ALL = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
const DENIED = { message: "etcdserver: permission denied", code: 7 };
const https = (url: StoreUrl): StoreUrl => ({ ...url, text: url.text.replace("http:", "https:") });

describe.each(TRANSPORTS)("guarded keys, over %s", (transport) => {
  let dir: Awaited<ReturnType<typeof temporaryDir>>;
  let member: TestMember;
  let plain: EtcdClient;
  let known: EtcdClient;
  const clients: EtcdClient[] = [];

  const connect = (options: EtcdClientOptions): EtcdClient => {
    const client = createEtcdClient({ transport, ...options }, { clock: realClock() });
    clients.push(client);
    return client;
  };

  beforeAll(async () => {
    dir = await temporaryDir();
    const tls = {
      certFile: join(dir.path, "cert.pem"),
      keyFile: join(dir.path, "key.pem"),
      trustedCaFile: join(dir.path, "cert.pem"),
    };
    await writeFile(tls.certFile, CERTIFICATE.cert);
    await writeFile(tls.keyFile, CERTIFICATE.key);
    const [config] = await clusterConfigs(dir.path, 1, { transport });
    if (!config) throw new Error("no config");
    member = await startMember({
      ...config,
      listenClientUrls: [...config.listenClientUrls, ...config.listenClientUrls.map(https)],
      listenPeerUrls: config.listenPeerUrls.map(https),
      clientTls: tls,
      peerTls: tls,
      guardedPrefix: "/registry/",
    });
    const [plainUrl = "", secureUrl = ""] = member.store.clientUrls;
    plain = connect({ endpoints: [plainUrl] });
    known = connect({ endpoints: [secureUrl], tls: { ca: CERTIFICATE.cert, ...CERTIFICATE } });
  });
  afterAll(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await stopMember(member);
    await dir.remove();
  });
  beforeEach(async () => {
    await known.deleteRange(ALL, { timeoutMs: 10_000 });
    for (const key of ["a", SECRET, "/registry/pods/p", "z"]) {
      await known.put({ key: bytes(key), value: bytes(`${key}'s`) });
    }
  });

  const keysOf = ({ kvs }: { kvs: readonly { readonly key: Uint8Array }[] }): string[] =>
    kvs.map(({ key }) => text(key));

  it("only clients with access to the keys can raise or clear alarms", async () => {
    const { alarm } = MaintenanceService.methods;
    const raise = AlarmRequest.create({
      action: AlarmAction.ACTIVATE,
      memberId: 1n,
      alarm: AlarmType.CORRUPT,
    });
    const disarm = { ...raise, action: AlarmAction.DEACTIVATE };
    await expect(plain.call(alarm, raise)).rejects.toMatchObject(DENIED);
    expect((await plain.call(alarm, disarm)).alarms).toEqual([]);
    await known.call(alarm, raise);
    await expect(plain.call(alarm, disarm)).rejects.toMatchObject(DENIED);
    expect((await known.call(alarm, disarm)).alarms).toHaveLength(1);
  });

  it("are accessible to clients with a certificate and to in-process clients", async () => {
    const local = connect({ channels: [member.store.memoryChannel()] });
    for (const client of [known, local]) {
      expect(keysOf(await client.range(ALL))).toEqual(["/registry/pods/p", SECRET, "a", "z"]);
      await client.put({ key: bytes(SECRET) });
    }
  });

  it("are omitted from a RangeStream that covers them", async () => {
    const keys: string[] = [];
    for await (const part of plain.rangeStream(ALL)) keys.push(...keysOf(part));
    expect(keys).toEqual(["a", "z"]);
    const named = plain.rangeStream({ key: bytes(SECRET) })[Symbol.asyncIterator]();
    await expect(named.next()).rejects.toThrow("permission denied");
  });

  it("are omitted from a Range response that covers them", async () => {
    const all = await plain.range(ALL);
    expect(keysOf(all)).toEqual(["a", "z"]);
    expect(all).toMatchObject({ count: 2, more: false });
    const limited = await plain.range({ ...ALL, limit: 1, sortOrder: SortOrder.DESCEND });
    expect(keysOf(limited)).toEqual(["z"]);
    expect(limited).toMatchObject({ count: 2, more: true });
    const newest = { ...ALL, sortOrder: SortOrder.DESCEND, sortTarget: SortTarget.MOD };
    expect(keysOf(await plain.range(newest))).toEqual(["z", "a"]);
    expect((await plain.range({ ...ALL, countOnly: true })).count).toBe(2);
  });

  it("cannot be read, written, deleted or compared by name", async () => {
    const key = bytes(SECRET);
    const put: RequestOp = { request: { kind: "requestPut", value: PutRequest.create({ key }) } };
    const compare = Compare.create({ key, result: CompareResult.GREATER });
    for (const call of [
      plain.range({ key }),
      plain.range({ key, serializable: true }),
      plain.range({ key: bytes("/registry/"), rangeEnd: prefixEnd(bytes("/registry/")) }),
      plain.put({ key }),
      plain.deleteRange({ key }),
      plain.txn({ success: [put] }),
      plain.txn({ compare: [compare] }),
    ]) {
      await expect(call).rejects.toMatchObject(DENIED);
    }
    expect(text((await known.range({ key })).kvs[0]?.value ?? key)).toBe(`${SECRET}'s`);
  });

  it("survive a delete of all keys", async () => {
    const { header } = await plain.range(ALL);
    const deleted = await plain.deleteRange({ ...ALL, prevKv: true });
    expect(keysOf({ kvs: deleted.prevKvs })).toEqual(["a", "z"]);
    expect(deleted).toMatchObject({
      deleted: 2,
      header: { revision: (header?.revision ?? 0) + 1 },
    });
    expect(keysOf(await known.range(ALL))).toEqual(["/registry/pods/p", SECRET]);
  });

  it("produce no live or historical events for a watch of all keys", async () => {
    const { header } = await plain.range(ALL);
    const startRevision = (header?.revision ?? 0) - 3;
    const end = new AbortController();
    const watch = plain.watch({ ...ALL, startRevision, prevKv: true, signal: end.signal });
    await known.put({ key: bytes(SECRET), value: bytes("new") });
    await known.put({ key: bytes("z"), value: bytes("new") });
    const seen: string[] = [];
    for await (const { events } of watch) {
      seen.push(
        ...events.map(({ kv, prevKv }) => `${text(kv?.key ?? Uint8Array.of())} ${!!prevKv}`),
      );
      if (seen.length >= 3) end.abort();
    }
    expect(seen).toEqual(["a false", "z false", "z true"]);
  });

  it("cannot be watched by name, and the stream reports why", async () => {
    const watch = plain.watch({ key: bytes(SECRET) });
    await expect(watch[Symbol.asyncIterator]().next()).rejects.toThrow("permission denied");
  });

  it("cannot be exposed through the leases of privileged clients", async () => {
    const { id } = await known.leaseGrant({ ttl: 60 });
    const calls = () => [
      plain.leaseRevoke(id),
      plain.leaseKeepAliveOnce(id),
      plain.leaseTimeToLive({ id }),
      plain.put({ key: bytes("b"), lease: id }),
      plain.leaseGrant({ id, ttl: 60 }),
    ];
    // The lease is guarded even before a key is attached to it.
    await Promise.all(calls().map((call) => expect(call).rejects.toMatchObject(DENIED)));
    await known.put({ key: bytes(SECRET), lease: id });
    await Promise.all(calls().map((call) => expect(call).rejects.toMatchObject(DENIED)));
    const ids = async (client: EtcdClient) => (await client.leaseLeases()).leases.map((l) => l.id);
    expect(await ids(plain)).not.toContain(id);
    expect(await ids(known)).toContain(id);
    expect((await known.leaseKeepAliveOnce(id)).ttl).toBe(60);
    expect((await known.leaseTimeToLive({ id, keys: true })).keys.map(text)).toEqual([SECRET]);
    await known.leaseRevoke(id);
    expect(keysOf(await known.range(ALL))).not.toContain(SECRET);
  });

  it("make a lease inaccessible to unprivileged clients once they are attached to that lease", async () => {
    const { id } = await plain.leaseGrant({ ttl: 60 });
    await plain.put({ key: bytes("b"), lease: id });
    expect((await plain.leaseTimeToLive({ id, keys: true })).keys.map(text)).toEqual(["b"]);
    await known.put({ key: bytes(SECRET), lease: id });
    await expect(plain.leaseRevoke(id)).rejects.toMatchObject(DENIED);
    await expect(plain.leaseTimeToLive({ id, keys: true })).rejects.toMatchObject(DENIED);
    await known.leaseRevoke(id);
  });

  it("are excluded from the hashes that unprivileged clients get", async () => {
    const hash = async (client: EtcdClient) => (await client.hashKv({})).hash;
    const [before, beforeKnown] = [await hash(plain), await hash(known)];
    await known.put({ key: bytes(SECRET), value: bytes("guess") });
    expect(await hash(plain)).toBe(before);
    expect(await hash(known)).not.toBe(beforeKnown);
  });

  it("do not affect other keys", async () => {
    const put = await plain.put({ key: bytes("b"), value: bytes("1"), prevKv: true });
    expect(put.header?.revision).toBeGreaterThan(0);
    const op: RequestOp = {
      request: { kind: "requestPut", value: PutRequest.create({ key: bytes("b") }) },
    };
    const compare = Compare.create({ key: bytes("b"), result: CompareResult.GREATER });
    expect((await plain.txn({ compare: [compare], success: [op] })).succeeded).toBe(true);
    expect((await plain.status()).version).toMatch(/^3\./);
    expect((await plain.memberList()).members).toHaveLength(1);
  });
});
