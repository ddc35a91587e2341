/** `startStores()` with real members, Sagong's and etcd's. */
import { type StoreMember, startStores } from "@sagong/orchestrator/stores";
import { describe, expect, it, vi } from "vitest";
import { findTool } from "../support/tools.ts";

const QUICK = { electionTimeoutMs: 300 };

describe.for(["sagong", "etcd"])("startStores() with %s", (name) => {
  const program = name === "etcd" ? findTool("etcd") : undefined;

  it.skipIf(name === "etcd" && !program)(
    "isolates in both directions, and survives each fault of its leader",
    async () => {
      await using stores = await startStores({ ...QUICK, program });
      const first = await stores.leader();
      const old = first.client();
      await old.put("key", "before");

      await first.isolate();
      // The leader appends this write at once, and would send it if anything could leave.
      const cutOff = old.put("escaped", "yes", { timeoutMs: 1_000 }).catch(() => "failed");
      const second = await stores.leader();
      expect(second).not.toBe(first);
      await second.client().put("key", "after");
      expect(await cutOff).toBe("failed");
      expect(await second.client().get("escaped")).toBeUndefined();
      // Nothing arrives: the old leader has neither the new write nor the new term.
      await vi.waitFor(async () => expect((await old.admin.status()).leader).toBeUndefined());
      expect(await old.get("key", { stale: true })).toBe("before");

      await stores.heal();
      expect([await old.get("key"), await old.get("escaped")]).toEqual(["after", undefined]);
      for (const fault of ["kill", "pause"] as const) {
        const leader: StoreMember = await stores.leader();
        await leader[fault]();
        const next = await stores.leader();
        expect(next).not.toBe(leader);
        await next.client().put("key", fault);
        await stores.heal();
        expect(await leader.client().get("key")).toBe(fault);
      }
    },
  );
});
