/**
 * Runs the startup, readiness and liveness probes of one running container. The other two start
 * after the startup probe has passed. Owns its timers. The state is in `results`, and `onChange`
 * reports changes.
 *
 *   startup:    pending ──success──▶ started        ──failureThreshold──▶ unhealthy
 *               without this probe: pending ──startedInMs──▶ started
 *   readiness:  not ready ◀──▶ ready (by successThreshold and failureThreshold)
 *               without this probe: ready once started
 *   liveness:   healthy ──failureThreshold──▶ unhealthy (the container is stopped and restarts)
 *
 * While the pod terminates, only the readiness probe continues.
 */
import type { Probe } from "@sagong/api/gen/core-v1";
import type { Clock, Timer } from "@sagong/base";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import type { ProbeResults } from "../pod-observation.ts";
import type { ProbeKind } from "./probe-metrics.ts";
import {
  type Outcome,
  type ProbeAddress,
  probeTargetOf,
  type ProbeTarget,
  runProbe,
} from "./run-probe.ts";

export interface ContainerProbesTarget extends ProbeTarget {
  /** Results of a previous agent for the same container. They are used until the probes have new results. */
  readonly former?: Pick<ProbeResults, "started" | "ready"> | undefined;
  /** Delay before a container without a startup probe counts as started. */
  readonly startedInMs: number;
}

export interface ProbeDependencies {
  readonly clock: Clock;
  readonly runtime: ContainerRuntime;
  /**
   * Resolves with a failure message if a process outside this pod answers at this address. Without
   * `isFresh`, uses a cached result that may be a few seconds old.
   */
  readonly otherAt: (
    place: ProbeAddress & { readonly isFresh: boolean },
  ) => Promise<string | undefined>;
  readonly onChange: () => void;
  readonly onResult: (kind: ProbeKind, ok: boolean) => void;
  /** Called with the message of an Unhealthy event: "Liveness probe failed: …". */
  readonly onFailure: (message: string) => void;
  /** Called with the message of a ProbeWarning event, after a success. */
  readonly onWarning: (message: string) => void;
}

interface ProbeState {
  readonly kind: ProbeKind;
  readonly probe: Probe;
  successes: number;
  failures: number;
  /** Whether a check since the last failure has confirmed that the pod itself answers. */
  isOwn: boolean;
  timer: Timer | undefined;
}

const DEFAULTS = { periodSeconds: 10, timeoutSeconds: 1, successThreshold: 1, failureThreshold: 3 };

export class ContainerProbes {
  readonly #target: ContainerProbesTarget;
  readonly #dependencies: ProbeDependencies;
  readonly #states: ProbeState[] = [];
  #results: ProbeResults;
  #started: Timer | undefined;
  #stopped = false;
  #isReadinessOnly = false;

  constructor(target: ContainerProbesTarget, dependencies: ProbeDependencies) {
    this.#target = target;
    this.#dependencies = dependencies;
    const { startupProbe, readinessProbe } = target.container;
    const isStarted = startupProbe === undefined && target.startedInMs <= 0;
    const started = isStarted || target.former?.started === true;
    const ready = readinessProbe === undefined || target.former?.ready === true;
    this.#results = { started, ready: started && ready, unhealthy: undefined };
  }

  get results(): ProbeResults {
    return this.#results;
  }

  /** Whether the container started so recently that it may still fail. */
  get isStarting(): boolean {
    const { started, unhealthy } = this.#results;
    return this.#started !== undefined && !this.#stopped && !started && unhealthy === undefined;
  }

