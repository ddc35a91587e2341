/**
 * Clients that read, write, delete and swap a few keys until they are stopped. Each client uses one
 * member. The seed determines their operations but not the results.
 */
import { type Random, randomBelow, seededRandom } from "@sagong/base";
import type { EtcdClient } from "@sagong/kv/client";
import type { Comparison, Found, KeyOperation } from "@sagong/robustness";
import type { HistoryRecorder } from "./history-recorder.js";

export interface ChaosClientsOptions {
  readonly seed: number;
  /** One client per store, repeated in turn. */
  readonly stores: readonly EtcdClient[];
  readonly clientCount: number;
  readonly keyCount: number;
  readonly recorder: HistoryRecorder;
}

/**
 * Pause between two operations of a client. It limits a history to about 10,000 instead of 100,000
 * operations.
 */
const THINK_MS_MAX = 50;

export class ChaosClients {
  readonly #options: ChaosClientsOptions;
  readonly #running: readonly Promise<void>[];
  /** Last known value of each key, which swaps expect. */
  readonly #seen = new Map<string, Found | undefined>();
  #isStopped = false;

  constructor(options: ChaosClientsOptions) {
    this.#options = options;
    this.#running = Array.from({ length: options.clientCount }, (_, i) => this.#run(i));
  }

  /**
   * Resolves when all clients have their last answer. Rejects with errors that the store did not
   * cause.
   */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#running);
  }

  async #run(index: number): Promise<void> {
    const { seed, stores, recorder, keyCount } = this.#options;
    const random = seededRandom(seed + index);
    const store = stores[index % stores.length];
    if (!store) throw new Error("no stores");
    for (let count = 0; !this.#isStopped; count++) {
      const key = `chaos/${randomBelow(random, keyCount)}`;
      const operation = this.#choose(random, { key, value: `${index}-${count}` });
      const done = await recorder.run(store, { client: `client-${index}`, key }, operation);
      this.#note(key, done);
      const thinkMs = randomBelow(random, THINK_MS_MAX);
      await new Promise((resolve) => setTimeout(resolve, thinkMs));
    }
  }

  #choose(
    random: Random,
    { key, value }: { readonly key: string; readonly value: string },
  ): KeyOperation {
    const percent = randomBelow(random, 100);
    if (percent < 35) return { kind: "get", outcome: undefined };
    if (percent < 65) return { kind: "put", value, outcome: undefined };
    if (percent < 75) return { kind: "delete", outcome: undefined };
    const seen = this.#seen.get(key);
    const compare: Comparison =
      seen && percent < 85
        ? { by: "value", value: seen.value }
        : { by: "mod-revision", modRevision: seen?.modRevision ?? 0 };
    return { kind: "compare-and-put", compare, value, outcome: undefined };
  }

  #note(key: string, { kind, outcome }: KeyOperation): void {
    if (kind === "get" && outcome) this.#seen.set(key, outcome.found);
    if (kind === "compare-and-put" && outcome?.succeeded === false) {
      this.#seen.set(key, outcome.found);
    }
  }
}
