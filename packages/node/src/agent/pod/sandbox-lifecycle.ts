/**
 * Carries out the planned actions for one pod's sandbox. Owns what the worker knows about the
 * sandbox, and the backoff after a failed start.
 */
import type { Stored } from "@sagong/api";
import { PROCESS_HANDLER } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import { handlerOf } from "../runtime/combined-runtime.ts";
import type { ContainerState } from "../runtime/model/container-state.ts";
import type { PodSandbox } from "../runtime/model/pod-sandbox.ts";
import type { ResourceLimits } from "../runtime/model/resource-limits.ts";
import type { RuntimeHandler } from "../runtime/runtime.ts";
import { hasOnlyHostImages } from "./choose-runtime-handler.ts";
import type { PodEventSink } from "./pod-event.ts";
import type { ObservedSandbox } from "./pod-observation.ts";
import type { PodWorkerDependencies, PodWorkerOptions } from "./pod-worker-options.ts";
import { SANDBOX_CHANGED, SandboxBackoff } from "./sandbox-backoff.ts";
import { startPodSandbox } from "./start-pod-sandbox.ts";

export interface SandboxLifecycleOptions extends PodWorkerOptions {
  /** Returns the current state of the pod. */
  readonly pod: () => Stored<Pod>;
  /** Aborted when the agent closes. */
  readonly signal: AbortSignal;
}

export interface SandboxLifecycleDependencies extends Pick<
  PodWorkerDependencies,
  "clock" | "logger" | "runtime" | "sources" | "users"
> {
  readonly event: PodEventSink;
}

export interface Sandbox extends ObservedSandbox {
  readonly group: number | undefined;
  /** Name of the runtime handler that runs the pod. */
  readonly handler: string | undefined;
}

export class SandboxLifecycle {
  readonly #options: SandboxLifecycleOptions;
  readonly #dependencies: SandboxLifecycleDependencies;
  readonly #backoff = new SandboxBackoff();
  #current: Sandbox | undefined;

  constructor(options: SandboxLifecycleOptions, dependencies: SandboxLifecycleDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  get current(): Sandbox | undefined {
    return this.#current;
  }

  /** The runtime of this node that runs the pod. */
  get handler(): RuntimeHandler {
    return handlerOf(this.#dependencies.runtime, this.#current?.handler);
  }

  /** Time of the next attempt after a failed start. */
  get retryAtMs(): number | undefined {
    return this.#backoff.nextAtMs;
  }

  /** Returns all attempts of the pod's containers that the runtime still knows. */
  async listContainers(): Promise<readonly ContainerState[]> {
    const all = await this.#dependencies.runtime.listContainers();
    return all.filter(({ sandboxId }) => sandboxId === this.#current?.id);
  }

  /** Reads the sandbox from the runtime, unless it is known to be ready. */
  async refresh(): Promise<void> {
    if (this.#current && this.#current.isReady !== false) return;
    const sandboxes = await this.#dependencies.runtime.listPodSandboxes();
    const { metadata, spec } = this.#options.pod();
    const found = sandboxes.find(({ config }) => config.uid === metadata.uid);
    if (!found) return;
    if (!this.#current && (await this.#hasWaitedForImages(found)))
      return this.#dependencies.runtime.removePodSandbox(found.id);
    const isShared = spec?.hostNetwork === true;
    const { hostIp, hostIps = [hostIp] } = this.#options.node;
    const { ip, ips } = isShared ? { ip: hostIp, ips: hostIps } : { ips: [found.ip], ...found };
    const { id, isReady, group, config } = found;
    const { runtimeHandler: handler, limits = this.#current?.limits } = config;
    this.#current = { id, ip, ips, isReady, group, handler, limits };
  }

  /** Starts the sandbox. A failure becomes an event, and delays the next attempt. */
  async start(): Promise<void> {
    const { runtime, clock, logger, sources, users, event } = this.#dependencies;
    if (this.#current) event(SANDBOX_CHANGED);
    try {
      const place = { ...this.#options, sources, users, handlerBefore: this.#current?.handler };
      await startPodSandbox(this.#options.pod(), place, { runtime, event });
      this.#backoff.recordSuccess();
    } catch (error) {
      if (this.#options.signal.aborted) return; // The next agent continues.
      const message = `Failed to create pod sandbox: ${errorText(error)}`;
      event({ type: "Warning", reason: "FailedCreatePodSandBox", message });
      this.#backoff.recordFailure(clock.wallMs());
      logger.warn("pod sandbox could not be created", { error: errorText(error) });
    }
    await this.refresh();
  }

  /** Changes the limits that the pod's containers share. */
  async applyLimits(limits: ResourceLimits): Promise<void> {
    const sandbox = this.#current;
    if (!sandbox) return;
    await this.#dependencies.runtime.updatePodSandbox(sandbox.id, limits);
    this.#current = { ...sandbox, limits };
  }

  async stop(): Promise<void> {
    if (!this.#current) return;
    await this.#dependencies.runtime.stopPodSandbox(this.#current.id);
    this.#current = { ...this.#current, isReady: false };
  }

  async remove(): Promise<void> {
    if (this.#current) await this.#dependencies.runtime.removePodSandbox(this.#current.id);
  }

  /** Whether the sandbox is unused, and from a time when this node could not run the pod's images. */
  async #hasWaitedForImages({ id, config }: PodSandbox): Promise<boolean> {
    const { runtime } = this.#dependencies;
    const pod = this.#options.pod();
    if (!runtime.features.unpacksImages || config.runtimeHandler !== PROCESS_HANDLER) return false;
    if (pod.spec?.runtimeClassName || hasOnlyHostImages(pod)) return false;
    return !(await runtime.listContainers()).some(({ sandboxId }) => sandboxId === id);
  }
}