  start(): void {
    const { startupProbe } = this.#target.container;
    if (startupProbe && !this.#results.started) return this.#startProbe("Startup", startupProbe);
    this.#startReadinessAndLiveness();
    if (this.#results.started) return;
    const { clock } = this.#dependencies;
    this.#started = clock.schedule(this.#target.startedInMs, () => this.#setStarted());
  }

  stop(): void {
    this.#stopped = true;
    this.#started?.cancel();
    for (const state of this.#states) state.timer?.cancel();
  }

  /** Stops the startup and liveness probes, and ignores their pending results. */
  keepOnlyReadiness(): void {
    this.#isReadinessOnly = true;
    for (const state of this.#states) if (this.#hasStopped(state)) state.timer?.cancel();
  }

  #hasStopped({ kind }: ProbeState): boolean {
    return this.#stopped || (this.#isReadinessOnly && kind !== "Readiness");
  }

  #startReadinessAndLiveness(): void {
    this.#startProbe("Readiness", this.#target.container.readinessProbe);
    this.#startProbe("Liveness", this.#target.container.livenessProbe);
  }

  #startProbe(kind: ProbeKind, probe: Probe | undefined): void {
    if (!probe) return;
    const counts = { successes: 0, failures: 0 };
    const state: ProbeState = { kind, probe, ...counts, isOwn: false, timer: undefined };
    this.#states.push(state);
    this.#schedule(state, probe.initialDelaySeconds ?? 0);
  }

  #schedule(state: ProbeState, delaySeconds: number): void {
    if (this.#hasStopped(state)) return;
    state.timer = this.#dependencies.clock.schedule(delaySeconds * 1000, () => {
      void this.#run(state);
    });
  }

  /** Runs a probe once. Never rejects: every error is a result. */
  async #run(state: ProbeState): Promise<void> {
    const outcome = await this.#runProbe(state);
    if (this.#hasStopped(state)) return;
    this.#dependencies.onResult(state.kind, outcome.ok);
    if (!outcome.ok) this.#recordFailure(state, outcome.message);
    else {
      const { warning } = outcome;
      if (warning) this.#dependencies.onWarning(`${state.kind} probe warning: ${warning}`);
      this.#recordSuccess(state);
    }
    const over = state.kind === "Startup" && this.#results.started;
    if (over || this.#results.unhealthy !== undefined) return;
    this.#schedule(state, state.probe.periodSeconds ?? DEFAULTS.periodSeconds);
  }

  /**
   * Sends the probe and checks who owns the port. The owner is only read again when a success could
   * change the state: at the start, and after a failure.
   */
  async #runProbe(state: ProbeState): Promise<Outcome> {
    const { runtime, clock, otherAt } = this.#dependencies;
    const timeoutMs = (state.probe.timeoutSeconds ?? DEFAULTS.timeoutSeconds) * 1000;
    const outcome = await runProbe(state.probe, this.#target, { runtime, clock, timeoutMs });
    const place = outcome.ok ? probeTargetOf(state.probe, this.#target.container) : undefined;
    if (!place) return outcome;
    const message = await otherAt({ ...place, isFresh: !state.isOwn });
    state.isOwn = message === undefined;
    return message === undefined ? outcome : { ok: false, message };
  }

  #recordSuccess(state: ProbeState): void {
    state.failures = 0;
    state.successes++;
    if (state.successes < (state.probe.successThreshold ?? DEFAULTS.successThreshold)) return;
    if (state.kind === "Startup") {
      this.#setStarted();
      this.#startReadinessAndLiveness();
    } else if (state.kind === "Readiness") {
      this.#setResults({ ...this.#results, started: true, ready: true });
    }
  }

  #setStarted(): void {
    const { ready, unhealthy } = this.#results;
    if (unhealthy !== undefined) return;
    const isReady = ready || this.#target.container.readinessProbe === undefined;
    this.#setResults({ started: true, ready: isReady, unhealthy });
  }

  #recordFailure(state: ProbeState, message: string): void {
    state.successes = 0;
    state.isOwn = false;
    state.failures++;
    this.#dependencies.onFailure(`${state.kind} probe failed: ${message}`);
    if (state.failures < (state.probe.failureThreshold ?? DEFAULTS.failureThreshold)) return;
    if (state.kind === "Readiness") {
      this.#setResults({ ...this.#results, ready: false });
    } else {
      const { name } = this.#target.container;
      const unhealthy = `Container ${name} failed ${state.kind.toLowerCase()} probe, will be restarted`;
      this.#setResults({ ...this.#results, ready: false, unhealthy });
    }
  }

  #setResults(results: ProbeResults): void {
    const before = this.#results;
    this.#results = results;
    const same =
      before.ready === results.ready &&
      before.started === results.started &&
      before.unhealthy === results.unhealthy;
    if (!same) this.#dependencies.onChange();
  }
}
