/** A process of the simulated operator. It can crash at any moment, and leaves nothing behind. */
import { type Clock, createLogger, type Random, type Timer } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { Controller } from "../controller/controller.ts";
import { type RunningControllers, startControllers } from "../run/start-controllers.ts";
import type { Faults } from "./faults.ts";
import { FaultyClient, type RecordedWrite } from "./faulty-client.ts";

export interface OperatorProcessOptions {
  readonly controllers: readonly Controller[];
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly faults: Faults;
  readonly onWrite: (write: RecordedWrite) => void;
}

export class OperatorProcess {
  readonly running: RunningControllers;
  readonly #crashed = new AbortController();
  readonly #timers = new Set<Timer>();

  constructor({ controllers, random, ...parts }: OperatorProcessOptions) {
    const clock: Clock = {
      wallMs: () => parts.clock.wallMs(),
      monotonicMs: () => parts.clock.monotonicMs(),
      schedule: (delayMs, callback) => this.#schedule(parts.clock, { delayMs, callback }),
    };
    const { faults } = parts;
    const logger = createLogger("warn", ({ message, fields }) =>
      faults.log(`${message}: ${String(fields["error"])}`),
    );
    const client = new FaultyClient({ ...parts, clock, crashed: this.#crashed.signal });
    const dependencies = { client, clock, random, logger };
    this.running = startControllers(controllers, { identity: "simulation" }, dependencies);
  }

  /** Ends the process without warning. Afterwards no call returns and no timer fires. */
  crash(): void {
    this.#crashed.abort(new Error("crashed"));
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
  }

  #schedule(
    clock: Clock,
    { delayMs, callback }: { readonly delayMs: number; readonly callback: () => void },
  ): Timer {
    if (this.#crashed.signal.aborted) return { cancel: () => {} };
    const timer = clock.schedule(delayMs, () => {
      this.#timers.delete(own);
      callback();
    });
    const own: Timer = {
      cancel: () => {
        this.#timers.delete(own);
        timer.cancel();
      },
    };
    this.#timers.add(own);
    return own;
  }
}
