/**
 * A busy leader delays appends to one of two idle followers, and stops delaying when a client uses
 * that follower.
 */
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  HashKVRequest,
  KvService,
  MaintenanceService,
  PutRequest,
  RangeRequest,
} from "../src/gen/rpc.js";
import {
  clusterConfigs,
  eventually,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.js";

/**
 * A follower counts as delayed if it lacks this many committed entries. Fewer entries than this are
 * ever in flight to a follower.
 */
const LATE_ENTRIES = 8;

let dir: Awaited<ReturnType<typeof temporaryDir>>;
let members: TestMember[] = [];
let leader: TestMember;

const { put, range } = KvService.methods;
const { hashKv } = MaintenanceService.methods;

/** Writes sequentially through the leader until `found` returns a value. */
async function writeUntil<T>(found: () => T | undefined): Promise<{ found: T; last: number }> {
  let last = 0;
  const result = await eventually(async () => {
    for (let i = 0; i < 50; i++) {
      last++;
      const request = { key: encodeUtf8("counter"), value: encodeUtf8(`${last}`) };
      await leader.channel.unary(put, PutRequest.create(request), { timeoutMs: 10_000 });
      const value = found();
      if (value !== undefined) return value;
    }
    return undefined;
  }, "a follower is told late");
  return { found: result, last };
}

function findLaggingFollower(): TestMember | undefined {
  const { commitIndex } = leader.store.status();
  return members.find(({ store }) => store.status().lastIndex <= commitIndex - LATE_ENTRIES);
}

beforeAll(async () => {
  dir = await temporaryDir();
  const configs = await clusterConfigs(dir.path, 3);
  members = await Promise.all(configs.map((config, i) => startMember(config, { seed: i + 1 })));
  leader = await eventually(
    () => members.find(({ store }) => store.status().role === "leader"),
    "a leader is elected",
  );
}, 20_000);

afterAll(async () => {
  await Promise.all(members.map(stopMember));
  await dir.remove();
}, 20_000);

describe("a cluster in which only the leader has clients", () => {
  it("acknowledges writes without waiting for one follower, and replicates to that follower soon after", async () => {
    const { found, last } = await writeUntil(findLaggingFollower);
    expect(found).not.toBe(leader);
    // The delayed entries are sent even without further writes or reads.
    await eventually(
      () =>
        new Set(members.map(({ store }) => store.status().appliedIndex)).size === 1 || undefined,
      "all have what was written",
    );
    const request = RangeRequest.create({ key: encodeUtf8("counter"), serializable: true });
    const { kvs } = await found.channel.unary(range, request);
    expect(kvs.map(({ value }) => decodeUtf8(value))).toEqual([`${last}`]);
    const hashes = await Promise.all(
      members.map(({ channel }) => channel.unary(hashKv, HashKVRequest.create({ revision: 0 }))),
    );
    expect(new Set(hashes.map(({ hash }) => hash)).size).toBe(1);
  }, 30_000);

  it("updates the lagging follower at once for a read, so the read sees all acknowledged writes", async () => {
    const { found, last } = await writeUntil(findLaggingFollower);
    const { kvs } = await found.channel.unary(
      range,
      RangeRequest.create({ key: encodeUtf8("counter") }),
      { timeoutMs: 10_000 },
    );
    expect(kvs.map(({ value }) => decodeUtf8(value))).toEqual([`${last}`]);
  }, 30_000);
});
