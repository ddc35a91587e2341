/**
 * The files that the agent and a container's wrapper use to coordinate the container's start and
 * exit. They are in the container's folder. container-wrapper.ts explains each file.
 */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Clock, delay, hasCode, ifExistsSync } from "@sagong/base";
import { identifyProcess, type ProcessIdentity } from "@sagong/base/real";

export interface WrapperProcesses {
  readonly wrapper: ProcessIdentity | undefined;
  /** The main process, a child of the wrapper. */
  readonly child: ProcessIdentity | undefined;
}

/**
 * Maximum time for a new wrapper to write its pid file. Covers a shell's startup time, with some
 * margin.
 */
const START_LIMIT_MS = 5_000;
const POLL_MS = 5;

export class WrapperFiles {
  readonly #folder: string;
  readonly #clock: Clock;

  constructor(folder: string, clock: Clock) {
    this.#folder = folder;
    this.#clock = clock;
  }

  /** Undefined while the main process runs, and if the wrapper was killed. */
  get exitCode(): number | undefined {
    const text = this.#read("exit");
    return text === undefined ? undefined : Number.parseInt(text, 10);
  }

  /**
   * Claims the start. Returns true if nobody had claimed it before. In that case, the wrapper exits
   * by itself.
   */
  tryClaimStart(): boolean {
    try {
      mkdirSync(join(this.#folder, "claim"));
      return true;
    } catch (error) {
      if (hasCode(error, "EEXIST")) return false;
      throw error;
    }
  }

  /**
   * Waits for a new wrapper to start. If the wrapper is late, the agent tries to claim the start,
   * which stops the wrapper. If the wrapper claimed first, the wait continues. Resolves with
   * undefined if the container did not start.
   */
  async awaitStart(): Promise<WrapperProcesses | undefined> {
    return (await this.#awaitProcesses()) ?? this.recoverStart();
  }

  /** Finds out whether a wrapper has claimed the start, and prevents the start if not. */
  async recoverStart(): Promise<WrapperProcesses | undefined> {
    return this.tryClaimStart() ? undefined : this.#awaitProcesses();
  }

  async #awaitProcesses(): Promise<WrapperProcesses | undefined> {
    const untilMs = this.#clock.monotonicMs() + START_LIMIT_MS;
    while (this.#clock.monotonicMs() < untilMs) {
      const [wrapperPid, childPid] = (this.#read("pid") ?? "").split(" ").map(Number);
      if (wrapperPid && childPid) {
        return { wrapper: identifyProcess(wrapperPid), child: identifyProcess(childPid) };
      }
      await delay(this.#clock, POLL_MS);
    }
    return undefined;
  }

  #read(name: string): string | undefined {
    return ifExistsSync(() => readFileSync(join(this.#folder, name), "utf8"));
  }
}
