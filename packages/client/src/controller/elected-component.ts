/**
 * Runs a component of which only one instance works at a time, elected by a lease. The waiting
 * instances already follow the cluster with their informers. A new leader therefore only has to
 * read the latest changes.
 *
 *   waiting: informers run, no work ──lease──▶ informers reach the lease's version ──▶ working
 *
 * EC1 A new leader starts with everything that the previous leader has done, and repeats nothing.
 */
import { setMaxListeners } from "node:events";
import { errorText } from "@sagong/base";
import type { ComponentDependencies, RunningComponent } from "./component.ts";
import { ControllerContext } from "./controller-context.ts";
import { LeaderElector, type LeaderElectorOptions } from "./leader-elector.ts";

/** A component that has requested its informers but has not started working. */
export interface PreparedComponent {
  start(): void;
  /** Stops the component. Also called if it was never started. */
  close(): Promise<void>;
}

export interface ElectedComponentOptions extends LeaderElectorOptions {
  /** Creates the component. Must request every informer that the component needs to start. */
  readonly prepare: (
    context: ControllerContext,
    signal: AbortSignal,
  ) => PreparedComponent | Promise<PreparedComponent>;
}

export function startElectedComponent(
  { prepare, ...options }: ElectedComponentOptions,
  dependencies: ComponentDependencies,
): RunningComponent {
  let present: Attempt | undefined;
  const attempt = (): Attempt => (present ??= new Attempt(prepare, dependencies));
  const end = async (): Promise<void> => {
    const ending = present;
    present = undefined;
    await ending?.close();
  };
  const elector = new LeaderElector(options, {
    ...dependencies,
    onWait: () => void attempt(),
    onStart: (signal, version) => attempt().start(signal, version),
    onStop: end,
  });
  elector.start();
  return {
    close: async () => {
      await elector.close();
      await end();
    },
  };
}

/** One attempt to lead. Lasts from the start of the first informer until the leadership ends. */
class Attempt {
  readonly #context: ControllerContext;
  readonly #closing = new AbortController();
  readonly #prepared: Promise<PreparedComponent>;

  constructor(prepare: ElectedComponentOptions["prepare"], dependencies: ComponentDependencies) {
    setMaxListeners(0, this.#closing.signal); // Each worker may wait for it.
    const context = new ControllerContext({ ...dependencies, closing: this.#closing.signal });
    this.#context = context;
    // The async function turns a synchronous error into a rejection. Otherwise the informers that
    // were already requested would never be closed.
    this.#prepared = (async () => prepare(context, this.#closing.signal))();
    // `start` rejects with the same error and leads to a retry.
    this.#prepared.catch((error: unknown) =>
      dependencies.logger.debug("component could not be prepared", { error: errorText(error) }),
    );
  }

  async start(signal: AbortSignal, version: string): Promise<void> {
    const prepared = await this.#prepared;
    await this.#context.waitForSync(signal);
    await this.#context.waitForVersion(version, signal);
    prepared.start();
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    const prepared = await this.#prepared.catch(() => undefined); // After a failure there is nothing to close.
    await prepared?.close();
    await this.#context.close();
  }
}
