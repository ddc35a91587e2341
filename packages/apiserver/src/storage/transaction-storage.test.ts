import { describe, expect, it } from "vitest";
import { MemoryStorage } from "./memory-storage.ts";
import { PENDING_VERSION, TransactionStorage } from "./transaction-storage.ts";

const object = (name: string) => ({ metadata: { name } });

describe("TransactionStorage", () => {
  it("shows writes to its own reads at once, and to other readers atomically", async () => {
    const storage = new MemoryStorage();
    const old = await storage.create("/a/old", object("old"));
    const transaction = new TransactionStorage(storage);
    expect(await transaction.create("/a/new", object("new"))).toBe(PENDING_VERSION);
    expect(await transaction.create("/a/new", object("new"))).toBeUndefined();
    expect(await transaction.delete("/a/old", old ?? 0)).toBe(PENDING_VERSION);
    expect((await transaction.list("/a/")).items.map(({ key }) => key)).toEqual(["/a/new"]);
    expect((await storage.list("/a/")).items.map(({ key }) => key)).toEqual(["/a/old"]);
    const version = await transaction.finish();
    expect((await storage.list("/a/")).items).toMatchObject([{ key: "/a/new", version }]);
  });

  it("stores nothing if an object that it has read has changed", async () => {
    const storage = new MemoryStorage();
    const first = (await storage.create("/a/read", object("read"))) ?? 0;
    const transaction = new TransactionStorage(storage);
    await transaction.get("/a/read");
    await transaction.create("/a/new", object("new"));
    await storage.update("/a/read", object("read"), first);
    expect(await transaction.finish()).toBeUndefined();
    expect(await storage.get("/a/new")).toBeUndefined();
  });

  it("sends nothing to the store if it changes nothing", async () => {
    const storage = new MemoryStorage();
    const before = await storage.currentVersion();
    const transaction = new TransactionStorage(storage);
    await transaction.create("/a/new", object("new"));
    await transaction.delete("/a/new", PENDING_VERSION);
    expect(await transaction.finish()).toBe(before);
  });
});
