/** Tests users on running members: logins, certificates, watches, leases and followers. */
import { generateKeyPairSync } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { EMPTY_BYTES, encodeUtf8 as bytes } from "@sagong/base";
import type { StoreConfig, StoreUrl } from "@sagong/kv";
import { type Channel, createChannel, RpcError, StatusCode } from "@sagong/rpc";
import { testCertificate } from "@sagong/rpc/testing";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { PermissionType } from "../src/gen/auth.ts";
import {
  AlarmAction,
  AlarmType,
  AuthRoleGrantPermissionRequest,
  AuthService,
  AuthUserAddRequest,
  ClusterService,
  KvService,
  LeaseGrantRequest,
  LeaseService,
  MaintenanceService,
  PutRequest,
  RangeRequest,
  WatchCreateRequest,
  WatchService,
} from "../src/gen/rpc.ts";
import {
  clusterConfigs,
  eventually,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";

const auth = AuthService.methods;
const kv = KvService.methods;
type Metadata = Readonly<Record<string, string>>;

let dir: Awaited<ReturnType<typeof temporaryDir>>;
let members: TestMember[];
const channels: Channel[] = [];

beforeEach(async () => {
  dir = await temporaryDir();
  members = [];
});
afterEach(async () => {
  await Promise.all(channels.splice(0).map((channel) => channel.close()));
  await Promise.all(members.map(stopMember));
  await dir.remove();
});

async function start(count: number, overrides: Partial<StoreConfig> = {}): Promise<Channel> {
  // The lowest bcrypt cost is enough, because these tests are not about the strength of hashes.
  const configs = await clusterConfigs(dir.path, count, { bcryptCost: 4, ...overrides });
  members = await Promise.all(configs.map((config, seed) => startMember(config, { seed })));
  const [first] = members;
  if (!first) throw new Error("no member");
  return first.channel;
}

/** Adds root, and alice, who may read and write `open`. */
async function addUsers(channel: Channel): Promise<void> {
  for (const name of ["root", "alice"]) {
    const user = AuthUserAddRequest.create({ name, password: `${name}'s` });
    await channel.unary(auth.userAdd, user, { timeoutMs: 20_000 });
  }
  await channel.unary(auth.userGrantRole, { user: "root", role: "root" });
  await channel.unary(auth.roleAdd, { name: "opener" });
  const perm = { permType: PermissionType.READWRITE, key: bytes("open"), rangeEnd: EMPTY_BYTES };
  const grant = AuthRoleGrantPermissionRequest.create({ name: "opener", perm });
  await channel.unary(auth.roleGrantPermission, grant);
  await channel.unary(auth.userGrantRole, { user: "alice", role: "opener" });
}

async function logIn(channel: Channel, name: string): Promise<Metadata> {
  const answer = await channel.unary(auth.authenticate, { name, password: `${name}'s` });
  return { token: answer.token };
}

/** "ok", or the text of the refusal. */
async function captureOutcome(call: PromiseLike<unknown>): Promise<string> {
  try {
    await call;
    return "ok";
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    return error.message.replace("etcdserver: ", "");
  }
}

const get = (channel: Channel, key: string, metadata: Metadata = {}, serializable = false) =>
  captureOutcome(
    channel.unary(kv.range, RangeRequest.create({ key: bytes(key), serializable }), { metadata }),
  );
const put = (channel: Channel, key: string, metadata: Metadata = {}) =>
  captureOutcome(channel.unary(kv.put, PutRequest.create({ key: bytes(key) }), { metadata }));

describe("users", () => {
  it("are recognized by every member after one login, even by a lagging member", async () => {
    const channel = await start(3);
    await addUsers(channel);
    await channel.unary(auth.authEnable, {});
    for (let i = 0; i < 10; i++) {
      const alice = await logIn(channel, "alice");
      const others = members.map((member) => get(member.channel, "open", alice, true));
      expect(await Promise.all(others)).toEqual(["ok", "ok", "ok"]);
    }
    const unknown = { token: "abcdefghijklmnop.123456789" };
    expect(await get(channel, "open", unknown)).toBe("invalid auth token");
  });

  it("are authorized on every method, and anonymous callers may only list members and ask whether they must log in", async () => {
    const channel = await start(1);
    await addUsers(channel);
    await channel.unary(auth.authEnable, {});
    const [alice, root] = [await logIn(channel, "alice"), await logIn(channel, "root")];
    const maintenance = MaintenanceService.methods;
    const calls = {
      members: (metadata: Metadata) =>
        channel.unary(ClusterService.methods.memberList, { linearizable: false }, { metadata }),
      authStatus: (metadata: Metadata) => channel.unary(auth.authStatus, {}, { metadata }),
      status: (metadata: Metadata) => channel.unary(maintenance.status, {}, { metadata }),
      hash: (metadata: Metadata) => channel.unary(maintenance.hash, {}, { metadata }),
      defragment: (metadata: Metadata) => channel.unary(maintenance.defragment, {}, { metadata }),
      leases: (metadata: Metadata) =>
        channel.unary(LeaseService.methods.leaseLeases, {}, { metadata }),
      users: (metadata: Metadata) => channel.unary(auth.userList, {}, { metadata }),
    };
    const seen: Record<string, readonly string[]> = {};
    for (const [name, call] of Object.entries(calls)) {
      seen[name] = await Promise.all([{}, alice, root].map((who) => captureOutcome(call(who))));
    }
    const forUsers = ["user name is empty", "ok", "ok"];
    const forRoot = ["user name is empty", "permission denied", "ok"];
    expect(seen).toEqual({
      members: ["ok", "ok", "ok"],
      authStatus: ["ok", "ok", "ok"],
      status: forUsers,
      hash: forRoot,
      defragment: forRoot,
      leases: forUsers,
      users: forRoot,
    });
  });

  it("get the same error as in etcd 3.6 if they lack a permission while an alarm is active", async () => {
    const channel = await start(1);
    await addUsers(channel);
    await channel.unary(MaintenanceService.methods.alarm, {
      action: AlarmAction.ACTIVATE,
      memberId: 0n,
      alarm: AlarmType.CORRUPT,
    });
    await channel.unary(auth.authEnable, {});
    const metadata = await logIn(channel, "alice");
    const answers = await Promise.all([
      put(channel, "closed", metadata),
      captureOutcome(channel.unary(kv.compact, { revision: 1, physical: false }, { metadata })),
      captureOutcome(channel.unary(LeaseService.methods.leaseRevoke, { id: 1n })),
    ]);
    expect(answers).toEqual(["corrupt cluster", "permission denied", "user name is empty"]);
  });

  it("get the token error rather than a no-space error if their token is invalid", async () => {
    const channel = await start(1);
    await addUsers(channel);
    const alarm = { action: AlarmAction.ACTIVATE, memberId: 0n, alarm: AlarmType.NOSPACE };
    await channel.unary(MaintenanceService.methods.alarm, alarm);
    await channel.unary(auth.authEnable, {});
    expect(await put(channel, "open", { token: "abcdefghijklmnop.1" })).toBe("invalid auth token");
  });

  it("can watch keys that they may read, and a denied watch leaves its stream open", async () => {
    const channel = await start(1);
    await addUsers(channel);
    await channel.unary(auth.authEnable, {});
    const call = channel.duplex(WatchService.methods.watch, {
      metadata: await logIn(channel, "alice"),
    });
    const responses = call.responses[Symbol.asyncIterator]();
    const create = async (key: string, rangeEnd = "") => {
      const value = WatchCreateRequest.create({ key: bytes(key), rangeEnd: bytes(rangeEnd) });
      await call.send({ requestUnion: { kind: "createRequest", value } });
      const { value: response } = await responses.next();
      return response;
    };
    const cancelReason = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
    const refused = { created: true, canceled: true, watchId: -1, cancelReason };
    expect(await create("secret")).toMatchObject(refused);
    // GHSA-xg4h-6gfc-h4m8: this range begins at the only permitted key and covers all later keys.
    expect(await create("open", "\0")).toMatchObject(refused);
    expect(await create("open")).toMatchObject({ created: true, canceled: false });
    call.cancel();
  });

  it("can renew only leases whose keys they may write", async () => {
    const channel = await start(1);
    await addUsers(channel);
    const lease = LeaseService.methods;
    for (const [id, key] of [
      [7n, "open"],
      [8n, "secret"],
    ] as const) {
      await channel.unary(lease.leaseGrant, LeaseGrantRequest.create({ id, ttl: 60 }));
      await channel.unary(kv.put, PutRequest.create({ key: bytes(key), lease: id }));
    }
    await channel.unary(auth.authEnable, {});
    const alice = await logIn(channel, "alice");
    const renew = async (id: bigint): Promise<string> => {
      const call = channel.duplex(lease.leaseKeepAlive, { metadata: alice });
      await call.send({ id });
      const answer = await captureOutcome(call.responses[Symbol.asyncIterator]().next());
      call.cancel();
      return answer;
    };
    expect([await renew(7n), await renew(8n)]).toEqual(["ok", "permission denied"]);
    const times = { id: 8n, keys: true };
    expect(
      await captureOutcome(channel.unary(lease.leaseTimeToLive, times, { metadata: alice })),
    ).toBe("permission denied");
    expect(
      await captureOutcome(channel.unary(lease.leaseRevoke, { id: 8n }, { metadata: alice })),
    ).toBe("permission denied");
  });

  it("are identified by signed tokens, which become invalid when permissions change", async () => {
    const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const privateKeyFile = join(dir.path, "key.pem");
    await writeFile(privateKeyFile, privateKey.export({ type: "pkcs8", format: "pem" }));
    const publicKeyFile = join(dir.path, "public.pem");
    await writeFile(publicKeyFile, publicKey.export({ type: "spki", format: "pem" }));
    const channel = await start(1, {
      authToken: { kind: "jwt", method: "ES256", ttlMs: 60_000, privateKeyFile, publicKeyFile },
    });
    await addUsers(channel);
    await channel.unary(auth.authEnable, {});
    const alice = await logIn(channel, "alice");
    expect(await get(channel, "open", alice)).toBe("ok");
    expect(await put(channel, "open", alice)).toBe("ok");
    expect(await put(channel, "secret", { authorization: `Bearer ${alice["token"]}` })).toBe(
      "permission denied",
    );
    const [head, claims = ""] = alice["token"]?.split(".") ?? [];
    const forged = Buffer.from(claims, "base64url").toString().replace("alice", "root");
    const token = `${head}.${Buffer.from(forged).toString("base64url")}.AAAA`;
    expect(await get(channel, "secret", { token })).toBe("invalid auth token");
    const root = await logIn(channel, "root");
    await channel.unary(auth.roleAdd, { name: "another" }, { metadata: root });
    expect(await get(channel, "open", alice)).toBe("revision of auth store is old");
    expect(await get(channel, "open", await logIn(channel, "alice"))).toBe("ok");
  });

  it("are identified by their certificate's common name, but not through a gateway", async () => {
    const certificate = testCertificate("localhost");
    const tls = {
      certFile: join(dir.path, "cert.pem"),
      keyFile: join(dir.path, "key.pem"),
      trustedCaFile: join(dir.path, "cert.pem"),
    };
    await writeFile(tls.certFile, certificate.cert);
    await writeFile(tls.keyFile, certificate.key);
    const https = (url: StoreUrl): StoreUrl => ({
      ...url,
      text: url.text.replace("http:", "https:"),
    });
    const [config] = await clusterConfigs(dir.path, 1, { bcryptCost: 4 });
    if (!config) throw new Error("no config");
    const { listenClientUrls } = config;
    const member = await startMember({
      ...config,
      listenClientUrls: [...listenClientUrls, ...listenClientUrls.map(https)],
      clientTls: tls,
    });
    members = [member];
    const [, endpoint = ""] = member.store.clientUrls;
    const secure = createChannel({ endpoint, tls: { ca: certificate.cert, ...certificate } });
    channels.push(secure);
    await addUsers(member.channel);
    const name = "localhost";
    await secure.unary(
      auth.userAdd,
      AuthUserAddRequest.create({ name, options: { noPassword: true } }),
    );
    await secure.unary(auth.userGrantRole, { user: name, role: "opener" });
    await secure.unary(auth.authEnable, {});
    expect(await get(secure, "open")).toBe("ok");
    expect(await get(secure, "secret")).toBe("permission denied");
    expect(await get(secure, "open", { "grpcgateway-accept": "*/*" })).toBe("user name is empty");
    expect(await get(member.channel, "open")).toBe("user name is empty");
  });

  it("are restored on a member that catches up from a snapshot", async () => {
    const channel = await start(3, { snapshotCount: 10, snapshotCatchUpEntries: 1 });
    const [, , last] = members;
    if (!last) throw new Error("no third member");
    await stopMember(last);
    members.pop();
    await addUsers(channel);
    for (let i = 0; i < 50; i++) await put(channel, "open");
    await channel.unary(auth.authEnable, {});
    const again = await startMember(last.config);
    members.push(again);
    const seen = eventually(async () => {
      const answer = await get(again.channel, "open", {}, true);
      return answer === "user name is empty" || undefined;
    }, "its users are in force");
    await seen;
    expect(await get(again.channel, "open", await logIn(again.channel, "alice"))).toBe("ok");
  });

  it("get etcd's error statuses, and a clear message for an overlong password", async () => {
    const channel = await start(1);
    const tooLong = AuthUserAddRequest.create({ name: "long", password: "é".repeat(40) });
    await expect(channel.unary(auth.userAdd, tooLong)).rejects.toMatchObject({
      code: StatusCode.invalidArgument,
      message: "the password has 80 bytes, expected at most 72",
    });
    const anybody = { name: "root", password: "any" };
    await expect(channel.unary(auth.authenticate, anybody)).rejects.toMatchObject({
      code: StatusCode.failedPrecondition,
      message: "etcdserver: authentication is not enabled",
    });
  });
});
