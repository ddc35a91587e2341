/**
 * Decides which webhooks and policies run a second time. They run again if the object changed after
 * they saw it (KEP-1144).
 */
import type { KubeObject } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { AdmissionRequest } from "../admission.ts";

export class Reinvocation {
  /** Webhooks and policies that have seen the current object and must run again if it changes. */
  #satisfied = new Set<string>();
  readonly #due = new Set<string>();
  #left: KubeObject | undefined;
  #isSecond = false;
  #requestReinvocation: () => void = () => {};

  /** The state for this write and plug-in, which both rounds share. */
  static of({ rounds, object }: AdmissionRequest, name: string): Reinvocation {
    const known = rounds?.kept.get(name) as Reinvocation | undefined; // Written below.
    const reinvocation = known ?? new Reinvocation();
    if (!rounds) return reinvocation;
    rounds.kept.set(name, reinvocation);
    reinvocation.#requestReinvocation = rounds.requestReinvocation;
    reinvocation.#isSecond = rounds.isSecond;
    // Other plug-ins have changed the object between the rounds.
    if (rounds.isSecond && !equalTrees(object, reinvocation.#left)) reinvocation.recordChange();
    return reinvocation;
  }

  /**
   * Whether the webhook or policy must run. In the second round, it runs only if it needs
   * reinvocation.
   */
  mustRun(id: string): boolean {
    return !this.#isSecond || this.#due.has(id);
  }

  recordChange(): void {
    for (const id of this.#satisfied) this.#due.add(id);
    this.#satisfied = new Set();
    this.#requestReinvocation();
  }

  recordCall(id: string): void {
    this.#satisfied.add(id);
  }

  leave(object: KubeObject): void {
    this.#left = object;
  }
}
