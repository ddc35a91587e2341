/** Delays in turns of the event loop, so that a seed decides the order of concurrent requests. */
import { type Random, randomBelow, type VirtualClock } from "@sagong/base";
import type { Storage, StorageWatch } from "../src/storage/storage.ts";

/** Waits for a random number of event loop turns, so that other tasks continue. */
export async function waitRandomTurns(random: Random, most: number): Promise<void> {
  for (let turns = randomBelow(random, most + 1); turns > 0; turns--)
    await new Promise((resolve) => setImmediate(resolve));
}

const MAX_TURNS = 100_000;

/** Awaits `promise` while advancing the clock by one millisecond per event loop turn. */
export async function awaitWithClock<T>(clock: VirtualClock, promise: Promise<T>): Promise<T> {
  let isSettled = false;
  const settled = promise.finally(() => {
    isSettled = true;
  });
  settled.catch(() => {}); // The caller gets the error below.
  for (let turns = 0; !isSettled; turns++) {
    if (turns > MAX_TURNS) throw new Error("it never ended");
    await new Promise((resolve) => setImmediate(resolve));
    clock.advance(1);
  }
  return settled;
}

/** The storage as seen by one of several API servers: responses and changes arrive late. */
export function withRandomDelays(storage: Storage, random: Random): Storage {
  const runWithRandomDelay = async <T>(act: () => Promise<T>): Promise<T> => {
    await waitRandomTurns(random, 3);
    const result = await act();
    await waitRandomTurns(random, 3);
    return result;
  };
  const watch = (...asked: Parameters<Storage["watch"]>): StorageWatch => {
    const changes = storage.watch(...asked);
    async function* delayedChanges() {
      for await (const batch of changes) {
        await waitRandomTurns(random, 12);
        yield batch;
      }
    }
    return {
      [Symbol.asyncIterator]: delayedChanges,
      requestProgress: () => changes.requestProgress(),
    };
  };
  return {
    get: (...asked) => runWithRandomDelay(() => storage.get(...asked)),
    list: (...asked) => runWithRandomDelay(() => storage.list(...asked)),
    create: (...asked) => runWithRandomDelay(() => storage.create(...asked)),
    update: (...asked) => runWithRandomDelay(() => storage.update(...asked)),
    delete: (...asked) => runWithRandomDelay(() => storage.delete(...asked)),
    commit: (...asked) => runWithRandomDelay(() => storage.commit(...asked)),
    currentVersion: () => runWithRandomDelay(() => storage.currentVersion()),
    supportsProgressRequests: () => storage.supportsProgressRequests(),
    watch,
  };
}
