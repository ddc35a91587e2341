/**
 * Everyday use of `connectStore()` with a Sagong store and with the original etcd. Both must look
 * the same to a program. The file also tests failover among three members when the client's member
 * fails.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@sagong/base/testing";
import { EtcdError } from "@sagong/kv/client";
import { startStore, type Store } from "@sagong/orchestrator";
import {
  type Change,
  connectStore,
  json,
  key,
  type StoreClient,
  type Watch,
} from "@sagong/orchestrator/client";
import { startStores } from "@sagong/orchestrator/stores";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { EtcdProcess } from "../support/etcd-process.ts";
import { storeCluster, type StoreProcess } from "../support/store-process.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const program = findTool("etcd");
const dir = mkdtempSync(join(tmpdir(), "sagong-client-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

describe("connectStore()", () => {
  const original = new EtcdProcess();
  let member: StoreProcess | undefined;

  beforeAll(async () => {
    [member] = await storeCluster(join(dir, "alone"), { count: 1 });
    await Promise.all([member?.start(), program && original.start(program)]);
  });
  afterAll(() => Promise.all([member?.end("SIGTERM"), original.stop()]));

  it("performs common operations on our store", async () => {
    expect(await runEverydayCalls(member?.endpoint ?? "")).toEqual(SEEN);
  });

  it.skipIf(program === undefined)("gets the same results from etcd", async () => {
    expect(await runEverydayCalls(original.endpoint)).toEqual(SEEN);
  });
});

describe("connectStore() with three members", () => {
  let members: readonly Store[] = [];
  beforeAll(async () => {
    const ports = await freePorts(6);
    const urls = ports.map((port) => `http://127.0.0.1:${port}`);
    const cluster = urls.slice(3).map((url, i) => `m${i}=${url}`);
    const start = (i: number): Promise<Store> => {
      const [peer = ""] = urls.slice(3 + i);
      const [clientPort] = ports.slice(i);
      const flags = {
        name: `m${i}`,
        "listen-peer-urls": peer,
        "initial-advertise-peer-urls": peer,
        "initial-cluster": cluster.join(","),
      };
      return startStore({ clientPort, flags });
    };
    members = await Promise.all([start(0), start(1), start(2)]);
  });
  afterAll(() => Promise.all(members.map((member) => member.stop())));

  it("discovers the other members, and fails over when the connected member is gone", async () => {
    const [first] = members;
    await using store = connectStore({ endpoints: first?.endpoints });
    await retryUntil("members say where they are", 30_000, async () =>
      expect(await store.sync()).toHaveLength(3),
    );
    const watch = await store.watch("k");
    const lock = await store.lock("job", { lease: 60 });
    await store.put("k", "1");
    await first?.stop();
    // The program repeats a write if the client cannot know whether it was applied.
    await retryUntil("a write is taken", 30_000, () => store.put("k", "2", { timeoutMs: 5_000 }));
    const values = (await changesOf(watch, ({ value }) => value === "2")).map(({ value }) => value);
    expect(values).toEqual(["1", "2"]);
    expect(lock.lost.aborted).toBe(false);
    expect((await store.txn({ if: [lock.isHeld] })).succeeded).toBe(true);
  });
});

it(
  "a client whose member is cut off goes on at another one, or fails",
  { timeout: 120_000 },
  async () => {
    await using stores = await startStores();
    const { members, endpoints } = stores;
    await using all = connectStore({ endpoints });
    await using alone = connectStore({ endpoints: endpoints.slice(0, 1) });
    await using others = connectStore({ endpoints: endpoints.slice(1) });
    await retryUntil("the store serves", 60_000, () => others.put("k", "0"));
    const held = await others.lock("job", { lease: 100 });
    const waiter = all.lock("job", { lease: 100 });
    const moved = changesOf(await all.watch("k"), ({ value }) => value === "1");
    const failed = changesOf(await alone.watch("k"), () => false).catch((error) => error);
    await retryUntil("the waiter is queued", 30_000, async () =>
      expect(await all.count({ prefix: "job/" })).toBe(2),
    );
    await members[0]?.isolate();
    await retryUntil("the others serve", 60_000, () => others.put("k", "1"));
    await held.unlock();
    await moved;
    expect((await waiter).lost.aborted).toBe(false);
    expect(await failed).toMatchObject({ reason: "noLeader" });
  },
);

/** Expected results of `runEverydayCalls()` with every store. */
const SEEN = {
  values: ["hello", 2, undefined],
  pages: ["p/1", "p/2", "p/3"],
  sorted: ["p/3", "p/2"],
  refusals: ["futureRevision", "compacted", "leaseNotFound", "emptyKey", "userNotFound"],
  lost: [{ from: 1, to: 2 }],
  changes: ["put a 1 ", "put a 2 1", "delete a  2"],
  transaction: [true, false, "mine"],
  counted: 5,
  lock: [true, true],
  leaders: ["ada", "grace"],
  admin: [true, 1, [], 32],
  users: ["readwrite app/ app0", "permissionDenied", "1", "permissionDenied", "app/b"],
};

async function runEverydayCalls(endpoint: string): Promise<Record<keyof typeof SEEN, unknown>> {
  await using store = connectStore({ endpoints: endpoint });
  const inside = store.namespace("inside/");
  return {
    values: await values(store),
    pages: await pages(store),
    sorted: [...(await store.keys({ prefix: "p/" }, { descending: true, limit: 2 }))],
    refusals: await refusals(store),
    lost: await lostChanges(store),
    changes: await changes(inside),
    transaction: await transaction(inside),
    counted: await counted(inside),
    lock: await lock(inside),
    leaders: await leaders(inside),
    admin: await admin(store),
    users: await users(store, endpoint),
  };
}

