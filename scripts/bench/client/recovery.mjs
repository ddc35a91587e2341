// @ts-check
/** Measures how long a client of three members waits after a fault of the member that it uses. */
import { setTimeout as sleep } from "node:timers/promises";
import { connectStore } from "@sagong/kv/public-client";

/** @typedef {{ name: string, act: "isolate" | "pause" | "kill", hitsLeader: boolean }} Fault */

/** @type {readonly Fault[]} */
export const FAULTS = [
  { name: "follower cut off", act: "isolate", hitsLeader: false },
  { name: "leader cut off", act: "isolate", hitsLeader: true },
  { name: "leader frozen", act: "pause", hitsLeader: true },
  { name: "leader killed", act: "kill", hitsLeader: true },
];

/**
 * Returns milliseconds since the fault. `writes` is the end of the last write that was in flight at
 * another member.
 * @param {import("@sagong/orchestrator/stores").Stores} stores @param {Fault} fault
 * @returns {Promise<Record<string, number>>}
 */
export async function measureRecovery(stores, { act, hitsLeader }) {
  const leader = await stores.leader();
  const victim = stores.members.find((one) => (one === leader) === hitsLeader) ?? leader;
  const rest = stores.endpoints.filter((endpoint) => endpoint !== victim.endpoint);
  await using store = connectStore({ endpoints: [victim.endpoint, ...rest] });
  await using other = connectStore({ endpoints: rest });
  const held = await other.lock("job", { lease: 60 });
  const waiter = store.lock("job", { lease: 60 });
  const watch = (await store.watch("news"))[Symbol.asyncIterator]().next();
  const mirrored = Promise.withResolvers();
  await other.delete("copy");
  using _mirror = await store.mirror("copy", {
    onChange: (_, copy) => copy.size > 0 && mirrored.resolve(undefined),
  });
  await sleep(1_000 + Math.random() * 1_000); // The fault meets the probes at any phase.
  let isOver = false;
  const write = async () => {
    // Only the duration counts here. Tests check the outcome.
    while (!isOver) await other.put("load", "").catch(() => {});
  };
  const writes = Promise.all([write(), write(), write()]);
  const beganMs = performance.now();
  const time = (/** @type {Promise<unknown>} */ end) =>
    end.then(() => Math.round(performance.now() - beganMs));
  await victim[act]();
  isOver = true;
  const ends = Promise.all([watch, mirrored.promise, waiter, writes].map(time));
  await stores.leader();
  await Promise.all([other.put("news", ""), other.put("copy", ""), held.unlock()]);
  const [watchMs = 0, mirror = 0, lock = 0, writesMs = 0] = await ends;
  await (await waiter).unlock();
  await stores.heal();
  return { watch: watchMs, mirror, lock, writes: writesMs };
}
