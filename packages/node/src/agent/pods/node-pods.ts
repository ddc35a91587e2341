/**
 * Manages this node's pods. Each pod has a worker from the moment its object is seen until the
 * object may be deleted. Resumes pods that a previous agent left behind, and stops those that are
 * no longer wanted.
 *
 * Owns `pods/` and `logs/pods/` in the agent's data folder.
 */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { isApiError, keyOf, keyText, PODS, type Stored } from "@sagong/api";
import type { Node, Pod, Service } from "@sagong/api/gen/core-v1";
import { type Clock, delay, errorText, type Logger, sleep, TaskGroup } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { EventRecorder } from "@sagong/client/controller";
import { admitPod, admitResize, type NodeAdmissionState, type Refusal } from "../pod/admit-pod.ts";
import { chooseHandler } from "../pod/find-handler.ts";
import type { ImageAccess } from "../pod/images/image-access.ts";
import { ImagePuller } from "../pod/images/image-puller.ts";
import type { NodeContext, PodDevices, PodSources } from "../pod/node-context.ts";
import { type PodEvent, podReference } from "../pod/pod-event.ts";
import { isTerminating, type PodTermination } from "../pod/pod-observation.ts";
import { restorePod } from "../pod/pod-record.ts";
import { PodWorker } from "../pod/pod-worker.ts";
import { PortWatch } from "../pod/ports/port-watch.ts";
import type { ProbeMetrics } from "../pod/probes/probe-metrics.ts";
import { UserRanges } from "../pod/user-ranges.ts";
import { handlerOf } from "../runtime/combined-runtime.ts";
import { removeMountedFolder } from "../runtime/mounts.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import type { AgentMetrics } from "../stats/agent-metrics.ts";
import type { PodLocation } from "../stats/pod-disks.ts";
import type { HostProcessGate } from "./host-process-gate.ts";
import { PodAdmission } from "./pod-admission.ts";
import type { StatusManager } from "./status-manager.ts";
import { stopForbiddenProcesses } from "./stop-forbidden-processes.ts";

export interface NodePodsOptions {
  /** Absolute path. */
  readonly dataDir: string;
  readonly context: NodeContext;
}

export interface NodePodsDependencies {
  readonly client: ObjectClient;
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly events: EventRecorder;
  readonly statuses: StatusManager;
  readonly imageAccess: ImageAccess;
  readonly probeCounts: ProbeMetrics;
  readonly hostProcesses: HostProcessGate;
  readonly metrics?: Pick<AgentMetrics, "followPod" | "forgetPod"> | undefined;
  /** Returns the current Node, including its allocatable resources. */
  readonly node: () => Node;
  /** Reads the node from the API. */
  readonly readNode: () => Promise<Node>;
  /** Returns the services that are known so far. */
  readonly services: () => readonly Service[];
  /** Returns the reason why a pod is currently not accepted. */
  readonly refusal?: (pod: Pod) => Refusal | undefined;
  readonly devices?: PodDevices;
  /** Objects that pods of a namespace may refer to. */
  readonly sources: (namespace: string) => PodSources;
}

/** Matches a pod uid. Folders with other names do not belong to the agent. */
const UID = /^[\da-f-]{32,36}$/;
/** Delay before the removal of a pod object is tried again. */
const FINISH_RETRY_MS = 1_000;
const KILL_POLL_MS = 2;
const KILL_LIMIT_MS = 30_000;

export class NodePods {
  readonly #options: NodePodsOptions;
  readonly #dependencies: NodePodsDependencies;
  /** Keyed by uid: a pod that is deleted and created again with the same name is another pod. */
  readonly #workers = new Map<string, PodWorker>();
  /** Uids of the pod objects that exist in the cluster. */
  readonly #listedUids = new Set<string>();
  /** Uids of pods that are cleaned up, while finalizers or a late watch still show their objects. */
  readonly #finishedUids = new Set<string>();
  readonly #ports: PortWatch;
  readonly #admission: PodAdmission;
  readonly #puller: ImagePuller;
  readonly #users: UserRanges;
  readonly #tasks: TaskGroup;
  readonly #closing = new AbortController();
  /** Uids of pods that a previous agent had accepted. */
  #recoveredUids: ReadonlySet<string> = new Set();

