/**
 * Keeps the memory of a busy member small (docs/decisions/0010). A member's data is in array
 * buffers, and its heap has only about 25 MB of objects. V8's defaults would add 128 MB:
 *
 * - The young generation grows to 64 MB under any lasting load.
 * - Old array buffers are collected only after their total has grown by 64 MB.
 */
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";
import type { Clock, Timer } from "@sagong/base";
import { limitHeapGrowth } from "@sagong/base/real";

const MIB = 1024 * 1024;
const LOOK_INTERVAL_MS = 250;
/** The young generation doubles until it is larger than this, so it ends at 16 MiB. */
const GROWING_YOUNG_BYTES_MAX = 12 * MIB;
/** A collection begins when the array buffers have grown by this much. */
const BUFFER_GROWTH_BYTES = 16 * MIB;
/** Minimum time between two such collections. Each takes 1 to 2 ms of CPU per MiB of the heap. */
const PAUSE_MS_PER_MIB = 64;
/** V8 begins an incremental collection when the array buffers have grown by this much. */
const V8_BUFFER_GROWTH_BYTES = 64 * MIB;
/** The percentage of `limitHeapGrowth` for a process with little work. */
const EARLY_COLLECTION_PERCENT = 20;

export interface StoreProcess {
  readonly cpuMicros: () => number;
  readonly sizes: () => { readonly heap: number; readonly young: number; readonly buffers: number };
  readonly setFlag: (flag: string) => void;
  readonly beginCollection: () => void;
}

const THIS_PROCESS: StoreProcess = {
  cpuMicros: () => {
    const { user, system } = process.cpuUsage();
    return user + system;
  },
  sizes: () => {
    const { used_heap_size: heap, external_memory: buffers } = getHeapStatistics();
    const young = getHeapSpaceStatistics().find(({ space_name: name }) => name === "new_space");
    return { heap, buffers, young: young?.space_size ?? 0 };
  },
  setFlag: setFlagsFromString,
  // `gc()` would stop the member for the whole collection. This buffer is never touched, so the
  // system gives it no memory.
  beginCollection: () => void Buffer.allocUnsafeSlow(V8_BUFFER_GROWTH_BYTES),
};

/** Replaces `limitHeapGrowth` in a member or a light daemon, until the returned function is called. */
export function limitStoreHeap(clock: Clock, member: StoreProcess = THIS_PROCESS): () => void {
  const { cpuMicros, sizes, setFlag } = member;
  let isLoaded = false;
  let factor = 0;
  const limitYoungGeneration = (): void => {
    const wanted = isLoaded && sizes().young <= GROWING_YOUNG_BYTES_MAX ? 2 : 1;
    if (wanted !== factor) setFlag(`--semi-space-growth-factor=${wanted}`);
    factor = wanted;
  };
  const stopLimit = limitHeapGrowth(clock, {
    cpuMicros,
    heapBytes: () => sizes().heap,
    setGrowthPercent: (percent) => setFlag(`--heap-growing-percent=${percent}`),
    letGrow: (may) => {
      isLoaded = may;
      setFlag(`--incremental-marking-soft-trigger=${may ? 0 : EARLY_COLLECTION_PERCENT}`);
      limitYoungGeneration();
    },
  });
  const limitBuffers = createBufferLimit(clock, member);
  const look = (): void => {
    limitYoungGeneration();
    limitBuffers();
    timer = clock.schedule(LOOK_INTERVAL_MS, look);
  };
  let timer: Timer = clock.schedule(LOOK_INTERVAL_MS, look);
  return () => {
    timer.cancel();
    stopLimit();
  };
}

/** Returns a function that begins a collection if one is due. */
function createBufferLimit(clock: Clock, { sizes, beginCollection }: StoreProcess): () => void {
  let lowest = Infinity;
  let before = 0;
  let collectedMs = clock.monotonicMs();
  return () => {
    const { heap, buffers } = sizes();
    const nowMs = clock.monotonicMs();
    // Under a heavy load, V8's own collections come first.
    if (buffers < before - BUFFER_GROWTH_BYTES) collectedMs = nowMs;
    before = buffers;
    lowest = Math.min(lowest, buffers);
    if (buffers - lowest < BUFFER_GROWTH_BYTES) return;
    if (nowMs - collectedMs < (PAUSE_MS_PER_MIB * heap) / MIB) return;
    [lowest, collectedMs] = [Infinity, nowMs];
    beginCollection();
  };
}
