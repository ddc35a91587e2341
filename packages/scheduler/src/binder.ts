/** Binds pods to their nodes through the API server (kube-scheduler's DefaultBinder). */
import { isApiError, keyOf, PODS } from "@sagong/api";
import type { Binding, Pod } from "@sagong/api/gen/core-v1";
import { type Clock, errorText } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";

export type BindOutcome =
  | { readonly kind: "bound" }
  /** The pod no longer exists. */
  | { readonly kind: "gone" }
  /** The pod's volumes are being bound. The pod is tried again afterwards. */
  | { readonly kind: "waiting" }
  /** The binding was refused, or its result is unknown. The informer reports the real state. */
  | { readonly kind: "failed"; readonly message: string };

export interface BinderDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  /**
   * Prepares the node for the pod, for example its volumes. Resolves with false if the pod has to
   * wait.
   */
  readonly prepare?: (pod: Pod, nodeName: string, signal: AbortSignal) => Promise<boolean>;
  /**
   * Lets an external program bind the pod. Resolves with false if no program is responsible for the
   * pod.
   */
  readonly bindElsewhere?: ((pod: Pod, binding: Binding) => Promise<boolean>) | undefined;
}

/**
 * Maximum number of concurrent bindings. At the limit, new bindings wait until half of the running
 * bindings are complete.
 */
const MAX_BINDINGS = 256;
/** Timeout of a binding. */
const BIND_TIMEOUT_MS = 30_000;
/** Time that running bindings have to finish when the scheduler closes. */
const CLOSE_GRACE_MS = 2_000;

export class Binder {
  readonly #dependencies: BinderDependencies;
  readonly #inFlight = new Map<AbortController, Promise<BindOutcome>>();
  #onEnded: (() => void) | undefined;

  constructor(dependencies: BinderDependencies) {
    this.#dependencies = dependencies;
  }

  get count(): number {
    return this.#inFlight.size;
  }

  get isBusy(): boolean {
    return this.#inFlight.size >= MAX_BINDINGS;
  }

  /**
   * Resolves when the number of running bindings is at most half the limit. The next decisions are
   * then made in a batch, and their bindings are sent and committed together.
   */
  async waitForCapacity(): Promise<void> {
    while (this.#inFlight.size > MAX_BINDINGS / 2) {
      await new Promise<void>((resolve) => {
        this.#onEnded = resolve;
      });
    }
  }

  bind(pod: Pod, nodeName: string): Promise<BindOutcome> {
    const abort = new AbortController();
    const outcome = this.#bind(pod, nodeName, abort).finally(() => {
      this.#inFlight.delete(abort);
      if (this.#inFlight.size <= MAX_BINDINGS / 2) this.#onEnded?.();
    });
    this.#inFlight.set(abort, outcome);
    return outcome;
  }

  /** Waits for the running bindings and aborts them after the grace period. */
  async close(): Promise<void> {
    const timer = this.#dependencies.clock.schedule(CLOSE_GRACE_MS, () => {
      for (const abort of this.#inFlight.keys()) abort.abort(new Error("the scheduler is closing"));
    });
    await Promise.all(this.#inFlight.values());
    timer.cancel();
  }

  async #bind(pod: Pod, nodeName: string, abort: AbortController): Promise<BindOutcome> {
    const { client, clock, prepare, bindElsewhere } = this.#dependencies;
    const { name, namespace, uid } = pod.metadata;
    const binding: Binding = {
      metadata: { name, namespace, uid },
      target: { kind: "Node", name: nodeName },
    };
    const timer = clock.schedule(BIND_TIMEOUT_MS, () => {
      abort.abort(new Error(`no answer within ${BIND_TIMEOUT_MS} ms`));
    });
    try {
      const { signal } = abort;
      if (prepare && !(await prepare(pod, nodeName, signal))) return { kind: "waiting" };
      if (bindElsewhere && (await bindElsewhere(pod, binding))) return { kind: "bound" };
      await client.createSubresource(PODS, keyOf(pod), "binding", binding, { signal });
      return { kind: "bound" };
    } catch (error) {
      if (isApiError(error, "NotFound")) return { kind: "gone" };
      return { kind: "failed", message: errorText(error) };
    } finally {
      timer.cancel();
    }
  }
}
