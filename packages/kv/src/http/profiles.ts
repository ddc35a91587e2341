/**
 * CPU and memory profiles of a member (`--enable-pprof`), from Node's own inspector without an open
 * inspector port. The JSON can be opened in Chrome's developer tools and in editors. Only one
 * profile is taken at a time, because each one slows down the process.
 */
import type { Session } from "node:inspector/promises";
import { type Clock, delay } from "@sagong/base";

export interface Profiles {
  /** Returns undefined while another profile is being taken. */
  processor(durationMs: number): Promise<string | undefined>;
  /** A sampled profile of allocations by function. It does not include memory contents. */
  heap(): Promise<string | undefined>;
}

/** Time for which allocations are sampled. */
const HEAP_MS = 5_000;

export function nodeProfiles(clock: Clock): Profiles {
  let isBusy = false;
  const take = async (use: (session: Session) => Promise<unknown>): Promise<string | undefined> => {
    if (isBusy) return undefined;
    isBusy = true;
    try {
      const { Session } = await import("node:inspector/promises"); // Imported late: most members never need the inspector.
      const session = new Session();
      session.connect();
      try {
        return JSON.stringify(await use(session));
      } finally {
        session.disconnect();
      }
    } finally {
      isBusy = false;
    }
  };
  return {
    processor: (durationMs) =>
      take(async (session) => {
        await session.post("Profiler.enable");
        await session.post("Profiler.start");
        await delay(clock, durationMs);
        return (await session.post("Profiler.stop")).profile;
      }),
    heap: () =>
      take(async (session) => {
        await session.post("HeapProfiler.enable");
        await session.post("HeapProfiler.startSampling");
        await delay(clock, HEAP_MS);
        return (await session.post("HeapProfiler.stopSampling")).profile;
      }),
  };
}
