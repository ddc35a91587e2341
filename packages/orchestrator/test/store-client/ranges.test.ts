import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { bytes, json, key, type StoreClient } from "../../src/client/index.ts";
import { startStore, type Store } from "../../src/store.ts";

let server: Store;
let store: StoreClient;
beforeAll(async () => {
  server = await startStore();
  store = server.client();
});
afterAll(() => server.stop());
beforeEach(async () => {
  await store.delete({ prefix: "" });
  for (const name of ["a", "b/1", "b/2", "b/3", "c"]) await store.put(name, name.toUpperCase());
});

describe("StoreClient", () => {
  it("scan() returns a range in pages, at the revision of its first page", async () => {
    const keys: string[] = [];
    for await (const { key: name } of store.scan({ prefix: "b/" }, { pageSize: 1 })) {
      if (keys.length === 0) {
        await store.delete("b/2");
        await store.put("b/4", "later");
      }
      keys.push(name);
    }
    expect(keys).toEqual(["b/1", "b/2", "b/3"]);
  });

  it("scan() rejects a page size of zero", async () => {
    const page = store.scan("a", { pageSize: 0 })[Symbol.asyncIterator]().next();
    await expect(page).rejects.toThrow("pageSize is 0, expected 1 or more");
  });

  it("keys() and count() do not fetch values", async () => {
    expect(await store.keys({ prefix: "b/" })).toEqual(["b/1", "b/2", "b/3"]);
    expect(await store.count({ prefix: "" })).toBe(5);
  });

  it("list() sorts", async () => {
    await store.put("a", "last");
    const sorted = { sortBy: "modRevision", descending: true, limit: 2 } as const;
    expect(await store.keys({ prefix: "" }, sorted)).toEqual(["a", "c"]);
    expect(await store.keys({ prefix: "b/" }, { descending: true })).toEqual(["b/3", "b/2", "b/1"]);
  });

  it("watch() with onLost continues after a compaction, and reports the gap", async () => {
    const first = await store.put("k", "1");
    await store.put("k", "2");
    const last = await store.put("k", "3");
    await store.compact(last);
    const lost: unknown[] = [];
    const onLost = (range: unknown): void => void lost.push(range);
    for await (const { value } of await store.watch("k", { after: first, onLost })) {
      expect(value).toBe("3");
      break;
    }
    expect(lost).toEqual([{ from: first + 1, to: last }]);
  });

  it("watch() never takes the state that onLost has read back", async () => {
    const after = await store.put("k/a", "1");
    await store.put("k/a", "2");
    await store.compact(await store.put("k/a", "3"));
    for (const value of ["4", "5"]) await store.put("k/a", value);
    await store.put("k/b", "old");
    await store.delete("k/b");
    await store.put("other", "only a report of progress passes this");
    const seen: unknown[] = [];
    const onLost = async () => void seen.push(await store.get("k/a"));
    for await (const { value } of await store.watch({ prefix: "k/" }, { after, onLost })) {
      if (seen.push(value) === 3) for (const next of ["6", "7"]) await store.put("k/a", next);
      if (value === "7") break;
    }
    expect(seen).toEqual(["5", "5", undefined, "6", "7"]);
  });

  it("put() with a ttl attaches a lease that nobody renews", async () => {
    await store.put("k", "1", { ttl: 1 });
    await vi.waitFor(async () => expect(await store.get("k")).toBeUndefined(), 20_000);
  }, 30_000);

  it.each([
    [(s) => s.put("k", undefined), "value is undefined, expected a string"],
    [(s) => s.put("k", { a: 1 }), "value is of type object, expected a string"],
    [(s) => s.as(bytes).put("k", "text"), "expected a Uint8Array"],
    [(s) => s.put("k", "1", { lease: 10 }), "lease is of type number"],
    [(s) => s.put("k", "1", { leas: {} }), 'unknown option "leas"'],
    [(s) => s.put("k", "1", { ttl: "5s" }), "The time to live is 5s"],
    // oxlint-disable-next-line unicorn/no-thenable -- A user's mistake.
    [(s) => s.txn({ if: [], then: [{ put: "k", value: "1" }] }), 'unknown field "then"'],
    [(s) => s.txn({ do: [{ put: "k", value: "1", ttl: 5 }] }), 'unknown field "ttl"'],
    [(s) => s.txn({ do: [{ delete: "k", prefix: true }] }), 'unknown field "prefix"'],
    [(s) => s.list("k", { sortBy: "age" }), 'sortBy is "age"'],
    [(s) => s.transact(() => {}, { isolation: "strict" }), 'isolation is "strict"'],
    [(s) => s.lock("k", { timeout: 5 }), 'unknown option "timeout"'],
  ])("a call that would ignore or garble its input throws: %#", async (call, text) => {
    await expect(call(store)).rejects.toThrow(text);
    expect(await store.count({ prefix: "k" })).toBe(0);
  });

  it("a value that is not JSON is named by its key", async () => {
    await expect(store.as(json()).list({ prefix: "b/" })).rejects.toThrow('(key "b/1")');
  });

  it("key() builds transaction conditions", async () => {
    const entry = await store.entry("a");
    const evaluateCondition = async (condition: ReturnType<ReturnType<typeof key>["exists"]>) =>
      (await store.txn({ if: [condition] })).succeeded;
    expect(await evaluateCondition(key("a").exists())).toBe(true);
    expect(await evaluateCondition(key("a").isMissing())).toBe(false);
    expect(await evaluateCondition(key("a").isUnchangedSince(entry))).toBe(true);
    expect(await evaluateCondition(key("none").isUnchangedSince(undefined))).toBe(true);
    const { succeeded } = await store.txn({ if: [key("a").is("A"), key("a").isNot("B")] });
    expect(succeeded).toBe(true);
    await store.put("a", "B");
    expect(await evaluateCondition(key("a").isUnchangedSince(entry))).toBe(false);
    const lease = await store.lease(60);
    await store.put("a", "C", { lease });
    expect(await evaluateCondition(key("a").endsWith(lease))).toBe(true);
  });
});

