/**
 * Runs random programs on pairs of servers. The first program with a difference is made as short as
 * possible. It is reported with the flags to run it again.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { ServerPair } from "./pair.ts";
import { ProgramGenerator } from "./programs.ts";
import { type Outcome, runProgram } from "./run-program.ts";
import { type Rebuild, type Step, stepText } from "./step.ts";

/** Much longer than the longest program needs on a busy machine. */
const PROGRAM_LIMIT_MS = 180_000;
/** Interval at which an idle first pair looks for a program with a rebuild. */
const LOOK_MS = 100;

export interface CompareOptions {
  readonly seed: number;
  /** One in this many programs has a rebuild. Use 0 for no rebuilds. */
  readonly rebuildEvery: number;
  /** The number of the first program. Default: 0. */
  readonly first?: number | undefined;
  /** No further program begins when either limit is reached. Default: no limit. */
  readonly programs?: number | undefined;
  readonly calls?: number | undefined;
  /** Time limit for shortening a program with a difference. */
  readonly shorteningMs: number;
  /** Called after each program. */
  readonly onProgress?: (totals: Totals) => void;
}

export class Totals {
  programs = 0;
  /** Number of programs that a known bug has ended early. */
  cut = 0;
  calls = 0;
  readonly rebuilds: Map<Rebuild, number> = new Map();
  readonly knownBugs: Map<string, number> = new Map();

  add({ calls, rebuilds, knownBugs, isCut }: Outcome): void {
    this.programs++;
    this.calls += calls;
    if (isCut) this.cut++;
    for (const how of rebuilds) this.rebuilds.set(how, (this.rebuilds.get(how) ?? 0) + 1);
    for (const bug of knownBugs) this.knownBugs.set(bug, (this.knownBugs.get(bug) ?? 0) + 1);
  }
}

export interface Comparison {
  /** Readable description; undefined if there is no difference. */
  readonly difference: string | undefined;
  readonly totals: Totals;
}

type FoundDifference = NonNullable<Outcome["difference"]>;

/**
 * Each pair runs one program at a time. The first pair runs all programs with a rebuild, because a
 * new process is slow for thousands of calls. Rejects if a server ends or does not answer.
 */
export async function compareServers(
  pairs: readonly ServerPair[],
  choice: CompareOptions,
): Promise<Comparison> {
  const { seed, rebuildEvery, first = 0, programs = Infinity, calls = Infinity } = choice;
  const source = new ProgramGenerator({ seed, rebuildEvery, minor: pairs[0]?.minor ?? 0 });
  const totals = new Totals();
  /** Programs with a rebuild that wait for the first pair. */
  const waiting: number[] = [];
  let next = first;
  let isOver = false;
  const take = async (pair: ServerPair): Promise<number | undefined> => {
    const isFirst = pair === pairs[0];
    for (;;) {
      if (isOver) return undefined;
      if (isFirst && waiting.length > 0) return waiting.shift();
      if (next >= first + programs || totals.calls >= calls) return undefined;
      if (isFirst && pairs.length > 1) await delay(LOOK_MS);
      else if (!isFirst && source.hasRebuild(next)) waiting.push(next++);
      else return next++;
    }
  };
  const work = async (pair: ServerPair): Promise<string | undefined> => {
    for (let number = await take(pair); number !== undefined; number = await take(pair)) {
      const again = `Again: --seed ${seed} --rebuild-every ${rebuildEvery} --path ${number}`;
      const outcome = await runWithTimeout(runProgram(pair, await source.at(number))).catch(
        (cause: unknown) => {
          isOver = true;
          throw new Error(`a program has no answer. ${again}\n${pair.store.output}`, { cause });
        },
      );
      totals.add(outcome);
      choice.onProgress?.(totals);
      if (!outcome.difference || isOver) continue;
      isOver = true;
      const { steps, text } = await shrinkProgram(pair, outcome.difference, choice.shorteningMs);
      return [...steps.map((step, i) => `${i + 1}. ${stepText(step)}`), text, again].join("\n");
    }
    return undefined;
  };
  const working = pairs.map(work);
  // No pair may be in use when the caller stops it.
  await Promise.allSettled(working);
  return { difference: (await Promise.all(working)).find(Boolean), totals };
}

/** Removes ever shorter sequences of steps as long as the difference remains. */
async function shrinkProgram(
  pair: ServerPair,
  found: FoundDifference,
  limitMs: number,
): Promise<FoundDifference> {
  const endMs = performance.now() + limitMs;
  let shortest = found;
  for (
    let size = Math.ceil(found.steps.length / 2);
    size > 0;
    size = size === 1 ? 0 : Math.ceil(size / 2)
  ) {
    for (let at = 0; at < shortest.steps.length && performance.now() < endMs;) {
      const rest: readonly Step[] = shortest.steps.toSpliced(at, size);
      const { difference } = await runWithTimeout(runProgram(pair, rest));
      if (difference) shortest = difference;
      else at += size;
    }
  }
  return shortest;
}

/** Rejects if a program does not end within the limit. */
async function runWithTimeout<T>(program: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      reject(new Error(`It has not ended within ${PROGRAM_LIMIT_MS / 1000} s`));
    }, PROGRAM_LIMIT_MS);
  });
  try {
    return await Promise.race([program, limit]);
  } finally {
    clearTimeout(timer);
  }
}
