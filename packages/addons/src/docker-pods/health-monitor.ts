/**
 * Runs one container's health check on Docker's schedule. Owns its timer.
 *
 * Docker waits a whole interval before the first check. To notice a quick start sooner, a starting
 * container also gets extra checks, whose failures do not count. The extra checks are deliberately
 * rare: database images first run a temporary server, which frequent checks would mistake for the
 * real one.
 */
import type { Clock, Timer } from "@sagong/base";
import { type Outcome, runCheckCommand } from "@sagong/node/for-add-ons";
import type { ContainerRuntime } from "@sagong/node/runtime";
import { type Health, HEALTH_DEFAULTS } from "../annotations/index.ts";
import {
  applyOutcome,
  checkDelayMs,
  type HealthCheck,
  type HealthProgress,
} from "./health-check.ts";

export interface HealthTarget {
  readonly check: HealthCheck;
  readonly containerId: string;
  readonly startedAtMs: number;
  /** Time until the first extra check. */
  readonly firstInMs: number;
  /** Result of a previous agent for the same container. */
  readonly former: Health | undefined;
}

export interface HealthDependencies {
  readonly clock: Clock;
  readonly runtime: ContainerRuntime;
  readonly onChange: () => void;
  /** Called for each success, and for each failure that counts. */
  readonly onOutcome: (outcome: Outcome) => void;
}

const EXTRA_INTERVAL_MS = HEALTH_DEFAULTS.startIntervalMs;

export class HealthMonitor {
  readonly #target: HealthTarget;
  readonly #dependencies: HealthDependencies;
  #progress: HealthProgress;
  /** Monotonic time of the next regular check. */
  #dueAtMs = 0;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(target: HealthTarget, dependencies: HealthDependencies) {
    this.#target = target;
    this.#dependencies = dependencies;
    const { state = "starting", output } = target.former ?? {};
    this.#progress = { health: { state, output }, failures: 0, wasHealthy: state !== "starting" };
  }

  get health(): Health {
    return this.#progress.health;
  }

  start(): void {
    this.#planRegularCheck();
    this.#schedule(Math.max(0, this.#target.firstInMs));
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  get #ageMs(): number {
    return this.#dependencies.clock.wallMs() - this.#target.startedAtMs;
  }

  #planRegularCheck(): void {
    const delayMs = checkDelayMs(this.#target.check, this.health, this.#ageMs);
    this.#dueAtMs = this.#dependencies.clock.monotonicMs() + delayMs;
  }

  #schedule(extraInMs: number): void {
    const { clock } = this.#dependencies;
    const dueInMs = Math.max(0, this.#dueAtMs - clock.monotonicMs());
    const isExtra = this.health.state === "starting" && extraInMs < dueInMs;
    this.#timer = clock.schedule(isExtra ? extraInMs : dueInMs, () => void this.#run(isExtra));
  }

  /** Never rejects: every error is a result. */
  async #run(isExtra: boolean): Promise<void> {
    const { check, containerId } = this.#target;
    const { runtime, onChange, onOutcome } = this.#dependencies;
    const ageMs = this.#ageMs;
    const outcome = await runCheckCommand(check.command, containerId, {
      runtime,
      timeoutMs: check.timeoutMs,
    });
    if (this.#isStopped) return;
    if (outcome.ok || !isExtra) {
      const before = this.#progress;
      this.#progress = applyOutcome(before, outcome, { check, ageMs });
      if (this.#progress !== before) onOutcome(outcome);
      if (this.health.state !== before.health.state) onChange();
      this.#planRegularCheck();
    }
    this.#schedule(EXTRA_INTERVAL_MS);
  }
}
