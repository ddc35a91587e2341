/** The client under faults of real members, Sagong's and etcd's. `npm run bench -- client` has the times. */
import { once } from "node:events";
import { connectStore, type Leadership, RpcError } from "@sagong/orchestrator/client";
import { startStores, type Stores } from "@sagong/orchestrator/stores";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { findTool } from "../support/tools.ts";

const WAIT = { timeout: 30_000, interval: 20 };
const etcd = findTool("etcd");

describe.for(etcd ? ["sagong", "etcd"] : ["sagong"])(
  "the client of %s",
  { timeout: 90_000 },
  (name) => {
    let stores: Stores;
    beforeAll(async () => {
      stores = await startStores({ program: name === "etcd" ? etcd : undefined });
    });
    afterEach(() => stores.heal());
    afterAll(() => stores.stop());

    it("leaves a frozen member, and fails if it has no other", async () => {
      const leader = await stores.leader();
      const rest = stores.endpoints.filter((endpoint) => endpoint !== leader.endpoint);
      await using store = connectStore({ endpoints: [leader.endpoint, ...rest] });
      using mirror = await store.mirror("frozen");
      const moved = (await store.watch("frozen"))[Symbol.asyncIterator]().next();
      const failed = Array.fromAsync(await leader.client().watch("frozen")).catch((error) => error);
      await leader.pause();
      await (await stores.leader()).client().put("frozen", "1");
      expect((await moved).value).toMatchObject({ value: "1" });
      await vi.waitFor(() => expect(mirror.get("frozen")).toBe("1"), WAIT);
      expect(await failed).toBeInstanceOf(RpcError);
    });

    it("gets its mirror, its key and its leadership back after a long partition", async () => {
      const member = await stores.leader();
      const store = member.client();
      await store.put("config/old", "1");
      using mirror = await store.mirror({ prefix: "config/" });
      await using me = await store.register("workers/1", "here", { ttl: 2 });
      const stop = new AbortController();
      const terms: Leadership[] = [];
      const work = (leadership: Leadership) => {
        terms.push(leadership);
        return once(leadership.lost, "abort");
      };
      const leading = store.election("boss").lead("me", work, { ttl: 2, signal: stop.signal });
      await vi.waitFor(() => expect(terms).toHaveLength(1), WAIT);

      await member.isolate();
      const other = (await stores.leader()).client();
      await other.delete("config/old");
      await other.compact(await other.put("config/new", "2"));
      await vi.waitFor(async () => expect(await other.get("workers/1")).toBeUndefined(), WAIT);
      const state = () => [
        mirror.isCurrent,
        me.isRegistered,
        terms.at(-1)?.lost.aborted,
        ...mirror.keys(),
      ];
      await vi.waitFor(() => expect(state()).toEqual([false, false, true, "config/old"]), WAIT);

      await stores.heal();
      await vi.waitFor(() => expect(state()).toEqual([true, true, false, "config/new"]), WAIT);
      expect(await other.get("workers/1")).toBe("here");
      stop.abort();
      await leading;
    });

    it("says whether a write may have happened", async () => {
      const member = await stores.leader();
      const store = member.client();
      await store.put("verdict", "1");
      await member.pause();
      const unanswered = store.put("verdict", "2").catch((error) => error);
      await member.kill();
      expect(await unanswered).toMatchObject({ mayHaveHappened: true });
      await expect(store.put("verdict", "3")).rejects.toMatchObject({ mayHaveHappened: false });
    });

    it.runIf(name === "sagong")(
      "has each write applied once that was in flight at a killed leader",
      async () => {
        const leader = await stores.leader();
        const store = (stores.members.find((one) => one !== leader) ?? leader).client();
        await store.get("once");
        await leader.pause();
        const writes = Array.from({ length: 20 }, () => store.put("once", ""));
        await store.get("once", { stale: true });
        await leader.kill();
        await Promise.all(writes);
        expect((await store.entry("once"))?.version).toBe(20);
      },
    );
  },
);
