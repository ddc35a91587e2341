import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { realClock } from "@sagong/base/real";
import { createEtcdClient } from "@sagong/kv/client";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import {
  CompactedError,
  connectStore,
  RpcError,
  StatusCode,
  type StoreClient,
} from "../../src/client/index.ts";
import { startStore, type Store } from "../../src/store.ts";

let store: Store;
let client: StoreClient;

beforeAll(async () => {
  store = await startStore();
  client = connectStore({ endpoints: store.endpoints });
});
afterAll(async () => {
  await client.close();
  await store.stop();
});
beforeEach(() => client.delete({ prefix: "" }));

describe("connectStore()", () => {
  it("accepts addresses with or without a scheme, and several in one string", async () => {
    const address = store.endpoints[0]?.replace("http://", "") ?? "";
    for (const endpoints of [address, `${address},${address}`, [address]]) {
      const other = connectStore({ endpoints });
      expect(await other.get("a")).toBeUndefined();
      await other.close();
    }
  });

  it("rejects invalid addresses", () => {
    expect(() => connectStore({ endpoints: "http://a:b" })).toThrow(
      'Cannot use the endpoint "http://a:b": expected http://host:port',
    );
  });

  it("rejects invalid or missing certificates", () => {
    const refusal = (ca: string) => () => connectStore({ tls: { ca } });
    expect(refusal("/none/ca.crt")).toThrow('Cannot read tls.ca from "/none/ca.crt": ENOENT');
    const here = fileURLToPath(import.meta.url);
    expect(refusal(here)).toThrow(`Cannot use tls.ca: "${here}" holds no PEM text`);
  });

  it("fails within the timeout if no server is listening", async () => {
    const nobody = connectStore({ endpoints: "127.0.0.1:1" });
    const failure = await nobody.get("a", { timeoutMs: 200 }).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(RpcError);
    await nobody.close();
  });
});

describe("StoreClient", () => {
  it("put(), get(), entry() and delete() work with strings", async () => {
    const revision = await client.put("greeting", "안녕");
    expect(await client.get("greeting")).toBe("안녕");
    expect(await client.entry("greeting")).toMatchObject({ version: 1, modRevision: revision });
    expect(await client.delete("greeting")).toBe(1);
    expect(await client.get("greeting")).toBeUndefined();
    expect(await client.get("greeting", { revision })).toBe("안녕");
  });

  it("put() accepts bytes, and entry() returns them", async () => {
    await client.put("bytes", Uint8Array.of(0, 255));
    expect([...((await client.entry("bytes"))?.bytes ?? [])]).toEqual([0, 255]);
  });

  it("list() returns a prefix, a range, or all keys", async () => {
    for (const key of ["a", "b/1", "b/2", "c"]) await client.put(key, key);
    const keys = async (...args: Parameters<StoreClient["list"]>): Promise<string[]> =>
      (await client.list(...args)).entries.map(({ key }) => key);
    expect(await keys({ prefix: "b/" })).toEqual(["b/1", "b/2"]);
    expect(await keys({ from: "b/2", to: "c" })).toEqual(["b/2"]);
    expect(await keys({ from: "", to: "b" })).toEqual(["a"]);
    expect(await keys({ prefix: "" })).toEqual(["a", "b/1", "b/2", "c"]);
    expect(await client.list({ prefix: "" }, { limit: 1 })).toMatchObject({ more: true });
  });

  it("txn() runs one of its two branches, with typed results", async () => {
    const take = (owner: string) =>
      client.txn({
        if: [["lock", "version", "=", 0]],
        do: [{ put: "lock", value: owner }],
        else: [{ get: "lock" }, { list: { prefix: "lock" } }, { delete: "none" }],
      });
    expect(await take("first")).toMatchObject({ succeeded: true, results: [undefined] });
    const second = await take("second");
    if (second.succeeded) throw new Error("the lock was taken twice");
    const [lock, locks, deleted] = second.results;
    expect([lock?.value, locks.length, deleted]).toEqual(["first", 1, 0]);
  });

  it("txn() compares values, revisions and leases", async () => {
    const revision = await client.put("a", "b");
    const { succeeded } = await client.txn({
      if: [
        ["a", "value", "=", "b"],
        ["a", "modRevision", "<", revision + 1],
        ["a", "createRevision", "!=", 0],
        ["a", "lease", "=", 0n],
      ],
    });
    expect(succeeded).toBe(true);
  });

  it("txn() rejects a mistyped condition at run time", async () => {
    const wrong = ["a", "version", "=", "1"] as never;
    await expect(client.txn({ if: [wrong] })).rejects.toThrow(
      "Cannot compare version with 1: expected a number",
    );
    await expect(client.txn({ if: wrong })).rejects.toThrow("expected a list of conditions");
    const operation = { delete: "a" } as never;
    await expect(client.txn({ do: operation })).rejects.toThrow('"do" is of type object');
  });

  it("watch() reports later puts, with the previous value", async () => {
    await client.put("k", "1");
    const watch = await client.watch("k", { previous: true });
    await client.put("k", "2");
    await client.delete("k");
    const seen: unknown[] = [];
    for await (const { type, value, previous } of watch) {
      seen.push([type, value, previous?.value]);
      if (type === "delete") break;
    }
    expect(seen).toEqual([
      ["put", "2", "1"],
      ["delete", undefined, "2"],
    ]);
  });

  it("watch() continues from a list's revision, and ends when stopped", async () => {
    const { revision } = await client.list({ prefix: "" });
    await client.put("k", "1");
    const watch = await client.watch({ prefix: "" }, { after: revision });
    for await (const { value } of watch) {
      expect(value).toBe("1");
      watch.stop();
    }
  });

  it("watch() reports that its start revision is compacted", async () => {
    await client.put("k", "1");
    await client.compact(await client.put("k", "2"));
    const watch = await client.watch("k", { after: 1 });
    await expect(watch[Symbol.asyncIterator]().next()).rejects.toBeInstanceOf(CompactedError);
  });

  it("lease() deletes its keys when it is revoked", async () => {
    const lease = await client.lease(60);
    await client.put("session", "1", { lease });
    expect((await client.entry("session"))?.lease).toBe(lease.id);
    await lease.revoke();
    expect(lease.ended.aborted).toBe(true);
    expect(await client.get("session")).toBeUndefined();
  });

  it("lease() notifies its holder when it ends", async () => {
    const lease = await client.lease(1);
    const other = createEtcdClient({ endpoints: store.endpoints }, { clock: realClock() });
    await other.leaseRevoke(lease.id);
    if (!lease.ended.aborted) await once(lease.ended, "abort");
    expect(String(lease.ended.reason)).toContain("the store has no such lease");
    await other.close();
  });

  it("rejects with the store's error message and code", async () => {
    const failure = await client.get("k", { revision: 1_000_000 }).catch((error: unknown) => error);
    expect(failure).toMatchObject({
      code: StatusCode.outOfRange,
      message: "etcdserver: mvcc: required revision is a future revision",
    });
  });
});
