/** Runs the cases of one target in a thread that can be stopped, and posts each kind of finding once. */
import { getHeapStatistics } from "node:v8";
import { parentPort, workerData } from "node:worker_threads";
import { Dice } from "./dice.ts";
import { Progress } from "./progress.ts";
import { cpuMs, type Finding, type WorkerData } from "./run-target.ts";
import { shrink } from "./shrink.ts";
import { type FuzzCase, CheckFailure, type Target } from "./target.ts";

/**
 * Bytes of buffers that one case may allocate, in total for both implementations and all checks.
 */
const BUFFER_BYTES_MAX = 128 * 1024 * 1024;
/** CPU time that one case may take in a long run: a fixed part, and a part for each byte. */
const SLOW_MS = 500;
const SLOW_MS_PER_BYTE = 0.005;
/** CPU time for shrinking one input. */
const SHRINK_MS = 5_000;
/** Some cases are also compared with a program, in small batches. */
const COMPARED = { cases: 10, bytesMax: 100_000 };

const { module, seed: first, endSeed, endMs, isLong, known, memory } = workerData as WorkerData; // From `runTarget`.
const { target } = (await import(module)) as { readonly target: Target }; // Every target file has it.
const progress = new Progress(memory);
const kinds = new Set(known);
const batch = new Map<Buffer, number>();

for (let seed = first; seed < endSeed && Date.now() < endMs; seed++) {
  progress.begin(seed, Buffer.alloc(0));
  const one = await target.makeCase(new Dice(seed));
  const result = await runCase(one, seed, one.input);
  progress.countCase(result === true);
  if (result instanceof CheckFailure) await shrinkAndPost(one, seed, result);
  else if (shouldCompare(one, seed)) batch.set(one.input, seed);
  if (batch.size === (target.batchCases ?? COMPARED.cases)) await compareBatch();
}
if (batch.size > 0) await compareBatch();
parentPort?.postMessage("done");

function shouldCompare({ input, isComparable = true }: FuzzCase, seed: number): boolean {
  const isDue = (seed - first) % (target.comparedEvery ?? 1) === 0;
  return (
    isLong && "compare" in target && isComparable && isDue && input.length <= COMPARED.bytesMax
  );
}

async function compareBatch(): Promise<void> {
  progress.pause();
  const { compared = 0, differences = [] } = (await target.compare?.([...batch.keys()])) ?? {};
  for (const { input, fault } of differences) post(fault, batch.get(input) ?? first, input);
  progress.countCompared(compared);
  batch.clear();
}

async function runCase(
  one: FuzzCase,
  seed: number,
  input: Buffer,
): Promise<boolean | CheckFailure> {
  progress.begin(seed, input);
  const [startMs, bytes] = [cpuMs(), getHeapStatistics().external_memory];
  try {
    const isAccepted = await one.check(input, new Dice(seed + 1));
    const [ms, grown] = [cpuMs() - startMs, getHeapStatistics().external_memory - bytes];
    if (grown > BUFFER_BYTES_MAX) return new CheckFailure("allocates too much", { bytes: grown });
    const isSlow = isLong && ms > SLOW_MS + SLOW_MS_PER_BYTE * input.length;
    return isSlow ? new CheckFailure("is too slow", { ms, bytes: input.length }) : isAccepted;
  } catch (error) {
    return error instanceof CheckFailure ? error : unexpectedErrorFault(error);
  }
}

/** Errors are of one kind if they have the same type and come from the same file. */
function unexpectedErrorFault(error: unknown): CheckFailure {
  const { name, message, stack = "" } = error instanceof Error ? error : new Error(String(error));
  const [, file = "", line = ""] = /((?:packages|test)\/[\w./-]+):(\d+)/.exec(stack) ?? [];
  return new CheckFailure(`throws ${name} in ${file}`, `line ${line}: ${message}`);
}

async function shrinkAndPost(one: FuzzCase, seed: number, first: CheckFailure): Promise<void> {
  if (kinds.has(first.kind)) return;
  const deadlineMs = cpuMs() + SHRINK_MS;
  let fault = first;
  const input = await shrink(one.input, async (shorter) => {
    const result = cpuMs() < deadlineMs && (await runCase(one, seed, shorter));
    if (!(result instanceof CheckFailure) || result.kind !== first.kind) return false;
    fault = result;
    return true;
  });
  post(fault, seed, input);
}

function post({ kind, message }: CheckFailure, seed: number, input: Buffer): void {
  if (kinds.has(kind)) return;
  kinds.add(kind);
  parentPort?.postMessage({ kind, message, seed, input } satisfies Finding);
}
