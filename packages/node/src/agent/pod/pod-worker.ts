/**
 * Runs one pod according to its spec: observes, plans, reports and acts. There is one worker per
 * pod uid. Its loop (pod-loop.ts) wakes when the spec, the containers or the probes change, and at
 * the times that the plan requests.
 *
 * Owns the pod's folder and its probes. Does not own the API object, the runtime or the planning
 * rules.
 */
import type { Stored } from "@sagong/api";
import type { Pod, PodStatus } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import { errorText } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import type { ContainerState } from "../runtime/model/container-state.ts";
import { removeMountedFolder } from "../runtime/mounts.ts";
import { backoffEvents } from "./backoff-events.ts";
import { ContainerLifecycle } from "./container-lifecycle.ts";
import { findInterruptedContainers } from "./interrupted-containers.ts";
import { lastLogLines } from "./last-log-lines.ts";
import { activeDeadlineMs, planPod, type PodAction } from "./plan-pod-actions.ts";
import { RESIZE_IN_PROGRESS } from "./pod-conditions.ts";
import type { PodEventSink } from "./pod-event.ts";
import { PodLoop } from "./pod-loop.ts";
import { isTerminating, type PodTermination, type PodObservation } from "./pod-observation.ts";
import { podStatus } from "./pod-status.ts";
import type { PodWorkerDependencies, PodWorkerOptions } from "./pod-worker-options.ts";
import { parseAddressInUse } from "./ports/port-findings.ts";
import type { ServingPod } from "./ports/port-watch.ts";
import { PodProbes } from "./probes/pod-probes.ts";
import { ResetContainerIds } from "./reset-containers.ts";
import { PodAllocation } from "./resize/pod-allocation.ts";
import { withoutBackoff } from "./restart-backoff.ts";
import { SandboxLifecycle } from "./sandbox-lifecycle.ts";
import { TerminationMessages } from "./termination-messages.ts";
import { PodVolumes } from "./volumes/pod-volumes.ts";
import type { VolumeContext } from "./volumes/volume-context.ts";
import { volumeRefreshAtMs } from "./volumes/volume-refresh.ts";

/** Delay before a deferred resize is checked again. */
const RESIZE_RETRY_MS = 5_000;

export class PodWorker {
  readonly #allocation: PodAllocation;
  #reported: PodStatus | undefined;
  readonly #options: PodWorkerOptions;
  readonly #dependencies: PodWorkerDependencies;
  readonly #event: PodEventSink;
  readonly #loop: PodLoop;
  readonly #probes: PodProbes;
  readonly #sandbox: SandboxLifecycle;
  readonly #containers: ContainerLifecycle;
  readonly #volumes: PodVolumes;
  readonly #closing = new AbortController();
  readonly #ending = new AbortController();
  readonly #killing = new AbortController();
  readonly #terminationMessages: TerminationMessages;
  readonly #replaced = new Set<string>();
  readonly #reset: ResetContainerIds;
  readonly #createdAtMs: number;
  #eviction: PodObservation["eviction"];
  #running: readonly ContainerState[] = [];
  #isForgotten = false;
  /** Set when the teardown starts. It removes the containers that a status is computed from. */
  #hasReportedEnd = false;
  #finished = false;
  #closed = false;

