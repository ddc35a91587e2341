/**
 * Floods members that have a slow link between them. Simulations cannot show this: their clients
 * have no HTTP/2 connection, on which a request could wait behind others.
 */
import { setImmediate } from "node:timers/promises";
import { openStores } from "@sagong/orchestrator/stores";
import { expect, it } from "vitest";

/** 20 Mbit/s. */
const LINK = { bytesPerSecond: 2_500_000 };
const VALUE = new Uint8Array(1_000_000);
const TTL_SECONDS = 10;
/** More than a client may have waiting in a member. */
const PUTS = 200;
/** The link needs more than the TTL for these. */
const AWAITED_PUTS = 30;

it.each([{ isLeader: true }, { isLeader: false }])(
  "renews a lease and answers reads on a connection that is full of large puts: %o",
  async ({ isLeader }) => {
    await using stores = await openStores({}, process.env);
    await stores.network.setLinks(() => LINK);
    const leader = await stores.leader();
    const store = stores.members.find((member) => (member === leader) === isLeader)!.client();
    const lease = await store.lease(TTL_SECONDS);
    await store.put("holder", "me", { lease });

    const flood = new AbortController();
    const options = { signal: flood.signal, timeoutMs: 300_000 };
    const failures: unknown[] = [];
    let written = 0;
    const puts: Promise<unknown>[] = [];
    for (let i = 0; i < PUTS; i++) {
      puts.push(
        store.put(`large/${i}`, VALUE, options).then(
          () => written++,
          (error: unknown) => failures.push(error),
        ),
      );
      // Encoding all values at once would delay the lease's renewal.
      await setImmediate();
    }
    const isFlooding = (): boolean => written < AWAITED_PUTS && failures.length === 0;
    while (isFlooding()) expect(await store.get("holder")).toBe("me");
    expect([failures, lease.ended.reason]).toEqual([[], undefined]);

    flood.abort();
    await Promise.all(puts);
    await store.put("last", VALUE, { timeoutMs: 60_000 });
    expect(await store.count({ prefix: "large/" })).toBeLessThan(2 * AWAITED_PUTS);
  },
);