describe("a missing value", () => {
  const unset = undefined as never;
  it.each<[field: string, call: () => unknown]>([
    ["prefix", () => store.delete({ prefix: unset })],
    ["from", () => store.delete({ from: unset, to: "z" })],
    ["to", () => store.delete({ from: "a", to: unset })],
    ["key", () => store.delete(unset)],
    ["prefix", () => store.txn({ do: [{ delete: { prefix: unset } }] })],
    ["prefix", () => store.namespace(unset).delete({ prefix: "" })],
    ["prefix", () => store.list({ prefix: unset })],
    ["prefix", () => store.watch({ prefix: unset }, { after: 1 })],
    ["prefix", () => store.admin.users.grant("app", "readwrite", { prefix: unset })],
    ["password", () => store.admin.users.add("ada", unset)],
    ["password", () => store.admin.users.setPassword("ada", unset)],
    ["name", () => store.tryLock(unset)],
    ["name", () => store.election(unset).leader()],
    ["condition", () => store.txn({ if: [key(unset).isMissing()], do: [{ delete: "a" }] })],
  ])("is a TypeError, and changes no key: %s in %s", async (field, call) => {
    const failure = await Promise.try(call).catch((error: unknown) => error);
    expect(String(failure)).toMatch(new RegExp(`^TypeError: .*${field} is undefined, expected`));
    expect(await store.count({ prefix: "" })).toBe(5);
  });
});

describe("StoreClient.namespace()", () => {
  it("strips its prefix everywhere, and hides keys outside it", async () => {
    const inside = store.namespace("b/");
    expect(await inside.keys({ prefix: "" })).toEqual(["1", "2", "3"]);
    expect(await inside.keys({ from: "2", to: "\0" })).toEqual(["2", "3"]);
    expect(await inside.get("a")).toBeUndefined();
    const watch = await inside.watch({ prefix: "" }, { previous: true });
    const { results } = await inside.txn({
      if: [key("1").is("B/1")],
      do: [{ list: { prefix: "" } }, { put: "4", value: "four" }, { delete: "1" }],
    });
    expect((results[0] ?? []).map((entry) => entry.key)).toEqual(["1", "2", "3"]);
    const seen: string[] = [];
    for await (const change of watch) {
      seen.push(`${change.type} ${change.key} ${change.previous?.key}`);
      if (seen.length === 2) break;
    }
    expect(seen).toEqual(["put 4 undefined", "delete 1 1"]);
    expect(await store.get("b/4")).toBe("four");
    expect(await inside.delete({ prefix: "" })).toBe(3);
    expect(await store.keys({ prefix: "" })).toEqual(["a", "c"]);
  });

  it("has its own locks, and its close() keeps the connection open", async () => {
    const [one, two] = [store.namespace("one/"), store.namespace("two/").namespace("deep/")];
    const locks = await Promise.all([one.tryLock("l"), two.tryLock("l")]);
    expect(locks.map((lock) => lock !== undefined)).toEqual([true, true]);
    expect(await store.count({ prefix: "two/deep/l/" })).toBe(1);
    await one.close();
    expect(locks[0]?.lost.aborted).toBe(true);
    expect(locks[1]?.lost.aborted).toBe(false);
    await locks[1]?.unlock();
    expect(await store.get("a")).toBe("A");
  });

  it("refuses an empty key as the store does", async () => {
    await expect(store.namespace("b/").put("", "x")).rejects.toMatchObject({ reason: "emptyKey" });
  });
});