  constructor(pod: Stored<Pod>, options: PodWorkerOptions, dependencies: PodWorkerDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#createdAtMs = dependencies.clock.wallMs();
    this.#eviction = options.refusal;
    this.#reset = new ResetContainerIds(options.podDir);
    this.#terminationMessages = new TerminationMessages(options.podDir, dependencies.logger);
    this.#event = (event) => dependencies.event(this.#pod, event);
    this.#allocation = new PodAllocation(pod, {
      podDir: options.podDir,
      admit: dependencies.admitResize,
      event: this.#event,
    });
    this.#loop = new PodLoop({
      clock: dependencies.clock,
      pass: () => this.#sync(),
      onError: (error, action) => {
        // The action failed because this worker was closed. The next agent continues it.
        if (this.#closed) return;
        dependencies.logger.warn("pod action failed", { action, error: errorText(error) });
      },
    });
    this.#sandbox = new SandboxLifecycle(
      { ...options, pod: () => this.#pod, signal: this.#closing.signal },
      { ...dependencies, event: this.#event },
    );
    this.#volumes = new PodVolumes({
      clock: dependencies.clock,
      event: this.#event,
      context: () => this.#volumeContext(),
    });
    this.#containers = new ContainerLifecycle(
      {
        logDir: options.logDir,
        context: () => ({
          ...this.#volumeContext(),
          sandboxId: this.#sandbox.current?.id ?? "",
          podLimits: this.#sandbox.current?.limits,
          handler: this.#sandbox.handler,
          handlerName: this.#sandbox.current?.handler,
        }),
        limitPod: (limits) => this.#sandbox.applyLimits(limits),
        signal: this.#closing.signal,
        ending: this.#ending.signal,
        killing: this.#killing.signal,
      },
      { ...dependencies, event: this.#event },
    );
    this.#probes = new PodProbes({
      ...dependencies,
      rules: options.node.rules,
      counts: dependencies.probeCounts,
      scheme: () => this.#sandbox.handler.features.scheme,
      otherAt: async (place) =>
        this.serving && dependencies.ports.describeOtherListener(this.serving, place),
      onChange: () => this.requestSync(),
      onEvent: this.#event,
    });
  }

  /** The pod with its current resources, which may differ from the requested ones. */
  get pod(): Stored<Pod> {
    return this.#pod;
  }

  get #pod(): Stored<Pod> {
    return this.#allocation.pod;
  }

  /** Undefined while no container of the pod is running. */
  get serving(): ServingPod | undefined {
    const sandbox = this.#sandbox.current;
    if (!sandbox || this.#running.length === 0 || this.#finished) return undefined;
    return { pod: this.#pod, sandbox, containers: this.#running.map(({ id }) => id) };
  }

  /** Whether the pod's resource requests count as used: the pod exists in the cluster and has not ended. */
  get isActive(): boolean {
    const { phase } = this.#reported ?? this.#pod.status ?? {};
    const isOver = phase === "Succeeded" || phase === "Failed";
    return !isOver && !this.#eviction && !this.#isForgotten && !this.#finished;
  }

  update(pod: Stored<Pod>): void {
    const [now, before] = [pod, this.#pod].map((one) => this.#options.node.rules?.restartsOf(one));
    if (now?.request !== before?.request) this.#containers.abandonPostStartHooks();
    this.#allocation.setDesired(pod);
    this.requestSync();
  }

  /** Ends the pod permanently, regardless of its restart policy. The object stays with the phase Failed. */
  evict(end: PodTermination): void {
    if (!this.isActive) return;
    this.#eviction = end;
    this.requestSync();
  }

  /**
   * Called when the API object was deleted without waiting for this agent. Ends the pod now, with
   * its grace period.
   */
  onForceDeleted(): void {
    this.#isForgotten = true;
    if (isTerminating(this.#pod)) return this.requestSync();
    const deletionTimestamp = new Date(this.#dependencies.clock.wallMs()).toISOString();
    this.update({ ...this.#pod, metadata: { ...this.#pod.metadata, deletionTimestamp } });
  }

  /** Ends the grace period of a deleted pod now. */
  async kill(): Promise<void> {
    const { runtime } = this.#dependencies;
    this.#killing.abort(new Error("the pod is killed"));
    await Promise.all(this.#running.map(({ id }) => runtime.stopContainer(id, 0)));
  }

  /** Requests another pass of the loop. */
  requestSync(): void {
    this.#loop.requestSync();
  }

  /**
   * Releases the pod without stopping its containers, and starts nothing new. Resolves when the
   * running actions have ended. Closing the runtime interrupts those actions.
   */
  async close(): Promise<void> {
    this.#closed = true;
    this.#closing.abort(new Error("closed"));
    this.#loop.end();
    this.#probes.stop();
    await this.#loop.settled();
  }

  async #sync(): Promise<void> {
    const { clock } = this.#dependencies;
    await this.#sandbox.refresh();
    this.#checkDeadline();
    if (this.#eviction || isTerminating(this.#pod)) this.#ending.abort();
    if (this.isActive) this.#allocation.tryAllocate();
    let observation = await this.#observe();
    this.#probes.keep(this.#pod, this.#running, this.#sandbox.current?.ip ?? "");
    observation = { ...observation, probes: this.#probes.results };
    const { actions, wakeAtMs } = planPod(observation);
    // A container without probes is reported as running and ready in a single step, as in the
    // kubelet. Under an add-on's restart rules, a start is reported at once: other pods may wait for it.
    if (observation.restarts || !this.#probes.isStarting) this.#reportStatus(observation);
    for (const action of actions) this.#applyAction(action);
    const isDeferred = this.#allocation.pending?.reason === "Deferred";
    const resizeAtMs = isDeferred ? observation.nowMs + RESIZE_RETRY_MS : undefined;
    const wakes = [wakeAtMs, resizeAtMs, this.#refreshVolumes(observation.nowMs)];
    const next = Math.min(...wakes.map((at) => at ?? Number.POSITIVE_INFINITY));
    if (Number.isFinite(next)) this.#loop.requestSyncIn(Math.max(0, next - clock.wallMs()));
  }

  /**
   * Starts a volume refresh if one is due. Otherwise returns the time of the next refresh. A
   * finished refresh wakes the loop.
   */
  #refreshVolumes(nowMs: number): number | undefined {
    if (this.#volumes.state !== "ready" || this.#loop.busy.has("volumes")) return undefined;
    const pod = { ...this.#pod, status: this.#reported };
    const dueAtMs = volumeRefreshAtMs(pod, this.#volumes);
    if (dueAtMs === undefined || nowMs < dueAtMs) return dueAtMs;
    this.#loop.runUnlessRunning("volumes", () => this.#prepareVolumes());
    return undefined;
  }

  async #observe(): Promise<PodObservation> {
    // The list may not show the effect of an action that ends meanwhile. Such an action counts as
    // running until the next pass.
    const busy = new Set(this.#loop.busy);
    const own = await this.#sandbox.listContainers();
    const containers = own.map((one) => (this.#endedBeforeWorker(one) ? withoutBackoff(one) : one));
    this.#running = containers.filter(({ phase }) => phase === "running");
    for (const ended of this.#terminationMessages.readNew(this.#pod, containers))
      this.#reportPortInUse(ended);
    const { serving } = this;
    const { node, podDir } = this.#options;
    return {
      pod: this.#pod,
      reported: this.#reported,
      nowMs: this.#dependencies.clock.wallMs(),
      sandbox: this.#sandbox.current,
      sandboxRetryAtMs: this.#sandbox.retryAtMs,
      containers,
      probes: new Map(),
      startFailures: this.#containers.startFailures,
      busy,
      replaced: this.#replaced,
      reset: this.#reset.ids,
      interrupted: findInterruptedContainers(containers, {
        pod: this.#pod,
        node,
        watchedSinceMs: this.#createdAtMs,
      }),
      messages: this.#terminationMessages.byContainerId,
      withoutPort: serving
        ? await this.#dependencies.ports.findConflictingContainers(serving)
        : new Set(),
      volumes: this.#volumes.state,
      restarts: node.rules?.restartsOf(this.#pod),
      unready: node.rules?.whyUnready(this.#pod, podDir),
      pendingResize: this.#allocation.pending,
      resizeError: this.#allocation.error,
      eviction: this.#eviction,
    };
  }

  /** Whether the container ended before this worker existed. */
  #endedBeforeWorker({ phase, finishedAtMs = 0 }: ContainerState): boolean {
    return phase === "exited" && finishedAtMs < this.#createdAtMs;
  }

  /** Reports a container that has just failed because another process uses its port. */
  #reportPortInUse(ended: ContainerState): void {
    const sandbox = this.#sandbox.current;
    if (!sandbox || ended.exitCode === 0 || isTerminating(this.#pod)) return;
    // The previous agent has already reported old containers.
    if (this.#endedBeforeWorker(ended)) return;
    const inUse = parseAddressInUse(lastLogLines(ended.logPath));
    if (!inUse) return;
    const target = { pod: this.#pod, sandbox, containers: [] };
    const told = { container: ended.name, inUse };
    this.#loop.run("tell taken port", () => this.#dependencies.ports.reportPortInUse(target, told));
  }

  #checkDeadline(): void {
    const deadlineMs = activeDeadlineMs(this.#pod);
    if (deadlineMs === undefined || this.#dependencies.clock.wallMs() < deadlineMs) return;
    if (this.#eviction || isTerminating(this.#pod)) return;
    const reason = "DeadlineExceeded";
    const message = "Pod was active on the node longer than the specified deadline";
    this.#eviction = { reason, message };
    this.#event({ type: "Normal", reason, message });
  }

  #reportStatus(observation: PodObservation): void {
    if (this.#hasReportedEnd) return;
    const { onStatus } = this.#dependencies;
    const { hostIp, hostIps } = this.#options.node;
    const before = this.#reported;
    const { features } = this.#sandbox.handler;
    const { scheme, hasRecursiveReadOnlyMounts: supportsRecursiveReadOnly } = features;
    this.#reported = podStatus(observation, {
      hostIp,
      hostIps,
      scheme,
      supportsRecursiveReadOnly,
    });
    const isResizing = this.#reported.conditions?.some(({ type }) => type === RESIZE_IN_PROGRESS);
    if (!isResizing) this.#allocation.completeResize();
    for (const event of backoffEvents(observation, before, this.#reported)) this.#event(event);
    if (hasEnded({ ...this.#pod, status: this.#reported })) this.#releaseResources();
    onStatus(this.#pod, this.#reported);
  }

  /** Removes secrets, and releases devices and CSI volumes for other pods. Failures are tried again. */
  #releaseResources(): void {
    const { devices } = this.#dependencies;
    if (this.#running.length > 0) return;
    // The teardown of a deleted pod removes all volumes.
    if (this.#volumes.hasSecrets && !isTerminating(this.#pod))
      this.#loop.runUnlessRunning("volumes", () => this.#volumes.removeSecrets());
    if (!devices?.holdsResourcesOf(this.#pod)) return;
    this.#loop.runUnlessRunning("devices", () => devices.release(this.#pod.metadata.uid));
  }

  #applyAction(action: PodAction): void {
    switch (action.kind) {
      case "run-sandbox":
        return this.#loop.runUnlessRunning("sandbox", () => this.#sandbox.start());
      case "stop-sandbox":
        return this.#loop.runUnlessRunning("sandbox", () => this.#sandbox.stop());
      case "prepare-volumes":
        return this.#loop.runUnlessRunning("volumes", () => this.#prepareVolumes());
      case "start-container":
        return this.#loop.runUnlessRunning(action.container.name, () =>
          this.#startContainer(action),
        );
      case "stop-container":
        if (action.isReplaced) this.#replaced.add(action.containerId);
        return this.#loop.runUnlessRunning(action.container.name, () =>
          this.#containers.stop(action),
        );
      case "resize-container":
        return this.#loop.runUnlessRunning(action.container.name, () =>
          this.#allocation.applyStep(() => this.#containers.resize(action)),
        );
      case "reset-containers":
        return this.#loop.runUnlessRunning("reset containers", () => this.#resetContainers());
      case "resize-pod":
        return this.#loop.runUnlessRunning("resize pod", () =>
          this.#allocation.applyStep(() => this.#containers.resizePod()),
        );
      case "teardown":
        return this.#loop.runUnlessRunning("teardown", () => this.#teardown());
    }
  }

  /**
   * Rejects with the first failure. The task group logs the failure, then wakes the loop for
   * another attempt.
   */
  async #prepareVolumes(): Promise<void> {
    const [failure] = await this.#volumes.prepare();
    if (failure) throw failure;
  }

  /**
   * Starts a container. Before a restart, the volumes are refreshed; a volume that fails keeps its
   * previous content.
   */
  async #startContainer(action: Extract<PodAction, { kind: "start-container" }>): Promise<void> {
    if (action.attempt > 0) await this.#volumes.prepare();
    await this.#containers.start(action);
  }

  async #resetContainers(): Promise<void> {
    this.#reset.set(await this.#sandbox.listContainers());
  }

  async #teardown(): Promise<void> {
    const { onFinished, devices } = this.#dependencies;
    this.#reportStatus(await this.#observe());
    this.#hasReportedEnd = true;
    await devices?.release(this.#pod.metadata.uid);
    await this.#sandbox.remove();
    await removeMountedFolder(this.#options.podDir);
    removeTreeSync(this.#options.logDir);
    this.#finished = true;
    this.#loop.end();
    onFinished(this.#pod);
  }

  #volumeContext(): VolumeContext {
    const { features } = this.#sandbox.handler;
    return {
      pod: this.#pod,
      podDir: this.#options.podDir,
      podIp: this.#sandbox.current?.ip ?? "",
      podIps: this.#sandbox.current?.ips,
      podGroup: this.#sandbox.current?.group,
      isIsolated: features.unpacksImages,
      isRunning: this.#running.length > 0,
      hasPodUser: features.hasPodUser,
      supportsRecursiveReadOnly: features.hasRecursiveReadOnlyMounts,
      node: this.#options.node,
      sources: this.#dependencies.sources,
    };
  }
}
