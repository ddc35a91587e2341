import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { ConflictError, type Isolation, type StoreClient } from "../../src/client/index.ts";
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
  await store.put("a", "1");
  await store.put("b", "1");
});

/** Runs a transaction while another client writes during its first attempt. */
async function transactWithConflict(
  isolation: Isolation,
  written: string,
): Promise<[number, string]> {
  let runs = 0;
  let seen = "";
  await store.transact(
    async (tx) => {
      const a = await tx.get("a");
      if (runs++ === 0) await store.put(written, "2");
      seen = `${a}${await tx.get("b")}`;
      tx.put("c", seen);
    },
    { isolation },
  );
  return [runs, seen];
}

describe("transact()", () => {
  it("loses no increment when many run concurrently", async () => {
    const increment = () =>
      store.transact(async (tx) => tx.put("n", String(Number((await tx.get("n")) ?? 0) + 1)));
    await Promise.all(Array.from({ length: 10 }, increment));
    expect(await store.get("n")).toBe("10");
  });

  it("sees its own writes, and returns the callback's result", async () => {
    const result = await store.transact(async (tx) => {
      tx.put("a", "mine");
      tx.delete("b");
      return [await tx.get("a"), await tx.get("b"), await store.get("a")];
    });
    expect(result).toEqual(["mine", undefined, "1"]);
    expect(await store.keys({ prefix: "" })).toEqual(["a"]);
  });

  it("serializable: reads at one revision, and retries if a read key has changed", async () => {
    expect(await transactWithConflict("serializable", "a")).toEqual([2, "21"]);
    expect(await transactWithConflict("serializable-snapshot", "b")).toEqual([2, "22"]);
  });

  it("serializable-snapshot: also retries if a key has changed that it writes but does not read", async () => {
    expect((await transactWithConflict("serializable-snapshot", "c"))[0]).toBe(2);
    expect((await transactWithConflict("serializable", "c"))[0]).toBe(1);
  });

  it("sees concurrent writes according to its isolation level", async () => {
    expect(await transactWithConflict("repeatable-reads", "b")).toEqual([1, "12"]);
    expect(await transactWithConflict("repeatable-reads", "a")).toEqual([2, "22"]);
    await store.put("a", "1");
    expect(await transactWithConflict("read-committed", "a")).toEqual([1, "12"]);
  });

  it("gives up after repeated conflicts", async () => {
    const lost = store.transact(
      async (tx) => {
        await tx.get("a");
        await store.put("a", "theirs");
        tx.put("a", "mine");
      },
      { attempts: 3 },
    );
    await expect(lost).rejects.toThrow(ConflictError);
    expect(await store.get("a")).toBe("theirs");
  });

  it("writes nothing if the callback throws", async () => {
    const failed = store.transact((tx) => {
      tx.put("a", "2");
      throw new Error("no");
    });
    await expect(failed).rejects.toThrow("no");
    expect(await store.get("a")).toBe("1");
  });
});

it("200 transactions on one key all succeed", { timeout: 60_000 }, async () => {
  const add = () =>
    store.transact(async (tx) => tx.put("a", String(Number(await tx.get("a")) + 1)));
  await Promise.all(Array.from({ length: 200 }, add));
  expect(await store.get("a")).toBe("201");
});
