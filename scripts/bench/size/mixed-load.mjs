// @ts-check
/** Random gets, overwrites and paged lists at once, with one compaction in their middle. */
import { setTimeout as sleep } from "node:timers/promises";
import { Histogram } from "../store/load/histogram.mjs";

const GETS_IN_FLIGHT = 32;
const PUTS_IN_FLIGHT = 32;
const COMPACTION_LIMIT_MS = 3_600_000;

/**
 * The compaction starts after half of `seconds`. The load goes on for at least the other half, and
 * until the store has removed the old revisions from its database.
 * @param {import("@sagong/kv/client").EtcdClient} client
 * @param {import("./checked-requests.mjs").CheckedRequests} requests
 * @param {{ seconds: number, compacts: boolean }} options
 */
export async function runMixedLoad(client, requests, { seconds, compacts }) {
  const times = { gets: new Histogram(), puts: new Histogram(), lists: new Histogram() };
  const began = performance.now();
  let isOver = false;
  let compaction = { ms: Number.NaN, overwrites: 0 };
  /** @param {Histogram} histogram @param {() => Promise<unknown>} send */
  const repeat = async (histogram, send) => {
    do {
      const sentAt = performance.now();
      await send();
      histogram.record(performance.now() - sentAt);
      // oxlint-disable-next-line no-unmodified-loop-condition -- the compaction ends the load
    } while (!isOver);
  };
  const compact = async () => {
    await sleep(seconds * 500);
    const [overwrites, sentAt] = [times.puts.count, performance.now()];
    const request = { revision: requests.listRevision, physical: true };
    const compacted = client.compact(request, { timeoutMs: COMPACTION_LIMIT_MS }).then(() => {
      compaction = { ms: performance.now() - sentAt, overwrites };
    });
    await Promise.all([compacted, sleep(seconds * 500)]);
  };
  try {
    await Promise.all([
      ...Array.from({ length: GETS_IN_FLIGHT }, () =>
        repeat(times.gets, () => requests.get(client)),
      ),
      ...Array.from({ length: PUTS_IN_FLIGHT }, () =>
        repeat(times.puts, () => requests.overwrite(client)),
      ),
      repeat(times.lists, () => requests.list(client)),
      (compacts ? compact() : sleep(seconds * 1_000)).then(() => (isOver = true)),
    ]);
  } finally {
    isOver = true;
  }
  const elapsed = (performance.now() - began) / 1_000;
  const figuresOf = (/** @type {Histogram} */ histogram) => ({
    perSecond: histogram.count / elapsed,
    ...histogram.summary(),
  });
  const [gets, puts, lists] = [
    figuresOf(times.gets),
    figuresOf(times.puts),
    figuresOf(times.lists),
  ];
  return { gets, puts, lists, compaction };
}