async function values(store: StoreClient) {
  await store.put("greeting", "hello");
  const greeting = await store.get("greeting");
  const numbers = store.as(json<{ readonly n: number }>());
  await numbers.put("greeting", { n: 2 });
  const number = (await numbers.get("greeting"))?.n;
  await store.delete("greeting");
  return [greeting, number, await store.get("greeting")];
}

async function pages(store: StoreClient) {
  for (const name of ["p/1", "p/2", "p/3"]) await store.put(name, "page");
  const keys: string[] = [];
  for await (const entry of store.scan({ prefix: "p/" }, { pageSize: 1 })) keys.push(entry.key);
  return keys;
}

async function refusals(store: StoreClient) {
  const now = await store.put("old", "1");
  await store.put("old", "2");
  await store.compact(now + 1);
  return [
    await refusalOf(store.get("old", { revision: now + 1_000_000 })),
    await refusalOf(store.get("old", { revision: now })),
    await refusalOf(store.put("old", "3", { lease: { id: 1n } })),
    await refusalOf(store.put("", "3")),
    await refusalOf(store.admin.users.rolesOf("nobody")),
  ];
}

/** Revisions relative to the first requested one. */
async function lostChanges(store: StoreClient) {
  const revision = await store.put("lost", "1");
  await store.put("lost", "2");
  await store.compact(await store.put("lost", "3"));
  const lost: { from: number; to: number }[] = [];
  const watch = await store.watch("lost", {
    after: revision,
    onLost: ({ from, to }) => void lost.push({ from: from - revision, to: to - revision }),
  });
  await changesOf(watch, ({ value }) => value === "3");
  return lost;
}

async function changes(store: StoreClient) {
  const watch = await store.watch({ prefix: "" }, { previous: true });
  await store.put("a", "1");
  await store.put("a", "2");
  await store.delete("a");
  const seen = await changesOf(watch, ({ type }) => type === "delete");
  return seen.map(
    ({ type, key: name, value = "", previous }) =>
      `${type} ${name} ${value} ${previous?.value ?? ""}`,
  );
}

async function transaction(store: StoreClient) {
  const take = () =>
    store.txn({
      if: [key("taken").isMissing()],
      do: [{ put: "taken", value: "mine" }],
      else: [{ get: "taken" }],
    });
  const [first, second] = [await take(), await take()];
  const found = second.succeeded ? undefined : second.results[0]?.value;
  return [first.succeeded, second.succeeded, found];
}

async function counted(store: StoreClient) {
  const increment = () =>
    store.transact(async (tx) => tx.put("n", String(Number((await tx.get("n")) ?? 0) + 1)));
  await Promise.all(Array.from({ length: 5 }, increment));
  return Number(await store.get("n"));
}

async function lock(store: StoreClient) {
  const first = await store.lock("l");
  const refused = await store.tryLock("l");
  const next = store.lock("l");
  await retryUntil("another waits", 10_000, async () =>
    expect(await store.count({ prefix: "l/" })).toBe(2),
  );
  await first.unlock();
  await using second = await next;
  return [refused === undefined, second.revision > first.revision];
}

async function leaders(store: StoreClient) {
  const election = store.election("boss");
  const seen: string[] = [];
  const ada = await election.campaign("ada");
  const next = election.campaign("grace");
  for await (const { value } of election.observe()) {
    seen.push(value);
    if (value === "grace") break;
    await ada.resign();
  }
  await (await next).resign();
  return seen;
}

async function admin(store: StoreClient) {
  const { isLeader } = await store.admin.status();
  let size = 0;
  for await (const part of store.admin.snapshot()) size += part.length;
  await store.admin.defragment();
  const members = await store.admin.members();
  return [isLeader, members.length, [...(await store.admin.alarms())], size % 512];
}

async function users(store: StoreClient, endpoint: string) {
  const everybody = store.admin.users;
  await everybody.addRole("app");
  await everybody.grant("app", "readwrite", { prefix: "app/" });
  const [grant] = await everybody.grantsOf("app");
  for (const [name, role] of [
    ["root", "root"],
    ["ada", "app"],
  ] as const) {
    await everybody.add(name, "secret");
    await everybody.assign(name, role);
  }
  await everybody.enable();
  const as = (name: string): StoreClient =>
    connectStore({ endpoints: endpoint, user: { name, password: "secret" } });
  await using root = as("root");
  await using ada = as("ada");
  const denied = await refusalOf(ada.get("other"));
  expect(await refusalOf(ada.lock("other"))).toBe(denied);
  await ada.put("app/a", "1");
  await root.admin.users.addRole("later"); // The change invalidates existing tokens.
  const value = await ada.get("app/a");
  const closed = await refusalOf(changesOf(await ada.watch("other", { after: 1 }), () => true));
  const watch = await ada.watch({ prefix: "app/" });
  await root.admin.users.removeRole("later");
  await ada.put("app/b", "2");
  const [change] = await changesOf(watch, () => true);
  await root.admin.users.disable();
  return [`${grant?.access} ${grant?.from} ${grant?.to}`, denied, value, closed, change?.key];
}

async function refusalOf(call: Promise<unknown>): Promise<string> {
  const error = await call.catch((reason: unknown) => reason);
  return error instanceof EtcdError ? error.reason : `no refusal: ${String(error)}`;
}

/** Returns all changes up to the one for which `isLast` is true. */
async function changesOf(
  watch: Watch,
  isLast: (change: Change) => boolean,
): Promise<readonly Change[]> {
  const seen: Change[] = [];
  for await (const change of watch) {
    seen.push(change);
    if (isLast(change)) break;
  }
  return seen;
}
