/**
 * Carries out the planned actions for one pod's containers. Starts containers and runs their
 * postStart hooks. Runs preStop hooks and stops containers. Records starts that failed before a
 * process existed.
 */
import { mkdirSync } from "node:fs";
import { HOST_PROCESS_FORBIDDEN, POD_NETWORK_MISSING } from "@sagong/api/extensions";
import type { Container, EphemeralContainer, Pod } from "@sagong/api/gen/core-v1";
import { type Clock, type Logger } from "@sagong/base";
import type { RuntimeImage } from "../runtime/image-service.ts";
import type { ContainerConfig } from "../runtime/model/container-config.ts";
import type { ResourceLimits } from "../runtime/model/resource-limits.ts";
import {
  configError,
  type ContainerRuntime,
  RuntimeError,
  type RuntimeHandler,
} from "../runtime/runtime.ts";
import { explainWrongRuntime } from "./choose-runtime-handler.ts";
import { containerConfig } from "./container-config.ts";
import { MIN_GRACE_MS, MIN_STOP_MS, specGracePeriodMs } from "./grace-period.ts";
import { ensureImage } from "./images/ensure-image.ts";
import { MissingImageError } from "./images/image-error.ts";
import type { ImagePuller } from "./images/image-puller.ts";
import type { PodAction } from "./plan-pod-actions.ts";
import type { PodEventSink } from "./pod-event.ts";
import { isAttempt, isEphemeral, type StartFailure } from "./pod-observation.ts";
import { resourceAnnotations } from "./resize/container-resources.ts";
import {
  containerLimits,
  podLimitsMatch,
  podLimits,
  limitsDuringResize,
} from "./resize/resource-limits.ts";
import { type LifecycleHandlerContext, runLifecycleHandler } from "./run-lifecycle-handler.ts";
import { checkImageUser, ignoredContainerFields, notAppliedWarning } from "./security-context.ts";
import { unappliedSettingWarnings } from "./unapplied-settings.ts";
import { checkHostProtections } from "./unenforced-protections.ts";
import { type VolumeContext, VolumeError } from "./volumes/volume-context.ts";
import { waitForExits } from "./wait-for-exits.ts";

export interface ContainerLifecycleOptions {
  readonly logDir: string;
  /** Returns the current state of the pod. */
  readonly context: () => VolumeContext & {
    readonly sandboxId: string;
    /** Undefined if unknown. */
    readonly podLimits: ResourceLimits | undefined;
    /** The runtime of this node that runs the pod. */
    readonly handler: RuntimeHandler;
    readonly handlerName: string | undefined;
  };
  /** Changes the limits that the pod's containers share. */
  readonly limitPod: (limits: ResourceLimits) => Promise<void>;
  /** Aborted when the agent closes. After that, nothing new is started. */
  readonly signal: AbortSignal;
  /** Aborted when the pod is deleted or evicted. */
  readonly ending: AbortSignal;
  /** Aborted when the pod's grace period ends early. Its preStop hooks are abandoned. */
  readonly killing: AbortSignal;
}

export interface ContainerLifecycleDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly runtime: ContainerRuntime;
  readonly event: PodEventSink;
  readonly puller: ImagePuller;
}

/** The kubelet has no limit. A deletion, a stop or a restart ends the wait earlier. */
const POST_START_TIMEOUT_MS = 6 * 3_600_000;

export class ContainerLifecycle {
  readonly #options: ContainerLifecycleOptions;
  readonly #dependencies: ContainerLifecycleDependencies;
  readonly #failures = new Map<string, StartFailure>();
  /** Ids of images that the pod may use. */
  readonly #grantedImages = new Set<string>();
  #postStartWaits = new AbortController();

