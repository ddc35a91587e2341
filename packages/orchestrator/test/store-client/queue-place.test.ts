/** Tests locks and elections: queue order, and what happens to earlier holders. */
import { seededRandom } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createEtcdClient } from "@sagong/kv/client";
import { createStoreClient } from "@sagong/kv/public-client";
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { RpcError, StatusCode, type StoreClient } from "../../src/client/index.ts";
import { startStore, type Store } from "../../src/store.ts";

let server: Store;
let store: StoreClient;
beforeAll(async () => {
  server = await startStore();
  store = server.client();
});
afterAll(() => server.stop());
beforeEach(() => store.delete({ prefix: "" }));

const waitForKeyCount = (name: string, count: number): Promise<void> =>
  vi.waitFor(async () => expect(await store.count({ prefix: `${name}/` })).toBe(count));

describe("lock()", () => {
  it("is held by one client at a time, with increasing revisions", async () => {
    const first = await store.lock("report");
    expect(await store.tryLock("report")).toBeUndefined();
    const next = store.lock("report");
    await waitForKeyCount("report", 2);
    await first.unlock();
    await using second = await next;
    expect(second.revision).toBeGreaterThan(first.revision);
    expect([first.lost.aborted, second.lost.aborted]).toEqual([true, false]);
  });

  it("rejects the writes of a client that has lost the lock", async () => {
    const lock = await store.lock("report");
    const write = () => store.txn({ if: [lock.isHeld], do: [{ put: "result", value: "1" }] });
    expect((await write()).succeeded).toBe(true);
    await store.delete(lock.key);
    expect((await write()).succeeded).toBe(false);
    await lock.unlock();
  });

  it("stops waiting when its signal is aborted, and leaves the queue", async () => {
    await using _held = await store.lock("report");
    const patience = new AbortController();
    const next = store.lock("report", { signal: patience.signal });
    await waitForKeyCount("report", 2);
    patience.abort("enough");
    await expect(next).rejects.toBe("enough");
    await waitForKeyCount("report", 1);
  });

  it("gives up after timeoutMs, and leaves the queue", async () => {
    await using _held = await store.lock("report");
    await expect(store.lock("report", { timeoutMs: 200 })).rejects.toMatchObject({
      code: StatusCode.deadlineExceeded,
    });
    await waitForKeyCount("report", 1);
  });

  it.each(["lock", "tryLock"] as const)(
    "%s() names a key that would block for ever",
    async (take) => {
      await store.put("orders/1", "tea");
      await expect(store[take]("orders")).rejects.toThrow("the key orders/1 would block it");
      await waitForKeyCount("orders", 1);
    },
  );

  it("notifies the holder if it may no longer watch its key", async () => {
    const clock = realClock();
    const client = createEtcdClient({ endpoints: server.endpoints }, { clock });
    const refusal = new RpcError(StatusCode.permissionDenied, "etcdserver: permission denied");
    client.watch = () => {
      throw refusal;
    };
    await using refused = createStoreClient(client, clock, seededRandom(1));
    await using lock = await refused.lock("report");
    await vi.waitFor(() => expect(lock.lost.reason).toBe(refusal));
  });

  it("does not revoke a lease that the caller provided", async () => {
    await using lease = await store.lease(60);
    const lock = await store.lock("report", { lease });
    await lock.unlock();
    expect([await store.count({ prefix: "report/" }), lease.ended.aborted]).toEqual([0, false]);
  });

  it("notifies the holder that the lock is lost when its lease ends", async () => {
    const lease = await store.lease(60);
    const lock = await store.lock("report", { lease });
    await lease.revoke();
    expect(lock.lost.aborted).toBe(true);
    expect(String(lock.lost.reason)).toContain("the lease was given up");
  });
});

describe("election()", () => {
  it("elects one leader at a time, which all clients can observe", async () => {
    const election = store.election("boss");
    expect(await election.leader()).toBeUndefined();
    const seen: string[] = [];
    const stop = new AbortController();
    const watching = (async () => {
      for await (const { value } of election.observe({ signal: stop.signal })) seen.push(value);
    })();

    const ada = await election.campaign("ada");
    await vi.waitFor(() => expect(seen).toEqual(["ada"]));
    await ada.proclaim("ada, busy");
    await vi.waitFor(() => expect(seen).toEqual(["ada", "ada, busy"]));
    const next = election.campaign("grace");
    await waitForKeyCount("boss", 2);
    await ada.resign();
    const grace = await next;
    expect((await election.leader())?.value).toBe("grace");
    await vi.waitFor(() => expect(seen.at(-1)).toBe("grace"));
    await expect(ada.proclaim("still here")).rejects.toThrow("does not lead any longer");

    stop.abort();
    await watching;
    await grace.resign();
  });

  it("tells a leader that its key was deleted, also after a compaction", async () => {
    const ada = await store.election("boss").campaign("ada", { lease: 600 });
    await store.compact(await store.put("other", "1"));
    await store.delete(ada.key);
    await vi.waitFor(() => expect(String(ada.lost.reason)).toContain("was deleted"), 10_000);
  });

  it("updates the leader's value when the same lease campaigns again", async () => {
    await using lease = await store.lease(60);
    const election = store.election("boss");
    await election.campaign("one", { lease });
    await election.campaign("two", { lease });
    expect((await election.leader())?.value).toBe("two");
  });
});
