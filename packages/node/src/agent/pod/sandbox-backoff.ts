/** Backoff for creating a pod's sandbox. Also defines the event for a changed sandbox. */
import { Backoff, type BackoffPolicy } from "@sagong/base";
import type { PodEvent } from "./pod-event.ts";

/** The maximum is low, so that a pod starts soon after somebody has repaired the network. */
const RETRY: BackoffPolicy = { firstMs: 2_000, maxMs: 60_000 };

/** The kubelet's event for a pod whose containers continue in a new sandbox. */
export const SANDBOX_CHANGED: PodEvent = {
  type: "Normal",
  reason: "SandboxChanged",
  message: "Pod sandbox changed, it will be killed and re-created.",
};

export class SandboxBackoff {
  readonly #backoff = new Backoff(RETRY);
  #nextAtMs: number | undefined;

  /** The time of the next attempt, or undefined if there is no delay. */
  get nextAtMs(): number | undefined {
    return this.#nextAtMs;
  }

  recordSuccess(): void {
    this.#backoff.reset();
    this.#nextAtMs = undefined;
  }

  recordFailure(nowMs: number): void {
    this.#nextAtMs = nowMs + this.#backoff.nextMs();
  }
}
