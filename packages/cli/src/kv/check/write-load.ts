/**
 * Generates writes from many clients at a constant rate, and measures their duration. `check perf`
 * and `check datascale` judge the results.
 */
import { type Clock, encodeUtf8, errorText, sleep } from "@sagong/base";

export interface WriteLoad {
  readonly prefix: string;
  readonly keyBytes: number;
  readonly valueBytes: number;
  /** Writes per second of all clients together. Default: no limit. */
  readonly rate?: number;
  /** The load ends after `count` writes or `durationMs`, whichever comes first. */
  readonly count: number;
  readonly durationMs: number;
}

export interface LoadClient {
  put(entry: { readonly key: Uint8Array; readonly value: Uint8Array }): Promise<unknown>;
}

export interface LoadReport {
  readonly writesPerSecond: number;
  /** Duration of the slowest write in seconds. */
  readonly slowest: number;
  /** Standard deviation in seconds. */
  readonly deviation: number;
  /** Number of occurrences by error text. */
  readonly errors: ReadonlyMap<string, number>;
}

/** Runs the load. Ends early if `signal` is aborted. */
export async function runWriteLoad(
  clients: readonly LoadClient[],
  load: WriteLoad,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<LoadReport> {
  const startMs = clock.monotonicMs();
  const endMs = startMs + load.durationMs;
  const intervalMs = load.rate === undefined ? 0 : 1000 / load.rate;
  const value = new Uint8Array(load.valueBytes);
  const tookMs: number[] = [];
  const errors = new Map<string, number>();
  let begun = 0;
  let nextMs = startMs;
  const work = async (client: LoadClient): Promise<void> => {
    while (begun < load.count && !signal.aborted) {
      // The load does not catch up after a delay, so the rate never exceeds its limit.
      const dueMs = Math.max(nextMs, clock.monotonicMs());
      if (dueMs >= endMs) return;
      nextMs = dueMs + intervalMs;
      const key = keyOf(load, begun++);
      if (intervalMs > 0) await sleep(clock, dueMs - clock.monotonicMs(), signal);
      if (signal.aborted) return;
      const sentMs = clock.monotonicMs();
      try {
        await client.put({ key, value });
        tookMs.push(clock.monotonicMs() - sentMs);
      } catch (error) {
        errors.set(errorText(error), (errors.get(errorText(error)) ?? 0) + 1);
      }
    }
  };
  await Promise.all(clients.map(work));
  return { ...summarizeLatencies(tookMs, clock.monotonicMs() - startMs), errors };
}

/** 2^64 divided by the golden ratio. The number is odd, so no two indexes get the same product. */
const SCATTER = 0x9e3779b97f4a7c15n;

/** A unique key per index, in scattered order. Ascending keys would be the easiest case for a store. */
function keyOf({ prefix, keyBytes }: WriteLoad, index: number): Uint8Array {
  const start = encodeUtf8(prefix);
  const key = new Uint8Array(start.length + keyBytes);
  key.set(start);
  const number = BigInt.asUintN(64, BigInt(index + 1) * SCATTER);
  new DataView(key.buffer).setBigUint64(start.length, number);
  return key;
}

function summarizeLatencies(
  tookMs: readonly number[],
  totalMs: number,
): Omit<LoadReport, "errors"> {
  const count = tookMs.length;
  const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
  const mean = count === 0 ? 0 : sum(tookMs) / count;
  const variance = count === 0 ? 0 : sum(tookMs.map((ms) => (ms - mean) ** 2)) / count;
  return {
    writesPerSecond: totalMs === 0 ? 0 : (count * 1000) / totalMs,
    slowest: tookMs.reduce((a, b) => Math.max(a, b), 0) / 1000,
    deviation: Math.sqrt(variance) / 1000,
  };
}
