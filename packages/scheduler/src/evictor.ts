/**
 * Evicts the victims of a preemption. Each victim gets the condition DisruptionTarget with the
 * reason, is deleted with its own grace period, and gets an event.
 */
import { isApiError, keyOf, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import type { Clock } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { type EventRecorder, referenceTo } from "@sagong/client/controller";
import { PREEMPTED } from "./framework/preemption/plan-preemption.ts";

export interface EvictorDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  /** Returns the event recorder for the scheduler name of a pod. */
  readonly recorderOf: (pod: Pod) => EventRecorder | undefined;
}

export interface Eviction {
  readonly nodeName: string;
  readonly victims: readonly Pod[];
}

/**
 * Maximum number of pods whose victims are being evicted at the same time. At the limit, new
 * evictions wait until half of the running evictions are complete.
 */
const MAX_EVICTIONS = 128;
/** Timeout of an eviction. */
const EVICT_TIMEOUT_MS = 30_000;

export class Evictor {
  readonly #dependencies: EvictorDependencies;
  readonly #inFlight = new Map<AbortController, Promise<void>>();
  #onEnded: (() => void) | undefined;

  constructor(dependencies: EvictorDependencies) {
    this.#dependencies = dependencies;
  }

  get isBusy(): boolean {
    return this.#inFlight.size >= MAX_EVICTIONS;
  }

  /**
   * Resolves when the number of running evictions is at most half the limit, so that the next
   * evictions are sent together.
   */
  async waitForCapacity(): Promise<void> {
    while (this.#inFlight.size > MAX_EVICTIONS / 2) {
      await new Promise<void>((resolve) => {
        this.#onEnded = resolve;
      });
    }
  }

  /**
   * Resolves when all victims are terminating or gone. Rejects if the deletion of a victim failed.
   */
  async evict(pod: Pod, eviction: Eviction): Promise<void> {
    const abort = new AbortController();
    const outcome = this.#evictAll(pod, eviction, abort);
    // `waitForCapacity` and `close` only wait for the end and ignore errors.
    const ended = outcome.then(
      () => {},
      () => {},
    );
    this.#inFlight.set(abort, ended);
    try {
      await outcome;
    } finally {
      this.#inFlight.delete(abort);
      if (this.#inFlight.size <= MAX_EVICTIONS / 2) this.#onEnded?.();
    }
  }

  /** Aborts the running evictions. The next leader selects the same victims again. */
  async close(): Promise<void> {
    const closed = new Error("the scheduler is closing");
    for (const abort of this.#inFlight.keys()) abort.abort(closed);
    await Promise.all(this.#inFlight.values());
  }

  async #evictAll(
    pod: Pod,
    { nodeName, victims }: Eviction,
    abort: AbortController,
  ): Promise<void> {
    const timer = this.#dependencies.clock.schedule(EVICT_TIMEOUT_MS, () => {
      abort.abort(new Error(`no answer within ${EVICT_TIMEOUT_MS} ms`));
    });
    const { signal } = abort;
    const { uid = "", name } = pod.metadata;
    const words = {
      event: `Preempted by pod ${uid || name} on node ${nodeName}`,
      condition: `${pod.spec?.schedulerName ?? ""}: preempting to accommodate a higher priority pod`,
    };
    const recorder = this.#dependencies.recorderOf(pod);
    try {
      const open = victims.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
      const outcomes = await Promise.allSettled(
        open.map((victim) => this.#evictOne(victim, { ...words, recorder }, signal)),
      );
      for (const one of outcomes) if (one.status === "rejected") throw one.reason;
    } finally {
      timer.cancel();
    }
  }

  async #evictOne(
    victim: Pod,
    words: {
      readonly event: string;
      readonly condition: string;
      readonly recorder: EventRecorder | undefined;
    },
    signal: AbortSignal,
  ): Promise<void> {
    const { client, clock } = this.#dependencies;
    const condition = {
      type: "DisruptionTarget",
      status: "True",
      reason: PREEMPTED,
      message: words.condition,
      lastTransitionTime: timeText(clock.wallMs()),
    };
    try {
      const preconditions = { uid: victim.metadata.uid };
      await client.delete(PODS, keyOf(victim), { preconditions, condition, signal });
    } catch (error) {
      if (isApiError(error, "NotFound", "Conflict")) return; // The pod is gone or was replaced.
      throw error;
    }
    const about = referenceTo(PODS, victim);
    words.recorder?.record({ about, type: "Normal", reason: "Preempted", message: words.event });
  }
}
