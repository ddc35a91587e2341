/** Tests what recovers by itself: mirrors, registrations and `lead()`. */
import { once } from "node:events";
import { seededRandom } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createEtcdClient } from "@sagong/kv/client";
import { createStoreClient } from "@sagong/kv/public-client";
import { RpcError, StatusCode } from "@sagong/rpc";
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { json, type Leadership, type StoreClient } from "../../src/client/index.ts";
import { startStore, type Store } from "../../src/store.ts";

let server: Store;
let store: StoreClient;
beforeAll(async () => {
  server = await startStore();
  store = server.client();
});
afterAll(() => server.stop());
beforeEach(() => store.delete({ prefix: "" }));

const WAIT = { timeout: 10_000, interval: 10 };
const putBoth = (a: string, b: string) =>
  store.txn({
    do: [
      { put: "m/a", value: a },
      { put: "m/b", value: b },
    ],
  });

describe("mirror()", () => {
  it("changes by whole transactions", async () => {
    await putBoth("0", "0");
    const seen: string[] = [];
    using mirror = await store.mirror(
      { prefix: "m/" },
      { onChange: (_, copy) => seen.push([...copy.values()].join()) },
    );
    await Promise.all([putBoth("1", "1"), putBoth("2", "2")]);
    await store.delete("m/a");
    await store.put("outside", "1");
    await mirror.sync();
    expect(seen).toEqual(["0,0", "1,1", "2,2", "2"]);
    expect([mirror.isCurrent, mirror.entry("m/b")?.version]).toEqual([true, 3]);
    mirror.stop();
    expect(mirror.isCurrent).toBe(false);
    await expect(mirror.sync()).rejects.toThrow("the mirror was stopped");
  });

  it("loads a range of several pages", async () => {
    await Promise.all(Array.from({ length: 1_001 }, (_, i) => store.put(`m/${i}`, "")));
    using mirror = await store.mirror({ prefix: "m/" });
    expect(mirror.size).toBe(1_001);
  });

  it("keeps its state beside a bad value, says so, and catches up after a compaction", async () => {
    await putBoth("1", "1");
    const errors: string[] = [];
    using mirror = await store
      .as(json<number>())
      .mirror({ prefix: "m/" }, { onError: ({ message }) => errors.push(message) });
    await putBoth("2", "{");
    await vi.waitFor(() => expect(errors[0]).toContain('key "m/b"'), WAIT);
    expect([mirror.isCurrent, ...mirror.values()]).toEqual([false, 1, 1]);
    await store.delete("m/b");
    await store.compact(await store.put("m/c", "3"));
    await mirror.sync();
    expect([mirror.isCurrent, ...mirror]).toEqual([true, ["m/a", 2], ["m/c", 3]]);
  });
});

describe("register()", () => {
  it("writes its last value again after a deletion, and after the end of its lease", async () => {
    const me = await store.register("workers/1", "idle", { ttl: 600 });
    await me.update("busy");
    await store.delete("workers/1");
    await vi.waitFor(async () => expect(await store.get("workers/1")).toBe("busy"), WAIT);
    const { lease = 0n } = (await store.entry("workers/1")) ?? {};
    const etcd = createEtcdClient({ endpoints: server.endpoints }, { clock: realClock() });
    await etcd.leaseRevoke(lease).finally(() => etcd.close());
    await vi.waitFor(async () => expect(await store.get("workers/1")).toBe("busy"), WAIT);
    await vi.waitFor(() => expect(me.isRegistered).toBe(true), WAIT);
    await me.unregister();
    expect([me.isRegistered, await store.get("workers/1")]).toEqual([false, undefined]);
  });

  it("leaves the key to a later program, and takes it back afterwards", async () => {
    await using old = await store.register("workers/1", "old");
    const later = await store.register("workers/1", "new");
    await vi.waitFor(() => expect(old.isRegistered).toBe(false), WAIT);
    expect(await store.get("workers/1")).toBe("new");
    await later.unregister();
    await vi.waitFor(async () => expect(await store.get("workers/1")).toBe("old"), WAIT);
  });
});

describe("lead()", () => {
  it("campaigns again after an overloaded store has refused it", async () => {
    const client = createEtcdClient({ endpoints: server.endpoints }, { clock: realClock() });
    const overload = new RpcError(StatusCode.resourceExhausted, "etcdserver: too many requests");
    vi.spyOn(client, "leaseGrant").mockRejectedValueOnce(overload);
    await using busy = createStoreClient(client, realClock(), seededRandom(1));
    const work = vi.fn<() => Promise<void>>(() => Promise.resolve());
    await busy.election("boss").lead("ada", work);
    expect(work).toHaveBeenCalledOnce();
  });

  it("leads again after a loss, and resigns only after its work has ended", async () => {
    const election = store.election("boss");
    const stop = new AbortController();
    const terms: Leadership[] = [];
    const errors: string[] = [];
    const leaders: unknown[] = [];
    const work = async (leadership: Leadership): Promise<void> => {
      terms.push(leadership);
      await once(leadership.lost, "abort");
      leaders.push((await election.leader())?.value);
      leadership.lost.throwIfAborted();
    };
    const leading = election.lead("ada", work, {
      signal: stop.signal,
      onError: ({ message }) => errors.push(message),
    });
    await vi.waitFor(() => expect(terms).toHaveLength(1), WAIT);
    await store.delete({ prefix: "boss/" });
    await vi.waitFor(() => expect(terms).toHaveLength(2), WAIT);
    stop.abort();
    await leading;
    expect(errors).toEqual([expect.stringContaining("was deleted")]);
    expect([...leaders, await election.leader()]).toEqual([undefined, "ada", undefined]);
  });

  it("rejects if its work fails while it stops", async () => {
    const stop = new AbortController();
    const work = (): Promise<void> => {
      stop.abort();
      return Promise.reject(new Error("a bug"));
    };
    const leading = store.election("boss").lead("ada", work, { signal: stop.signal });
    await expect(leading).rejects.toThrow("a bug");
  });

  it("resigns and rejects if its work fails, or if the campaign cannot succeed", async () => {
    const election = store.election("boss");
    const work = () => Promise.reject(new Error("a bug"));
    await expect(election.lead("ada", work)).rejects.toThrow("a bug");
    expect(await election.leader()).toBeUndefined();
    await store.put("boss/1", "no lease");
    await expect(election.lead("ada", work)).rejects.toThrow("would block it");
  });
});
