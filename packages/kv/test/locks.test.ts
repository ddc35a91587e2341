/**
 * Tests etcd's Lock and Election services with plain calls, as programs without a client library
 * make them.
 */
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import { RpcError, StatusCode } from "@sagong/rpc";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CampaignRequest, ElectionService, LeaderRequest } from "../src/gen/election.ts";
import { LockRequest, LockService } from "../src/gen/lock.ts";
import { KvService, LeaseGrantRequest, LeaseService, RangeRequest } from "../src/gen/rpc.ts";
import {
  clusterConfigs,
  eventually,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";

let dir: Awaited<ReturnType<typeof temporaryDir>>;
let member: TestMember;

beforeAll(async () => {
  dir = await temporaryDir();
  const [config] = await clusterConfigs(dir.path, 1, { guardedPrefix: "/registry/" });
  if (!config) throw new Error("no config");
  member = await startMember(config);
});

afterAll(async () => {
  await stopMember(member);
  await dir.remove();
});

const locks = LockService.methods;
const elections = ElectionService.methods;

async function newLease(): Promise<bigint> {
  const request = LeaseGrantRequest.create({ ttl: 60 });
  return (await member.channel.unary(LeaseService.methods.leaseGrant, request)).id;
}

async function lock(name: string, options: { lease?: bigint; signal?: AbortSignal } = {}) {
  const { lease = await newLease(), ...rest } = options;
  const request = LockRequest.create({ name: encodeUtf8(name), lease });
  return member.channel.unary(locks.lock, request, rest);
}

function countLockKeys(name: string): Promise<number> {
  const [key, rangeEnd] = [encodeUtf8(`${name}/`), encodeUtf8(`${name}0`)];
  const request = RangeRequest.create({ key, rangeEnd, countOnly: true });
  return member.channel.unary(KvService.methods.range, request).then(({ count }) => count);
}

function waitForKeyCount(name: string, count: number): Promise<true> {
  return eventually(
    async () => (await countLockKeys(name)) === count || undefined,
    `${count} in line`,
  );
}

const textOf = (error: unknown) =>
  error instanceof RpcError && error.code === StatusCode.unknown ? error.message : error;

describe("Lock", () => {
  it("is granted to one waiter at a time, in arrival order", async () => {
    const order: string[] = [];
    const first = await lock("door");
    const others = ["second", "third"].map(async (name, i) => {
      await waitForKeyCount("door", i + 1);
      const { key } = await lock("door");
      order.push(name);
      await member.channel.unary(locks.unlock, { key });
    });
    await waitForKeyCount("door", 3);
    expect(order).toEqual([]);
    await member.channel.unary(locks.unlock, { key: first.key });
    await Promise.all(others);
    expect(order).toEqual(["second", "third"]);
    expect(await countLockKeys("door")).toBe(0);
  });

  it("is granted again to the lease that holds it, and its key ends with the lease ID", async () => {
    const lease = await newLease();
    const { key } = await lock("again", { lease });
    expect(decodeUtf8(key)).toBe(`again/${lease.toString(16)}`);
    expect((await lock("again", { lease })).key).toEqual(key);
  });

  it("removes a waiter that cancels", async () => {
    await lock("left");
    const leaving = new AbortController();
    const waits = lock("left", { signal: leaving.signal }).catch(() => "left");
    await waitForKeyCount("left", 2);
    leaving.abort();
    expect(await waits).toBe("left");
    await waitForKeyCount("left", 1);
  });

  it("rejects a waiter whose lease has ended", async () => {
    const lease = await newLease();
    const { key } = await lock("late");
    const late = lock("late", { lease }).catch(textOf);
    await waitForKeyCount("late", 2);
    await member.channel.unary(LeaseService.methods.leaseRevoke, { id: lease });
    await member.channel.unary(locks.unlock, { key });
    expect(await late).toBe("mutex: session is expired");
  });

  it("denies guarded keys to clients without access", async () => {
    expect(await lock("/registry/pods").catch(textOf)).toBe("etcdserver: permission denied");
  });
});

describe("Election", () => {
  it("notifies observers of every leader and every value that a leader sets", async () => {
    const name = encodeUtf8("chair");
    const stop = new AbortController();
    const seen: string[] = [];
    const request = LeaderRequest.create({ name });
    const { signal } = stop;
    const leaders = member.channel.serverStream(elections.observe, request, { signal });
    const observing = (async () => {
      for await (const { kv } of leaders) seen.push(decodeUtf8(kv?.value ?? new Uint8Array()));
    })().catch(() => "stopped");
    const campaign = async (value: string) =>
      member.channel.unary(
        elections.campaign,
        CampaignRequest.create({ name, lease: await newLease(), value: encodeUtf8(value) }),
      );
    const saw = (...values: readonly string[]) =>
      eventually(() => values.join() === seen.join() || undefined, `has seen ${values.join()}`);

    const { leader } = await campaign("ada");
    await saw("ada");
    await member.channel.unary(elections.proclaim, { leader, value: encodeUtf8("ada, again") });
    await saw("ada", "ada, again");
    const next = campaign("bob");
    await waitForKeyCount("chair", 2);
    await member.channel.unary(elections.resign, { leader });
    await next;
    await saw("ada", "ada, again", "bob");
    const stale = member.channel.unary(elections.proclaim, { leader, value: encodeUtf8("x") });
    expect(await stale.catch(textOf)).toBe("election: not leader");
    stop.abort();
    expect(await observing).toBe("stopped");
  });
});
