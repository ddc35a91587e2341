/**
 * Detects changes in a runtime. Uses the runtime's events if it supports them, and otherwise polls
 * every second, as the kubelet does (pkg/kubelet/pleg). Resumes after a runtime outage.
 */
import { RuntimeService } from "@sagong/api/gen/grpc/cri";
import { type Clock, errorText, type Logger, sleep, TaskGroup } from "@sagong/base";
import { StatusCode } from "@sagong/rpc";
import { type CriConnection, hasStatusCode } from "./cri-connection.ts";

export interface RuntimeWatchDependencies {
  readonly connection: CriConnection;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Compares the current state with the previous one. May reject; it is then called again soon. */
  readonly relist: () => Promise<void>;
  /** Called with the error when the runtime stops responding, and with undefined when it responds again. */
  readonly onReachable: (failure: string | undefined) => void;
}

/** Polling interval without events, as in the kubelet. */
const RELIST_MS = 1_000;
/** Polling interval if the runtime sends events. Polling continues because events may be lost. */
const RELIST_WITH_EVENTS_MS = 30_000;

export class RuntimeWatch {
  readonly #dependencies: RuntimeWatchDependencies;
  readonly #closing = new AbortController();
  readonly #tasks: TaskGroup;
  #hasEvents = false;
  #isDue = false;
  #isRelisting = false;
  #failure: string | undefined;

  constructor(dependencies: RuntimeWatchDependencies) {
    this.#dependencies = dependencies;
    this.#tasks = new TaskGroup((error) =>
      dependencies.logger.error("watch of the container runtime stopped unexpectedly", {
        error: errorText(error),
      }),
    );
  }

  start(): void {
    this.#tasks.run("look", () => this.#poll());
    this.#tasks.run("events", () => this.#followEvents());
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    await this.#tasks.settled();
  }

  async #poll(): Promise<void> {
    while (!this.#closing.signal.aborted) {
      await this.#relist();
      await this.#wait(this.#hasEvents ? RELIST_WITH_EVENTS_MS : RELIST_MS);
    }
  }

  /** Runs one check at a time. A change during a check triggers another check. */
  async #relist(): Promise<void> {
    this.#isDue = true;
    if (this.#isRelisting) return;
    this.#isRelisting = true;
    while (this.#isDue && !this.#closing.signal.aborted) {
      this.#isDue = false;
      await this.#relistOnce();
    }
    this.#isRelisting = false;
  }

  async #relistOnce(): Promise<void> {
    const { relist, logger, onReachable } = this.#dependencies;
    const before = this.#failure;
    try {
      await relist();
      this.#failure = undefined;
    } catch (error) {
      if (this.#closing.signal.aborted) return;
      this.#failure = errorText(error);
    }
    if (this.#failure === before) return;
    onReachable(this.#failure);
    if (this.#failure === undefined) logger.info("the container runtime answers again");
    else if (before === undefined) {
      logger.warn("the container runtime does not answer", { error: this.#failure });
    }
  }

  async #followEvents(): Promise<void> {
    const { connection } = this.#dependencies;
    const { signal } = this.#closing;
    const { getContainerEvents } = RuntimeService.methods;
    while (!signal.aborted) {
      try {
        for await (const _event of connection.stream(getContainerEvents, {}, signal)) {
          this.#hasEvents = true;
          this.#tasks.run("look", () => this.#relist());
        }
      } catch (error) {
        if (hasStatusCode(error, StatusCode.unimplemented)) return;
        if (!hasStatusCode(error, StatusCode.unavailable) && !signal.aborted) throw error;
      }
      this.#hasEvents = false;
      await this.#wait(RELIST_MS);
    }
  }

  /** Resolves after the time, or earlier when the watch is closed. */
  async #wait(ms: number): Promise<void> {
    await sleep(this.#dependencies.clock, ms, this.#closing.signal);
  }
}
