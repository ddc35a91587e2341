// @ts-check
/** Repeats actions until the process ends. An action may fail during a fault, but must work again. */
import { setTimeout as delay } from "node:timers/promises";
import { errorText } from "@sagong/base";

/** Share of an action's rounds that may fail without a fault. */
const FAILED_SHARE_MAX = 0.01;
const GAP_SECONDS_MAX = 600;

export class ActionLoops {
  /** @type {Record<string, { done: number, failed: number, interrupted: number, longestGapSeconds: number }>} */
  figures = {};
  /** @type {Map<string, number>} */
  #lastSuccessMs = new Map();
  #calmSinceMs = 0;

  /** @param {string} name @param {number} everyMs @param {(round: number) => Promise<unknown>} act */
  start(name, everyMs, act) {
    const counts = { done: 0, failed: 0, interrupted: 0, longestGapSeconds: 0 };
    this.figures[name] = counts;
    this.#lastSuccessMs.set(name, performance.now());
    const repeat = async () => {
      for (let round = 1; ; round++) {
        const startedMs = performance.now();
        try {
          await act(round);
          counts.done++;
          counts.longestGapSeconds = Math.max(counts.longestGapSeconds, this.#gapSeconds(name));
          this.#lastSuccessMs.set(name, performance.now());
        } catch (error) {
          const isCalm = startedMs > this.#calmSinceMs;
          counts[isCalm ? "failed" : "interrupted"]++;
          if (isCalm) console.log(`  ${name}: ${errorText(error)}`);
        }
        await delay(Math.max(0, startedMs + everyMs - performance.now()));
      }
    };
    void repeat();
  }

  /** Excuses the rounds that overlap with `work`. @param {() => Promise<void>} work */
  async disturb(work) {
    this.#calmSinceMs = Infinity;
    await work();
    this.#calmSinceMs = performance.now();
  }

  findProblems() {
    return Object.entries(this.figures).flatMap(([name, { done, failed, longestGapSeconds }]) => {
      const gap = Math.max(longestGapSeconds, this.#gapSeconds(name));
      if (done === 0 || gap > GAP_SECONDS_MAX) return `${name}: no success for ${gap} s`;
      return failed > done * FAILED_SHARE_MAX ? `${name}: ${failed} failures without a fault` : [];
    });
  }

  /** @param {string} name */
  #gapSeconds(name) {
    return Math.round((performance.now() - (this.#lastSuccessMs.get(name) ?? 0)) / 1_000);
  }
}
