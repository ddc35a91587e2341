import type { MetricsRegistry } from "@sagong/base";
import type { Turns } from "../../limits/turns.ts";
import type { StartApiServerDependencies } from "../api-server-options.ts";

/**
 * The parts that a server has opened so far. They are closed in reverse order, when the server
 * stops or if its start fails.
 */
export class Closers {
  readonly #closers: (() => unknown)[] = [];

  /** Adds a function that closes a part. If it returns a promise, `close()` waits for it. */
  add(close: () => unknown): void {
    this.#closers.push(close);
  }

  async close(): Promise<void> {
    for (let close = this.#closers.pop(); close; close = this.#closers.pop()) await close();
  }
}

/** Dependencies of every part. */
export interface PartDependencies extends StartApiServerDependencies, Turns {
  readonly newUid: () => string;
  readonly metrics: MetricsRegistry;
  readonly opened: Closers;
}