  constructor(options: ContainerLifecycleOptions, dependencies: ContainerLifecycleDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /** Keyed by container name. */
  get startFailures(): ReadonlyMap<string, StartFailure> {
    return this.#failures;
  }

  async start(action: Extract<PodAction, { kind: "start-container" }>): Promise<void> {
    const { runtime, event, clock } = this.#dependencies;
    const { container, attempt } = action;
    const { name } = container;
    const { ending } = this.#options;
    const { signal: abandoned } = this.#postStartWaits;
    let containerId: string | undefined;
    try {
      const context = this.#options.context();
      await this.#checkHostProcesses(container);
      checkNetwork(context);
      if (context.podLimits && !podLimitsMatch(context.podLimits, context.pod))
        await this.#raisePodLimits();
      await this.#dropOldAttempts(context.sandboxId, name, attempt);
      mkdirSync(this.#options.logDir, { recursive: true });
      const image = await this.#ensureImage(container);
      const { features } = context.handler;
      const place = { ...context, attempt, previous: action.previous, image, features };
      const settings = context.node.rules?.settingsOf(container, place) ?? {};
      if (image) checkImageUser(context.pod, container, image, settings);
      const config = {
        ...(await containerConfig(container, place, settings)),
        ...(await this.#findTarget(container, context.sandboxId)),
      };
      // The agent has already listed the containers that it stops.
      if (this.#options.signal.aborted) return;
      const writable = checkHostProtections(context.pod, container, { config, features });
      if (attempt === 0 && writable.length > 0) event(notAppliedWarning(writable));
      if (isEphemeral(context.pod, container)) this.#reportIgnoredFields(context.pod);
      for (const warning of settings.warnings ?? []) event(warning);
      const runsOn = { podIp: context.podIp, isHostProcess: !features.unpacksImages };
      if (attempt === 0) for (const one of unappliedSettingWarnings(container, runsOn)) event(one);
      const id = await runtime.createContainer(context.sandboxId, config, ending);
      containerId = id;
      event({ container, type: "Normal", reason: "Created", message: "Container created" });
      await runtime.startContainer(id);
      event({ container, type: "Normal", reason: "Started", message: "Container started" });
      this.#failures.delete(name);
      await this.#runPostStart(container, id, abandoned);
    } catch (error) {
      if (ending.aborted && error === ending.reason) return; // The pod no longer needs the container.
      if (!(error instanceof RuntimeError) && !(error instanceof VolumeError)) throw error;
      this.#failures.set(name, {
        reason: error instanceof RuntimeError ? error.reason : "CreateContainerConfigError",
        message: error.message,
        atMs: clock.wallMs(),
        count: (this.#failures.get(name)?.count ?? 0) + 1,
        containerId,
      });
      const isOfImage = error instanceof MissingImageError;
      const message = `Error: ${isOfImage ? error.reason : error.message}`;
      event({ container, type: "Warning", reason: "Failed", message, details: error.details });
    }
  }

  /** Stops waiting for the running postStart hooks, so that their containers can be stopped. */
  abandonPostStartHooks(): void {
    this.#postStartWaits.abort();
    this.#postStartWaits = new AbortController();
  }

  async stop(action: Extract<PodAction, { kind: "stop-container" }>): Promise<void> {
    const { runtime, event, clock } = this.#dependencies;
    const { container, containerId } = action;
    const message = action.message || `Stopping container ${container.name}`;
    event({ container, type: "Normal", reason: "Killing", message });
    const startMs = clock.monotonicMs();
    const graceMs = Math.max(action.graceMs, MIN_GRACE_MS);
    const { signal, killing } = this.#options;
    // The time for preStop is part of the grace period.
    const isDone = await this.#runHook(container, "preStop", {
      containerId,
      timeoutMs: graceMs,
      signal: AbortSignal.any([signal, killing]),
    });
    if (!isDone) {
      event({
        container,
        type: "Warning",
        reason: "FailedPreStopHook",
        message: "PreStopHook failed",
      });
    }
    await waitForExits(action.after ?? [], { runtime, clock, untilMs: startMs + graceMs, signal });
    if (signal.aborted) return; // The next agent stops the container.
    const leftMs = graceMs - (clock.monotonicMs() - startMs);
    await runtime.stopContainer(containerId, Math.max(leftMs, MIN_STOP_MS));
  }

  /**
   * Changes the resources of a running container. Rejects if this is not possible now, for example
   * because the container uses more memory than the new limit.
   */
  async resize(action: Extract<PodAction, { kind: "resize-container" }>): Promise<void> {
    const { container, containerId } = action;
    const { pod, node } = this.#options.context();
    const limits = containerLimits(pod, container, node);
    const annotations = resourceAnnotations(pod, container);
    await this.#raisePodLimits();
    await this.#dependencies.runtime.updateContainer(containerId, { limits, annotations });
  }

  /** Changes the pod-level resources. Rejects if the pod uses more memory than the new limit. */
  async resizePod(): Promise<void> {
    await this.#options.limitPod(podLimits(this.#options.context().pod));
  }

  /** Raises the pod's limits to fit its containers at both their old and their new size. */
  async #raisePodLimits(): Promise<void> {
    const { pod, podLimits: now } = this.#options.context();
    const wanted = podLimits(pod);
    await this.#options.limitPod(now ? limitsDuringResize(now, wanted) : wanted);
  }

