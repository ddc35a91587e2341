import { type Clock, type Random, randomBelow } from "@sagong/base";
import { JobHost, type JobThread } from "@sagong/kv/testing";

/** Each process gets one of these speeds. With the slowest, merges lag behind the writes. */
const DELAYS_MS_MAX = [1, 2, 5, 100];
const CALLS_PER_DEATH = 50;

/** Runs the worker's code after random delays. The thread sometimes dies, and forgets its jobs. */
export function createSimulatedJobThread(clock: Clock, random: Random): JobThread {
  const delayMsMax = DELAYS_MS_MAX[randomBelow(random, DELAYS_MS_MAX.length)] ?? 1;
  let calls = 0;
  let host = new JobHost(calls);
  return {
    call: async (request) => {
      await new Promise<void>((resolve) =>
        clock.schedule(randomBelow(random, delayMsMax), resolve),
      );
      calls++;
      if (randomBelow(random, CALLS_PER_DEATH) > 0) return host.answer(request);
      host = new JobHost(calls);
      return { kind: "lost" };
    },
  };
}
