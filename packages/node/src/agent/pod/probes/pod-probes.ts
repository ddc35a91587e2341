/** The probes of one pod, with one runner per running container, and their results. */
import { healthOf, parseWaitForPort, WAIT_FOR_PORT } from "@sagong/api/extensions";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import type { ContainerState } from "../../runtime/model/container-state.ts";
import type { PodEvent } from "../pod-event.ts";
import type { PodObservation, ProbeResults } from "../pod-observation.ts";
import { ContainerProbes, type ProbeDependencies } from "./container-probes.ts";
import { healthCheckOf, isHealthy } from "./health-check.ts";
import { HealthMonitor } from "./health-monitor.ts";
import { PortWait } from "./port-wait.ts";
import type { ProbeMetrics } from "./probe-metrics.ts";
import { tcpConnect } from "./run-probe.ts";
import { msUntilStarted } from "./started-delay.ts";

export interface PodProbesDependencies extends Omit<
  ProbeDependencies,
  "onFailure" | "onResult" | "onWarning"
> {
  readonly onEvent: (event: PodEvent) => void;
  readonly counts: ProbeMetrics;
  /** Prefix of container ids in the pod's status. */
  readonly scheme: () => string;
}

const CONNECT_TIMEOUT_MS = 1_000;

export class PodProbes {
  readonly #dependencies: PodProbesDependencies;
  readonly #runners = new Map<string, ContainerProbes>();
  /** Docker-style health checks, keyed by container id. */
  readonly #monitors = new Map<string, HealthMonitor>();
  readonly #portWaits = new Map<string, PortWait>();
  #isStopped = false;

  constructor(dependencies: PodProbesDependencies) {
    this.#dependencies = dependencies;
  }

  get results(): PodObservation["probes"] {
    const entries = [...this.#runners].map(([id, { results }]): [string, ProbeResults] => {
      const health = this.#monitors.get(id)?.health;
      const ready = results.ready && (this.#portWaits.get(id)?.isOver ?? true);
      if (!health) return [id, { ...results, ready }];
      return [id, { ...results, ready: ready && isHealthy(health), health }];
    });
    return new Map(entries);
  }

  /** Whether a container started so recently that its state should not be reported yet. */
  get isStarting(): boolean {
    return [...this.#runners.values()].some((runner) => runner.isStarting);
  }

  /**
   * Starts probes for newly running containers, and stops the probes of ended containers. When the
   * pod is being deleted, only the readiness probes continue. Endpoints need their results to tell
   * whether a terminating pod still serves.
   */
  keep(pod: Pod, running: readonly ContainerState[], podIp: string): void {
    const isEnding = pod.metadata.deletionTimestamp !== undefined;
    for (const [id, runner] of this.#runners) {
      const isRunning = running.some((one) => one.id === id);
      if (isRunning && !isEnding) continue;
      if (isRunning) runner.keepOnlyReadiness();
      else runner.stop();
      this.#monitors.get(id)?.stop();
      this.#portWaits.get(id)?.stop();
      if (isRunning) continue;
      this.#portWaits.delete(id);
      this.#runners.delete(id);
      this.#monitors.delete(id);
    }
    if (isEnding || this.#isStopped) return;
    const { containers = [], initContainers = [] } = pod.spec ?? {};
    for (const state of running) {
      const { id, name } = state;
      const container = [...containers, ...initContainers].find((one) => one.name === name);
      if (!container || this.#runners.has(id)) continue;
      const former = this.#previousResults(pod, id);
      const isMonitored = this.#startMonitor(pod, container, state);
      const probed = isMonitored ? { ...container, readinessProbe: undefined } : container;
      const target = { container: probed, containerId: id, podIp, former };
      const recordEvent = (reason: string, message: string): void =>
        this.#dependencies.onEvent({ container, type: "Warning", reason, message });
      if (!former?.ready)
        this.#startPortWait(state, podIp, (message) => recordEvent("NotListening", message));
      const runner = new ContainerProbes(
        { ...target, startedInMs: msUntilStarted(state, this.#dependencies.clock.wallMs()) },
        {
          ...this.#dependencies,
          onFailure: (message) => recordEvent("Unhealthy", message),
          onResult: (kind, ok) => this.#dependencies.counts.add(pod, { container: name, kind, ok }),
          onWarning: (message) => recordEvent("ProbeWarning", message),
        },
      );
      this.#runners.set(id, runner);
      runner.start();
    }
  }

  /** Stops all probes permanently: an update that is still running cannot start new ones. */
  stop(): void {
    this.#isStopped = true;
    for (const runner of this.#runners.values()) runner.stop();
    for (const monitor of this.#monitors.values()) monitor.stop();
    for (const wait of this.#portWaits.values()) wait.stop();
  }

  #startPortWait(state: ContainerState, podIp: string, onLate: (message: string) => void): void {
    const text = state.annotations[WAIT_FOR_PORT];
    if (text === undefined) return;
    const { clock, runtime, onChange } = this.#dependencies;
    const wait = new PortWait(parseWaitForPort(text), {
      clock,
      accepts: async (port) => (await tcpConnect(podIp, port, CONNECT_TIMEOUT_MS)).ok,
      findListeners: async () => (await runtime.findListeners?.(state.sandboxId)) ?? [],
      onOver: onChange,
      onLate,
    });
    this.#portWaits.set(state.id, wait);
    wait.start();
  }

  /** Returns whether the container has a Docker-style health check. */
  #startMonitor(pod: Pod, container: Container, state: ContainerState): boolean {
    const check = healthCheckOf(state);
    if (!check) return false;
    const { clock, counts, onEvent } = this.#dependencies;
    const { id: containerId, createdAtMs, startedAtMs = createdAtMs } = state;
    const former = this.#previousResults(pod, containerId) && healthOf(pod);
    const firstInMs = msUntilStarted(state, clock.wallMs());
    const monitor = new HealthMonitor(
      { check, containerId, startedAtMs, firstInMs, former },
      {
        ...this.#dependencies,
        onOutcome: (outcome) => {
          counts.add(pod, { container: container.name, kind: "Readiness", ok: outcome.ok });
          if (outcome.ok) return;
          const message = `Health check failed: ${outcome.message}`;
          onEvent({ container, type: "Warning", reason: "Unhealthy", message });
        },
      },
    );
    this.#monitors.set(containerId, monitor);
    monitor.start();
    return true;
  }

  /**
   * Returns the container's probe results from the pod's status, if another agent started the
   * container. Restarting the node agent therefore does not make pods unready (as in the kubelet
   * since 1.35).
   */
  #previousResults(
    { status }: Pod,
    id: string,
  ): Pick<ProbeResults, "started" | "ready"> | undefined {
    const statuses = [
      ...(status?.containerStatuses ?? []),
      ...(status?.initContainerStatuses ?? []),
    ];
    const containerID = `${this.#dependencies.scheme()}://${id}`;
    const found = statuses.find((one) => one.containerID === containerID && one.state?.running);
    return found && { started: found.started === true, ready: found.ready };
  }
}
