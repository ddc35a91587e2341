/** Runs one target in a worker thread. A hang or a crash is a finding, and a new worker continues. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { Worker } from "node:worker_threads";
import { Progress } from "./progress.ts";

export interface RunOptions {
  /** Seed of the first case. Each further case uses the next seed. */
  readonly seed: number;
  readonly cases?: number | undefined;
  readonly minutes?: number | undefined;
  /** Long runs also start other programs, and report slow cases. */
  readonly isLong: boolean;
  /** CPU time after which a case counts as a hang. */
  readonly hangMs?: number;
  readonly onFinding?: (finding: Finding) => void;
}

export interface Finding {
  readonly kind: string;
  readonly message: string;
  readonly seed: number;
  readonly input: Uint8Array;
}

export interface RunResult {
  readonly cases: number;
  readonly accepted: number;
  /** Number of cases that were also given to another program. */
  readonly compared: number;
  readonly wallMs: number;
  readonly cpuMs: number;
  readonly findings: readonly Finding[];
}

export interface WorkerData {
  readonly module: string;
  readonly seed: number;
  readonly endSeed: number;
  readonly endMs: number;
  readonly isLong: boolean;
  /** Kinds of findings that are already reported. */
  readonly known: readonly string[];
  readonly memory: SharedArrayBuffer;
}

const HANG_MS = 10_000;
/** A case that waits uses no CPU. It counts as a hang after this time. */
const WAIT_MS = 300_000;
const POLL_MS = 100;
/** The stack is as small as that of Node's main thread. Workers have 4 MB by default. */
const LIMITS = { maxOldGenerationSizeMb: 512, stackSizeMb: 1.15 };

/** `module` is the URL of the target's file. */
export async function runTarget(module: string, options: RunOptions): Promise<RunResult> {
  const { cases = Infinity, minutes = Infinity, isLong, hangMs = HANG_MS, onFinding } = options;
  const [startMs, startCpuMs] = [Date.now(), cpuMs()];
  const [endSeed, endMs] = [options.seed + cases, startMs + 60_000 * minutes];
  const progress = new Progress();
  const findings: Finding[] = [];
  const add = (finding: Finding): void => {
    if (findings.some(({ kind }) => kind === finding.kind)) return;
    findings.push(finding);
    onFinding?.(finding);
  };
  for (let seed = options.seed; seed < endSeed && Date.now() < endMs;) {
    const known = findings.map(({ kind }) => kind);
    const data = { module, seed, endSeed, endMs, isLong, known, memory: progress.memory };
    const before = progress.current.step;
    const failure = await runWorker(data, { hangMs, add });
    if (failure === undefined) break;
    const { seed: last, input, step } = progress.current;
    if (step === before) throw new Error(`Cannot load ${module}: ${failure}`);
    add({ kind: failure.split("\n")[0] ?? "", message: failure, seed: last, input });
    progress.countCase(false);
    seed = last + 1;
  }
  return {
    ...progress.totals,
    wallMs: Date.now() - startMs,
    cpuMs: cpuMs() - startCpuMs,
    findings,
  };
}

export function targetModule(name: string): string {
  return pathToFileURL(join(import.meta.dirname, "targets", `${name}.ts`)).href;
}

/** CPU time of all threads of this process. */
export function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** Resolves with the reason if the worker stopped before it finished. */
async function runWorker(
  workerData: WorkerData,
  { hangMs, add }: { readonly hangMs: number; readonly add: (finding: Finding) => void },
): Promise<string | undefined> {
  const options = { workerData, resourceLimits: LIMITS, execArgv: [] };
  const progress = new Progress(workerData.memory);
  progress.pause();
  const worker = new Worker(join(import.meta.dirname, "worker.ts"), options);
  let since = { check: progress.check, cpuMs: cpuMs(), ms: Date.now() };
  let timer: NodeJS.Timeout | undefined;
  const failure = await new Promise<string | undefined>((resolve) => {
    worker.on("message", (one: Finding | "done") =>
      one === "done" ? resolve(undefined) : add(one),
    );
    worker.on("error", (error: Error) => resolve(`crashes\n    ${error.stack}`));
    worker.on("exit", () => resolve("waits for ever"));
    timer = setInterval(() => {
      const { check } = progress;
      if (check !== since.check || check === undefined)
        since = { check, cpuMs: cpuMs(), ms: Date.now() };
      else if (cpuMs() - since.cpuMs > hangMs || Date.now() - since.ms > WAIT_MS) resolve("hangs");
    }, POLL_MS);
  });
  clearInterval(timer);
  await worker.terminate();
  return failure;
}
