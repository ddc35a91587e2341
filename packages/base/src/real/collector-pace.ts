/**
 * Controls how early V8 collects the old generation of this process. By default V8 lets a heap grow
 * by a factor before it marks it again, and counts array buffers as growth. A store's heap is small
 * (about 20 MB), but megabytes of messages pass through it per second. V8 marks it five times per
 * second, with four threads. Measured on a store with 1,000 puts in flight: this takes a quarter of
 * all CPU time, and 33 instead of 25 µs per put.
 *
 * A small heap may therefore grow by `GROWTH_BYTES` before it is marked. Large heaps are left to V8.
 */
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";
import type { Clock, Timer } from "@sagong/base";
import { countBuffersAsGrowth } from "./limit-heap-growth.js";

/** Maximum garbage that a process may keep. V8 itself allows this much for a heap of the same size. */
const GROWTH_BYTES = 128 * 1024 * 1024;
const GROWTH_PERCENT_MAX = 500;
/** Below this percentage, V8 chooses the factor itself, based on how long a collection takes. */
const GROWTH_PERCENT_MIN = 100;
/** The old generation of a small cluster's components stays below this size. */
const SMALL_CACHE_BYTES = 48 * 1024 * 1024;
const CACHE_GROWTH_BYTES = 32 * 1024 * 1024;
/** The percentage that `limitHeapGrowth` sets for a large heap. */
const CACHE_GROWTH_PERCENT_MIN = 30;
/** Milliseconds between two checks. A heap takes longer than this to become large. */
const LOOK_INTERVAL_MS = 1_000;

/**
 * Controls the pace until the returned function is called. `heapBytes` returns the relevant heap
 * size. Only one such control may run per process.
 */
export function controlGcPace(
  clock: Clock,
  heapBytes: () => number = () => getHeapStatistics().used_heap_size,
  percentOf: (heapBytes: number) => number = growthPercent,
): () => void {
  let set = 0;
  let timer: Timer;
  const adjustPace = (): void => {
    const bytes = heapBytes();
    const percent = percentOf(bytes);
    if (percent > 0 && bytes > GROWTH_BYTES) countBuffersAsGrowth();
    if (percent !== set) setFlagsFromString(`--heap-growing-percent=${percent}`);
    set = percent;
    timer = clock.schedule(LOOK_INTERVAL_MS, adjustPace);
  };
  adjustPace();
  return () => {
    timer.cancel();
    if (set !== 0) setFlagsFromString("--heap-growing-percent=0");
  };
}

/**
 * The pace for a process whose heap consists of informers' caches. V8 would let such a heap grow to
 * four times the size of its live objects.
 */
export function controlCacheGcPace(clock: Clock): () => void {
  return controlGcPace(clock, oldGenerationBytes, cacheGrowthPercent);
}

/** The pace for an API server. Each collection delays requests, so a large heap may grow like a small one. */
export function controlServerGcPace(clock: Clock): () => void {
  return controlGcPace(clock, createLiveHeapReader(), serverGrowthPercent);
}

export function serverGrowthPercent(heapBytes: number): number {
  return growthPercent(heapBytes) || largeGrowthPercent(heapBytes, GROWTH_BYTES);
}

export function cacheGrowthPercent(heapBytes: number): number {
  return heapBytes < SMALL_CACHE_BYTES ? 0 : largeGrowthPercent(heapBytes, CACHE_GROWTH_BYTES);
}

function largeGrowthPercent(heapBytes: number, growthBytes: number): number {
  return Math.max(CACHE_GROWTH_PERCENT_MIN, Math.floor((10 * growthBytes) / heapBytes) * 10);
}

/**
 * Returns a reader of the heap size after the last collection. Use it where garbage should not
 * cause earlier collections, as in an API server. In a store it would cost a tenth more CPU time
 * per put.
 */
function createLiveHeapReader(): () => number {
  let [before, living] = [0, 0];
  return () => {
    const now = oldGenerationBytes();
    if (now < before || living === 0) living = now;
    before = now;
    return living;
  };
}

/** Bytes in the old generation, including garbage. */
function oldGenerationBytes(): number {
  const spaces = getHeapSpaceStatistics().filter(
    ({ space_name: name }) => !name.startsWith("new_"),
  );
  return spaces.reduce((sum, { space_used_size: bytes }) => sum + bytes, 0);
}

/**
 * The growth factor in percent. 0 lets V8 choose. The value is rounded to steps, so that the flag
 * rarely has to be set.
 */
export function growthPercent(heapBytes: number): number {
  const percent = Math.floor(GROWTH_BYTES / heapBytes) * 100;
  return percent < GROWTH_PERCENT_MIN ? 0 : Math.min(GROWTH_PERCENT_MAX, percent);
}
