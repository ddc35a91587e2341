/** Runs all controllers in one process. Only the elected instance works. */
import { setMaxListeners } from "node:events";
import type { Resource } from "@sagong/api";
import { delay, errorText, TaskGroup } from "@sagong/base";
import {
  type ComponentDependencies,
  type Controller,
  type ControllerContext,
  EventRecorder,
  type PreparedComponent,
  type RunningComponent,
  startElectedComponent,
} from "@sagong/client/controller";
import {
  type ControllerDependencies,
  type ControllerSettings,
  immediateControllers,
  deferredControllers,
} from "./all-controllers.ts";

export interface ControllerManagerOptions extends ControllerSettings {
  /**
   * Name of this instance in the leader election. An instance that keeps its name after a restart
   * becomes leader again immediately.
   */
  readonly identity: string;
  /** Called when the last controller has started. */
  readonly onStarted?: (() => void) | undefined;
}

/** Delay before the later controllers load their data, so that a new cluster's first pods start sooner. */
const LATER_MS = 500;
const SLOW_START_MS = 20;
const RESOURCES_RETRY_MS = 1_000;

export function startControllerManager(
  options: ControllerManagerOptions,
  dependencies: ComponentDependencies,
): RunningComponent {
  const { identity } = options;
  const prepare = (context: ControllerContext): PreparedComponent =>
    new ControllerSet(options, context);
  return startElectedComponent(
    { name: "kube-controller-manager", identity, prepare },
    dependencies,
  );
}

class ControllerSet implements PreparedComponent {
  readonly #options: ControllerManagerOptions;
  readonly #context: ControllerContext;
  readonly #controllers: Controller[];
  readonly #recorders: EventRecorder[] = [];
  readonly #parts: ControllerDependencies;
  readonly #closing = new AbortController();
  readonly #later: TaskGroup;

  constructor(options: ControllerManagerOptions, context: ControllerContext) {
    this.#options = options;
    this.#context = context;
    this.#parts = {
      context,
      recorder: (account, component = account) => {
        const recorder = new EventRecorder({ component }, context.as(account));
        this.#recorders.push(recorder);
        return recorder;
      },
    };
    this.#controllers = [...immediateControllers(options, this.#parts)];
    // Discovery sends one request per API group, all at once, and each adds a listener to the
    // signal.
    setMaxListeners(0, this.#closing.signal);
    this.#later = new TaskGroup((error) => {
      if (this.#closing.signal.aborted) return;
      const { logger } = context;
      logger.error("some controllers did not start", { error: errorText(error) });
    });
  }

  start(): void {
    this.#later.run("start", async () => {
      await this.#startInTurns(this.#controllers);
      this.#context.logger.info("controllers started", { count: this.#controllers.length });
      await this.#startDeferredControllers();
    });
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    await this.#later.settled();
    await Promise.all(this.#controllers.map((controller) => controller.close()));
    await Promise.all(this.#recorders.map((one) => one.close()));
  }

  /** Each controller first reads all its objects. In a large cluster, the lease is renewed in between. */
  async #startInTurns(controllers: readonly Controller[]): Promise<void> {
    const { clock } = this.#context;
    for (const controller of controllers) {
      const beganMs = clock.monotonicMs();
      controller.start();
      if (clock.monotonicMs() - beganMs > SLOW_START_MS)
        await delay(clock, 0, this.#closing.signal);
    }
  }

  async #startDeferredControllers(): Promise<void> {
    const { signal } = this.#closing;
    await delay(this.#context.clock, LATER_MS, signal);
    const later = deferredControllers(
      this.#options,
      this.#parts,
      await this.#readServedResources(),
    );
    this.#controllers.push(...later);
    await this.#context.waitForSync(signal);
    await this.#startInTurns(later);
    this.#options.onStarted?.();
  }

  /** Reads the served resources from the API server. Retries until it succeeds. */
  async #readServedResources(): Promise<readonly Resource[]> {
    const { client, clock, logger } = this.#context;
    const { signal } = this.#closing;
    for (;;) {
      try {
        return await client.resources({ signal });
      } catch (error) {
        signal.throwIfAborted();
        logger.warn("cannot read the server's API groups: retrying", { error: errorText(error) });
        await delay(clock, RESOURCES_RETRY_MS, signal);
      }
    }
  }
}
