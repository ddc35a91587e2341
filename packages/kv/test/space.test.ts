/**
 * One full member stops the writes on all members, and all report why. Writes resume automatically
 * when there is space again.
 */
import { encodeUtf8 } from "@sagong/base";
import { afterAll, beforeAll, expect, it } from "vitest";
import {
  AlarmAction,
  AlarmRequest,
  AlarmType,
  CompactionRequest,
  DeleteRangeRequest,
  KvService,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  LeaseService,
  MaintenanceService,
  PutRequest,
  StatusRequest,
} from "../src/gen/rpc.ts";
import {
  clusterConfigs,
  eventually,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";

const NO_SPACE = "RpcError: etcdserver: mvcc: database space exceeded";
const MEBIBYTE = 1024 ** 2;
const kv = KvService.methods;
const { alarm, status } = MaintenanceService.methods;
let dir: Awaited<ReturnType<typeof temporaryDir>>;
let members: TestMember[] = [];

beforeAll(async () => {
  dir = await temporaryDir();
  const configs = await clusterConfigs(dir.path, 3);
  members = await Promise.all(
    configs.map((config, i) =>
      startMember(i === 2 ? { ...config, quotaBackendBytes: 4 * MEBIBYTE } : config, { seed: i }),
    ),
  );
});

afterAll(async () => {
  await Promise.all(members.map(stopMember));
  await dir.remove();
});

const put = ({ channel }: TestMember, name: string, bytes: number) =>
  channel.unary(kv.put, PutRequest.create({ key: encodeUtf8(name), value: new Uint8Array(bytes) }));
const alarmsOf = async ({ channel }: TestMember) =>
  (await channel.unary(alarm, AlarmRequest.create())).alarms;

it("a space alarm rejects writes on all members, and clears when space is freed", async () => {
  const [first, , small] = members;
  if (!first || !small) throw new Error("no members");
  const lease = await first.channel.unary(
    LeaseService.methods.leaseGrant,
    LeaseGrantRequest.create({ ttl: 600 }),
  );
  // Repeated, because a busy machine may not answer in time.
  await eventually(async () => {
    for (let i = 0; i < 8; i++) {
      const refused = await put(small, `key-${i}`, MEBIBYTE).catch((error: unknown) => error);
      if (String(refused) === NO_SPACE) return true;
    }
    return undefined;
  }, "refused");
  const { header } = await small.channel.unary(status, StatusRequest.create());
  const raised = [{ memberId: header?.memberId, alarm: AlarmType.NOSPACE }];
  for (const member of members) {
    await eventually(
      async () => (await alarmsOf(member)).length > 0 || undefined,
      "the alarm is known",
    );
    expect(await alarmsOf(member)).toEqual(raised);
    expect((await member.channel.unary(status, StatusRequest.create())).errors).toEqual([
      `memberID:${header?.memberId} alarm:NOSPACE `,
    ]);
    await expect(put(member, "small", 1)).rejects.toThrow("database space exceeded");
  }

  // An operator may disarm the alarm. The next write that does not fit raises it again.
  const disarm = { action: AlarmAction.DEACTIVATE, memberId: 0n, alarm: AlarmType.NOSPACE };
  // The last accepted write may exceed the quota. Then each measurement raises the alarm, too.
  await eventually(async () => {
    await first.channel.unary(alarm, { ...disarm, memberId: header?.memberId ?? 0n });
    return typeof (await put(first, "small", 1).catch(String)) === "object";
  }, "writes are tried again");
  await expect(put(small, "large", 1.4 * MEBIBYTE)).rejects.toThrow("database space exceeded");
  await eventually(async () => (await alarmsOf(first)).length > 0 || undefined, "raised again");

  await first.channel.unary(LeaseService.methods.leaseRevoke, LeaseRevokeRequest.create(lease));
  const all = DeleteRangeRequest.create({ key: encodeUtf8("key"), rangeEnd: encodeUtf8("kez") });
  const deleted = await first.channel.unary(kv.deleteRange, all);
  const revision = deleted.header?.revision ?? 0;
  await first.channel.unary(kv.compact, CompactionRequest.create({ revision, physical: true }));
  for (const member of members) {
    await eventually(
      () =>
        put(member, "small", 1).then(
          () => true,
          () => undefined,
        ),
      "writes are taken again",
    );
    expect(await alarmsOf(member)).toEqual([]);
  }
}, 60_000);