  constructor(options: NodePodsOptions, dependencies: NodePodsDependencies) {
    const { runtime, logger } = dependencies;
    this.#options = options;
    this.#dependencies = dependencies;
    this.#admission = new PodAdmission({
      admit: (pod, node) => this.#findRefusal(pod, node),
      readNode: () => dependencies.readNode(),
      onDecision: (pod, refusal) => {
        if (!this.#closing.signal.aborted) this.#onAdmissionResult(pod, refusal);
      },
      onError: (error) => logger.warn("node could not be read", { error: errorText(error) }),
    });
    this.#puller = new ImagePuller(dependencies.clock, dependencies.imageAccess);
    this.#users = new UserRanges(runtime);
    this.#ports = new PortWatch({
      ...dependencies,
      pods: () => [...this.#workers.values()].flatMap(({ serving }) => serving ?? []),
      event: (pod, { reason, message, details, container }) =>
        this.#recordEvent(pod, {
          container: { name: container },
          type: "Warning",
          reason,
          details,
          message,
        }),
      onChange: (uid) => this.#workers.get(uid)?.requestSync(),
    });
    this.#tasks = new TaskGroup((error, name) =>
      logger.error("agent task failed", { task: name, error: errorText(error) }),
    );
    runtime.onChange((sandboxId) =>
      this.#tasks.run("change", () => this.#syncWorkerOfSandbox(sandboxId)),
    );
  }

  /** Returns the pods, ordered by the time when they were first seen. */
  list(): readonly Stored<Pod>[] {
    return [...this.#workers.values()].map(({ pod }) => pod);
  }

  /** Returns the pods that use the machine's resources, with their folders. */
  active(): readonly PodLocation[] {
    const active = [...this.#workers.values()].filter(
      ({ isActive, serving }) => isActive && serving,
    );
    return active.map(({ pod }) => ({ pod, podDir: this.#podDir(pod.metadata.uid) }));
  }

  evict(pod: Stored<Pod>, end: PodTermination): void {
    const { reason, message } = end;
    this.#recordEvent(pod, { type: "Warning", reason, message });
    this.#workers.get(pod.metadata.uid)?.evict(end);
  }

  /** Must be called before the first `add`. */
  async recover(): Promise<void> {
    const sandboxes = await this.#dependencies.runtime.listPodSandboxes();
    this.#recoveredUids = new Set(sandboxes.map(({ config }) => config.uid));
  }

  onPodChange(uid: string, now: Stored<Pod> | undefined): void {
    const worker = this.#workers.get(uid);
    if (!now) {
      this.#listedUids.delete(uid);
      this.#finishedUids.delete(uid);
      if (!this.#admission.forget(uid)) worker?.onForceDeleted();
      return;
    }
    this.#listedUids.add(uid);
    // A new worker would find no containers, and would overwrite the exit codes in the status.
    if (isTerminating(now) && this.#finishedUids.has(uid)) return;
    if (!worker) this.#admission.add(now);
    else if (worker.pod.metadata.resourceVersion !== now.metadata.resourceVersion) {
      worker.update(now);
    }
  }

  /** Kills the pods whose objects are deleted. Resolves when they are removed. */
  async killDeleted(): Promise<void> {
    const { clock } = this.#dependencies;
    const untilMs = clock.monotonicMs() + KILL_LIMIT_MS;
    for (;;) {
      const left = [...this.#workers].flatMap(([uid, one]) =>
        this.#listedUids.has(uid) ? [] : one,
      );
      if (left.length === 0) return;
      if (clock.monotonicMs() > untilMs) {
        const names = left.map(({ pod }) => keyText(keyOf(pod))).join(", ");
        throw new Error(`Cannot remove these pods within ${KILL_LIMIT_MS / 1000} s: ${names}`);
      }
      // A container that was starting appears later, so each round kills again.
      await Promise.all(left.map((worker) => worker.kill()));
      await delay(clock, KILL_POLL_MS, this.#closing.signal);
    }
  }

  /** Makes the pod's worker observe the pod again. */
  wake(uid: string): void {
    this.#workers.get(uid)?.requestSync();
  }

  /** Called when services have changed, because services determine which ports are watched. */
  onServicesChanged(): void {
    if (this.#workers.size > 0) this.#ports.wake();
  }

  /**
   * Called when all pods of this node are known. Ends unwanted pods of a previous agent with their
   * grace period, and removes the folders of pods that no longer exist.
   */
  async endOrphans(): Promise<void> {
    const { runtime, logger } = this.#dependencies;
    const containers = await runtime.listContainers();
    for (const sandbox of await runtime.listPodSandboxes()) {
      const { uid, namespace, name } = sandbox.config;
      if (this.#workers.has(uid)) continue;
      logger.info("ending a pod that is no longer in the cluster", { pod: `${namespace}/${name}` });
      this.#add(restorePod(this.#podDir(uid), sandbox, containers)).onForceDeleted();
    }
    const { dataDir } = this.#options;
    for (const parent of [join(dataDir, "pods"), join(dataDir, "logs", "pods")]) {
      for (const name of existsSync(parent) ? readdirSync(parent) : []) {
        const uid = name.split("_").at(-1) ?? "";
        if (UID.test(uid) && !this.#workers.has(uid)) await removeMountedFolder(join(parent, name));
      }
    }
  }

  /** Called when all pods of this node are known. */
  watchHostProcesses(): void {
    const { hostProcesses } = this.#dependencies;
    const dependencies = {
      ...this.#dependencies,
      pods: () => this.#listHostProcesses(),
      judge: (pod: Pod) => hostProcesses.check(pod),
      evict: (pod: Stored<Pod>, end: PodTermination) => this.evict(pod, end),
    };
    this.#tasks.run("host processes", () =>
      stopForbiddenProcesses(dependencies, this.#closing.signal),
    );
  }

  /** Immediately stops starting new work. Resolves when running operations have ended. */
  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    // Close all workers at the same time. Otherwise one worker could restart a container while we
    // wait for another worker.
    const workers = [...this.#workers.values()].map((worker) => worker.close());
    await Promise.all([this.#ports.close(), ...workers]);
    await Promise.all([this.#tasks.settled(), this.#admission.settled()]);
  }

  /** Returns the pods that have running host processes. */
  async #listHostProcesses(): Promise<readonly Stored<Pod>[]> {
    const { runtime, logger } = this.#dependencies;
    try {
      const running = (await runtime.listContainers()).filter(({ phase }) => phase === "running");
      const busy = new Set(running.map(({ sandboxId }) => sandboxId));
      return (await runtime.listPodSandboxes()).flatMap(({ id, config }) => {
        const worker = this.#workers.get(config.uid);
        const { unpacksImages } = handlerOf(runtime, config.runtimeHandler).features;
        return busy.has(id) && !unpacksImages && worker?.isActive ? [worker.pod] : [];
      });
    } catch (error) {
      logger.warn("host processes could not be listed", { error: errorText(error) });
      return [];
    }
  }

  /**
   * Decides whether to refuse a new pod. Running pods were accepted earlier and are never refused.
   */
  #findRefusal(pod: Stored<Pod>, node?: Node): Refusal | undefined {
    const { phase } = pod.status ?? {};
    const isOver = phase === "Succeeded" || phase === "Failed" || isTerminating(pod);
    if (isOver || this.#recoveredUids.has(pod.metadata.uid)) return undefined;
    const room = this.#admissionStateFor(pod);
    return this.#dependencies.refusal?.(pod) ?? admitPod(pod, node ? { ...room, node } : room);
  }

  #onAdmissionResult(pod: Stored<Pod>, refusal: Refusal | undefined): void {
    if (!refusal) return this.#add(pod).requestSync();
    this.#recordEvent(pod, { type: "Warning", ...refusal });
    this.#add(pod, { ...refusal, message: `Pod was rejected: ${refusal.message}` }).requestSync();
  }

  /**
   * Whether the pod's runtime applies sysctls. A RuntimeClass is only read later, so its handler is
   * assumed to apply them.
   */
  #appliesSysctls(pod: Pod): boolean {
    if (pod.spec?.runtimeClassName) return true;
    const { runtime } = this.#dependencies;
    const { context: node } = this.#options;
    const handler = chooseHandler(pod, { runtime, node, ofClass: undefined });
    return handlerOf(runtime, handler).features.securityFields.includes("sysctls");
  }

  /** Returns the node with all other pods that run or are about to. */
  #admissionStateFor(pod: Pod): NodeAdmissionState {
    const { uid } = pod.metadata;
    const active = [...this.#workers.values()].filter(({ isActive }) => isActive);
    const pods = active.map((one) => one.pod).filter(({ metadata }) => metadata.uid !== uid);
    return { node: this.#dependencies.node(), pods, appliesSysctls: this.#appliesSysctls(pod) };
  }

  #add(pod: Stored<Pod>, refusal?: Refusal): PodWorker {
    const { logger, statuses, sources } = this.#dependencies;
    const { name, namespace = "", uid } = pod.metadata;
    const worker = new PodWorker(
      pod,
      {
        podDir: this.#podDir(uid),
        logDir: join(this.#options.dataDir, "logs", "pods", `${namespace}_${name}_${uid}`),
        node: this.#options.context,
        refusal,
      },
      {
        ...this.#dependencies,
        ports: this.#ports,
        puller: this.#puller,
        users: this.#users,
        logger: logger.with({ pod: keyText(keyOf(pod)) }),
        sources: sources(namespace),
        event: (target, event) => this.#recordEvent(target, event),
        admitResize: (target) => admitResize(target, this.#admissionStateFor(target)),
        onStatus: (target, status) => {
          this.#dependencies.metrics?.followPod(target, status);
          statuses.set(target, status);
        },
        onFinished: (target) => this.#tasks.run("finish", () => this.#deletePodObject(uid, target)),
      },
    );
    this.#workers.set(uid, worker);
    return worker;
  }

  #recordEvent(pod: Pod, { container, ...event }: PodEvent): void {
    this.#dependencies.events.record({ about: podReference(pod, container), ...event });
  }

  /** Deletes the pod's API object after the node has cleaned up. This ends a graceful deletion. */
  async #deletePodObject(uid: string, pod: Pod): Promise<void> {
    const { statuses, clock } = this.#dependencies;
    await statuses.flush(uid, this.#closing.signal);
    statuses.remove(uid);
    while (!(await this.#tryDeletePod(uid, pod))) {
      const { signal } = this.#closing;
      // If the agent closes, the object stays. The next agent finds it without containers and
      // deletes it.
      await sleep(clock, FINISH_RETRY_MS, signal);
      if (signal.aborted) return;
    }
    await this.#workers.get(uid)?.close();
    this.#workers.delete(uid);
    if (this.#listedUids.has(uid)) this.#finishedUids.add(uid);
    this.#dependencies.probeCounts.forget(uid);
    this.#dependencies.hostProcesses.forget(uid);
    this.#dependencies.metrics?.forgetPod(uid);
  }

  /** Returns false if the deletion must be tried again. */
  async #tryDeletePod(uid: string, pod: Pod): Promise<boolean> {
    const { client, logger } = this.#dependencies;
    try {
      const preconditions = { uid };
      const { signal } = this.#closing;
      await client.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0, preconditions, signal });
      return true;
    } catch (error) {
      // Already deleted, or a newer pod has this name. In both cases our pod no longer exists.
      if (isApiError(error, "NotFound", "Conflict")) return true;
      if (this.#closing.signal.aborted) return false;
      logger.warn("pod object could not be removed", {
        pod: keyText(keyOf(pod)),
        error: errorText(error),
      });
      return false;
    }
  }

  async #syncWorkerOfSandbox(sandboxId: string): Promise<void> {
    const sandboxes = await this.#dependencies.runtime.listPodSandboxes();
    const uid = sandboxes.find(({ id }) => id === sandboxId)?.config.uid;
    if (uid !== undefined) this.#workers.get(uid)?.requestSync();
  }

  #podDir(uid: string): string {
    return join(this.#options.dataDir, "pods", uid);
  }
}