  /**
   * Throws `RuntimeError` if the container would run as a host process without permission. This
   * check runs for every container, regardless of how its runtime was chosen.
   */
  async #checkHostProcesses(container: Container): Promise<void> {
    const { pod, sources, handler, handlerName } = this.#options.context();
    const { features } = handler;
    const wrong = explainWrongRuntime(pod, container, { handler: handlerName, features });
    if (wrong !== undefined) throw new RuntimeError(HOST_PROCESS_FORBIDDEN, wrong);
    if (features.unpacksImages) return;
    const verdict = await sources.judgeHostProcesses(pod);
    if (verdict.kind === "allowed") return;
    const isFinal = verdict.kind === "forbidden";
    // A configuration error is retried without backoff.
    const reason = isFinal ? HOST_PROCESS_FORBIDDEN : "CreateContainerConfigError";
    throw new RuntimeError(reason, verdict.message);
  }

  /** Returns undefined if the runtime does not unpack images. */
  async #ensureImage(container: Container): Promise<RuntimeImage | undefined> {
    const { pod, sources, handler } = this.#options.context();
    if (!handler.images) return undefined;
    const { puller, event } = this.#dependencies;
    return ensureImage(pod, container, {
      images: handler.images,
      puller,
      sources,
      event,
      granted: this.#grantedImages,
    });
  }

  /** Finds the container whose processes an ephemeral container wants to see. */
  async #findTarget(
    { targetContainerName: name }: EphemeralContainer,
    sandboxId: string,
  ): Promise<Pick<ContainerConfig, "targetContainerId">> {
    if (name === undefined) return {};
    const target = (await this.#dependencies.runtime.listContainers()).find(
      (one) => one.sandboxId === sandboxId && one.name === name && one.phase === "running",
    );
    if (!target) throw configError(`the target container "${name}" is not running`);
    return { targetContainerId: target.id };
  }

  /**
   * Reports an ephemeral container's ignored fields. The fields of other containers are reported
   * once per pod.
   */
  #reportIgnoredFields(pod: Pod): void {
    const { event } = this.#dependencies;
    const { securityFields } = this.#options.context().handler.features;
    const ignored = ignoredContainerFields(pod, "ephemeralContainers", securityFields);
    if (ignored.length > 0) event(notAppliedWarning(ignored));
  }

  /** Runs postStart. If it fails, the container is stopped and restarted according to its restart policy. */
  async #runPostStart(
    container: Container,
    containerId: string,
    abandoned: AbortSignal,
  ): Promise<void> {
    if (!container.lifecycle?.postStart) return;
    const { runtime, event } = this.#dependencies;
    const signal = AbortSignal.any([this.#options.signal, this.#options.ending, abandoned]);
    const call = { containerId, timeoutMs: POST_START_TIMEOUT_MS, signal };
    if ((await this.#runHook(container, "postStart", call)) || signal.aborted) return;
    const reason = "FailedPostStartHook";
    event({ container, type: "Warning", reason, message: "PostStartHook failed" });
    event({ container, type: "Normal", reason: "Killing", message: reason });
    const { spec } = this.#options.context().pod;
    await runtime.stopContainer(containerId, specGracePeriodMs(spec));
  }

  /**
   * Returns whether the hook succeeded. Failures are only logged, because not everybody who can
   * read events should see a server's response.
   */
  async #runHook(
    container: Container,
    kind: "postStart" | "preStop",
    call: Pick<LifecycleHandlerContext, "containerId" | "timeoutMs" | "signal">,
  ): Promise<boolean> {
    const hook = container.lifecycle?.[kind];
    if (!hook) return true;
    const { runtime, clock, logger } = this.#dependencies;
    const failure = await runLifecycleHandler(hook, {
      runtime,
      clock,
      container,
      podIp: this.#options.context().podIp,
      ...call,
    });
    if (failure === undefined) return true;
    logger.warn("lifecycle hook failed", { container: container.name, hook: kind, error: failure });
    return false;
  }

  /**
   * Removes a container's old attempts. Keeps the most recently ended attempt for lastState and
   * `logs --previous`.
   */
  async #dropOldAttempts(sandboxId: string, name: string, next: number): Promise<void> {
    const { runtime } = this.#dependencies;
    for (const container of await runtime.listContainers()) {
      const isOurs = container.sandboxId === sandboxId && container.name === name;
      if (isOurs && (container.attempt < next - 1 || !isAttempt(container))) {
        await runtime.removeContainer(container.id);
      }
    }
  }
}

/** A container on the machine's network is open to other computers, so the user must ask for it. */
function checkNetwork({
  pod,
  node,
  handler,
}: ReturnType<ContainerLifecycleOptions["context"]>): void {
  if (!node.refusesImages || !handler.features.unpacksImages || pod.spec?.hostNetwork) return;
  throw new RuntimeError(
    POD_NETWORK_MISSING,
    "This node has no pod networks, so other computers would reach all ports of the container, and network policies would not apply. " +
      'To accept that, start the cluster again with --network=host, or in a program with network: "host". To see what pod networks need: sagong doctor',
  );
}
