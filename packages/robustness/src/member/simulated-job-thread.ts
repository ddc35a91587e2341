import { type Clock, type Random, randomBelow } from "@sagong/base";
import { JobHost, type JobThread } from "@sagong/kv/testing";

const SLOW_MS_MAX = 100;
/** Each process gets one of these speeds. With the slowest, merges lag behind the writes. */
const DELAYS_MS_MAX = [1, 2, 5, SLOW_MS_MAX];
const CALLS_PER_DEATH = 50;

export interface SimulatedJobThread extends JobThread {
  /** Whether the thread has the slowest speed, and works on a call. */
  isInSlowCall(): boolean;
}

/** Runs the worker's code after random delays. The thread sometimes dies, and forgets its jobs. */
export function createSimulatedJobThread(clock: Clock, random: Random): SimulatedJobThread {
  const delayMsMax = DELAYS_MS_MAX[randomBelow(random, DELAYS_MS_MAX.length)] ?? 1;
  let calls = 0;
  let openCalls = 0;
  let host = new JobHost(calls);
  return {
    isInSlowCall: () => delayMsMax === SLOW_MS_MAX && openCalls > 0,
    call: async (request) => {
      openCalls++;
      await new Promise<void>((resolve) =>
        clock.schedule(randomBelow(random, delayMsMax), resolve),
      );
      openCalls--;
      calls++;
      if (randomBelow(random, CALLS_PER_DEATH) > 0) return host.answer(request);
      host = new JobHost(calls);
      return { kind: "lost" };
    },
  };
}
