/**
 * Replaces the platform of this process, so that the commands run unchanged in virtual time: the
 * clocks, the connection to the API server, the registry, and other programs. Files are real.
 */
import childProcess from "node:child_process";
import { EventEmitter } from "node:events";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { PassThrough } from "node:stream";
import { type Clock, type Timer, VirtualClock } from "@sagong/base";
import { RestConnection } from "@sagong/client/rest";
import { RegistryClient } from "@sagong/node/images";

/** Returns the output. An error stands for exit code 1. */
export type Program = (args: readonly string[], cwd: string, env: NodeJS.ProcessEnv) => string;

const EPOCH_MS = Date.UTC(2040, 0, 1, 12);
/** Longer delays take at least `TICK_MS`, as on a slow machine. That saves most polls. */
const SHORT_MS = 50;
const TICK_MS = 1_000;
/** The calls run without the thread pool, which costs more than they do. */
const FILE_CALLS = "link lstat mkdir mkdtemp readdir readFile rename rm stat utimes writeFile";
/** A history that needs more virtual time hangs. */
const HISTORY_MS_MAX = 3 * 3_600_000;

export class Platform implements Clock {
  readonly #timers = new VirtualClock(EPOCH_MS);
  #skippedMs = 0;

  wallMs(): number {
    return this.#timers.wallMs() + this.#skippedMs;
  }

  monotonicMs(): number {
    return this.#timers.monotonicMs();
  }

  schedule(delayMs: number, callback: () => void): Timer {
    const nowMs = this.monotonicMs();
    const tickMs = Math.ceil((nowMs + delayMs) / TICK_MS) * TICK_MS;
    return this.#timers.schedule(delayMs > SHORT_MS ? tickMs - nowMs : delayMs, callback);
  }

  /** Moves the date, without running the timers between. */
  skip(durationMs: number): void {
    this.#skippedMs += durationMs;
  }

  /** Runs `work`, and advances the time whenever the process is idle. */
  async run<T>(
    edges: {
      readonly send: RestConnection["stream"];
      readonly programs: Record<string, Program>;
      readonly registry: ReadonlyMap<string, Buffer>;
    },
    work: () => Promise<T>,
  ): Promise<T> {
    const undo = [
      replace(Date, "now", () => this.wallMs()),
      replace(performance, "now", () => this.monotonicMs()),
      replace(globalThis, "setTimeout", (callback: () => void, delayMs = 0) => ({
        ...this.schedule(delayMs, callback),
        unref: () => {},
      })),
      replace(globalThis, "clearTimeout", (timer?: Timer) => timer?.cancel()),
      replace(process, "getuid", () => 1_000), // Root would use the machine's image store.
      ...FILE_CALLS.split(" ").map((name) =>
        replace(fs.promises, name, async (...args: unknown[]) =>
          Reflect.get(fs, `${name}Sync`)(...args),
        ),
      ),
      replace(RestConnection.prototype, "stream", edges.send),
      replace(RegistryClient.prototype, "fetchManifest", async (_name: string, digest: string) =>
        edges.registry.get(digest),
      ),
      replace(RegistryClient.prototype, "fetchBlob", async (_name: string, digest: string) => ({
        stream: new PassThrough().end(edges.registry.get(digest)),
      })),
      replace(childProcess, "spawn", (name: string, args: string[], { cwd = "", env = {} }) =>
        spawnSimulated(edges.programs[name] ?? unknownProgram(name), args, cwd, env),
      ),
      replace(childProcess, "execFile", (name: string, ...rest: unknown[]) => {
        // No program writes during a backup, so `find` sees no change.
        if (name !== "sync" && name !== "find") unknownProgram(name);
        (rest.at(-1) as (error: null, output: string) => void)(null, ""); // The callback comes last.
        return {};
      }),
    ];
    syncBuiltinESMExports();
    const state = { isDone: false };
    const result = work().finally(() => (state.isDone = true));
    result.catch(() => {}); // The caller gets the error below.
    try {
      while (!state.isDone) {
        await new Promise(setImmediate);
        if (state.isDone || isBusy()) continue;
        const nextMs = this.#timers.nextAtMs() ?? Infinity;
        if (nextMs > HISTORY_MS_MAX) throw new Error("the history hangs");
        this.#timers.advance(nextMs - this.monotonicMs());
      }
      return await result;
    } finally {
      for (const step of undo) step();
      syncBuiltinESMExports();
    }
  }
}

/** Whether work waits for a file, or for the next turn of the event loop. */
function isBusy(): boolean {
  return process.getActiveResourcesInfo().some((name) => /Req|Immediate/.test(name));
}

function replace(owner: object, name: string, value: unknown): () => void {
  const before: unknown = Reflect.get(owner, name);
  Reflect.set(owner, name, value);
  return () => Reflect.set(owner, name, before);
}

function unknownProgram(name: string): never {
  throw new Error(`the program ${name} is not simulated`);
}

function spawnSimulated(
  program: Program,
  args: readonly string[],
  cwd: string,
  env: NodeJS.ProcessEnv,
): EventEmitter {
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const child = Object.assign(new EventEmitter(), { stdout, stderr, kill: () => {} });
  let code = 0;
  try {
    stdout.write(program(args, cwd, env));
  } catch (error) {
    code = 1;
    stderr.write(String(error));
  }
  stderr.end();
  stdout.end().once("end", () => setImmediate(() => child.emit("close", code)));
  return child;
}
