/**
 * Keeps the heap of this process small while it has little work. V8 is made for speed, and lets a
 * process keep memory that only a busy one can use:
 *
 * - The young generation grows when many long-lived objects are created, as during a start. An
 *   almost idle process then keeps 32 MB that it does not use.
 * - The old generation is collected when it has grown by a factor. An almost idle process reaches
 *   this after hours, and keeps up to 128 MB of garbage until then.
 *
 * Under load, V8 decides, because both reduce the number of collections. Only a large heap gets a
 * smaller factor: V8 would let it grow to four times the size of its live objects.
 */
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import type { Clock, Timer } from "@sagong/base";

/**
 * CPU time that counts as startup and not as load. It is a little more than a whole cluster needs
 * to start. The limit uses CPU time instead of wall time, because a busy machine starts slowly.
 * While the young generation is small, it fills during requests, and their objects move to the old
 * generation. With a limit of 10 s, the first 50,000 gets would need twice the CPU time.
 */
const START_MICROS = 4_000_000;
const LOOK_INTERVAL_MS = 1_000;
/**
 * A process is under load above this share of one core. Idle components use up to 0.07. On a busy
 * machine, a loaded store may get little more than 0.1. Early collections would then add 50 % to
 * the CPU time of each put.
 */
const LOAD = 0.1;

/**
 * In a process with little work, V8 starts collecting the old generation after this percentage of
 * the allowed growth. V8's default is 0, which starts the collection shortly before the limit.
 */
const EARLY_COLLECTION_PERCENT = 20;

/**
 * A heap that has reached this size is collected whenever it has grown by `LARGE_GROWTH_PERCENT`.
 * `collector-pace.ts` sets the same flag, to about the same value for such a heap.
 */
const LARGE_HEAP_BYTES = 400 * 1024 * 1024;
const LARGE_GROWTH_PERCENT = 30;

/** Whether V8 can count array buffers as a part of the heap's growth. */
const CAN_COUNT_BUFFERS = Number.parseInt(process.versions.node, 10) >= 24;

/**
 * By default, V8 also marks the whole heap after each 64 MB of array buffers. The cost of a request
 * would then grow with the heap.
 */
export function countBuffersAsGrowth(): void {
  if (CAN_COUNT_BUFFERS) setFlagsFromString("--external-memory-accounted-in-global-limit");
}

/** The process whose heap is controlled: its CPU time, and the switch for its heap. */
export interface HeapControl {
  /** CPU time of the process so far. */
  readonly cpuMicros: () => number;
  readonly letGrow: (may: boolean) => void;
  readonly heapBytes: () => number;
  /** Sets the growth between two collections of the old generation. */
  readonly setGrowthPercent: (percent: number) => void;
}

const THIS_PROCESS: HeapControl = {
  cpuMicros: () => {
    const { user, system } = process.cpuUsage();
    return user + system;
  },
  letGrow: (may) => {
    // V8's default factor, and the factor that keeps the size.
    setFlagsFromString(`--semi-space-growth-factor=${may ? 2 : 1}`);
    const percent = may ? 0 : EARLY_COLLECTION_PERCENT;
    setFlagsFromString(`--incremental-marking-soft-trigger=${percent}`);
  },
  heapBytes: () => getHeapStatistics().used_heap_size,
  setGrowthPercent: (percent) => {
    setFlagsFromString(`--heap-growing-percent=${percent}`);
    countBuffersAsGrowth();
  },
};

/**
 * Controls the heap until the returned function is called. Only one such control may run per
 * process.
 */
export function limitHeapGrowth(
  clock: Clock,
  { cpuMicros, letGrow, heapBytes, setGrowthPercent }: HeapControl = THIS_PROCESS,
): () => void {
  let grows = false;
  letGrow(grows);
  let before = 0;
  const checkLoad = (): void => {
    const now = cpuMicros();
    const isLoaded = now > START_MICROS && now - before > LOAD * LOOK_INTERVAL_MS * 1_000;
    if (isLoaded !== grows) letGrow(isLoaded);
    [grows, before] = [isLoaded, now];
    if (heapBytes() > LARGE_HEAP_BYTES) setGrowthPercent(LARGE_GROWTH_PERCENT);
    timer = clock.schedule(LOOK_INTERVAL_MS, checkLoad);
  };
  let timer: Timer = clock.schedule(LOOK_INTERVAL_MS, checkLoad);
  return () => {
    timer.cancel();
    letGrow(true);
  };
}
