/** The probes of one pod, with one runner per running container, and their results. */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ContainerState } from "../../runtime/model/container-state.ts";
import type { PodEvent } from "../pod-event.ts";
import type { PodObservation, ProbeResults } from "../pod-observation.ts";
import type { ContainerCheck, PodRules } from "../pod-rules.ts";
import { ContainerProbes, type ProbeDependencies } from "./container-probes.ts";
import type { ProbeMetrics } from "./probe-metrics.ts";
import { msUntilStarted } from "./started-delay.ts";

export interface PodProbesDependencies extends Omit<
  ProbeDependencies,
  "onFailure" | "onResult" | "onWarning"
> {
  readonly onEvent: (event: PodEvent) => void;
  readonly counts: ProbeMetrics;
  readonly rules?: PodRules | undefined;
  /** Prefix of container ids in the pod's status. */
  readonly scheme: () => string;
}

export class PodProbes {
  readonly #dependencies: PodProbesDependencies;
  readonly #runners = new Map<string, ContainerProbes>();
  readonly #checks = new Map<string, readonly ContainerCheck[]>();
  #isStopped = false;

  constructor(dependencies: PodProbesDependencies) {
    this.#dependencies = dependencies;
  }

  get results(): PodObservation["probes"] {
    const entries = [...this.#runners].map(([id, { results }]): [string, ProbeResults] => {
      const found = (this.#checks.get(id) ?? []).map((check) => check.result());
      const ready = results.ready && found.every((one) => one.ready);
      return [id, { ...results, ...found.find((one) => one.condition), ready }];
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
      for (const check of this.#checks.get(id) ?? []) check.stop();
      if (isRunning) continue;
      this.#runners.delete(id);
      this.#checks.delete(id);
    }
    if (isEnding || this.#isStopped) return;
    const { containers = [], initContainers = [] } = pod.spec ?? {};
    for (const state of running) {
      const { id, name } = state;
      const container = [...containers, ...initContainers].find((one) => one.name === name);
      if (!container || this.#runners.has(id)) continue;
      const former = this.#previousResults(pod, id);
      const checks =
        this.#dependencies.rules?.startChecks(
          { pod, container, state, podIp, former },
          this.#dependencies,
        ) ?? [];
      this.#checks.set(id, checks);
      const isReplaced = checks.some((one) => one.replacesReadinessProbe);
      const probed = isReplaced ? { ...container, readinessProbe: undefined } : container;
      const target = { container: probed, containerId: id, podIp, former };
      const recordEvent = (reason: string, message: string): void =>
        this.#dependencies.onEvent({ container, type: "Warning", reason, message });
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
    for (const check of [...this.#checks.values()].flat()) check.stop();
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
