/**
 * A copy of a cluster that evolves independently. Runs the real registry, controllers and scheduler
 * in memory, under virtual time. Simulated nodes start each pod one second after it is scheduled.
 * The original cluster is never changed.
 *
 * CF1 The copy is stable before it is changed, so everything afterwards is a result of the change.
 * CF2 While the virtual time advances, nothing waits for anything outside of memory. Therefore the
 *     same copy and the same change always have the same result.
 */
import { randomUUID } from "node:crypto";
import {
  CONFIG_MAPS,
  type KubeObject,
  NODES,
  PODS,
  type Resource,
  ROOT_CA_NAME,
  type Stored,
} from "@sagong/api";
import type { CustomResourceDefinition } from "@sagong/api/gen/apiextensions-v1";
import type { ConfigMap, Pod } from "@sagong/api/gen/core-v1";
import { CUSTOM_RESOURCE_DEFINITIONS } from "@sagong/api/kinds";
import { CustomResources, WebhookClient } from "@sagong/apiserver";
import { type Random, seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { EventRecorder, type RunningComponent } from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import { runScheduler } from "@sagong/scheduler";
import type { SchedulerSettings } from "@sagong/scheduler/config";
import type { PodInfo } from "@sagong/scheduler/framework";
import { AssumedAddresses } from "./assumed-addresses.ts";
import { runAssumedScheduler } from "./assumed-scheduler.ts";
import { createCopyAdmission, loadExpressionCode } from "./copy-admission.ts";
import { type CopiedObjects, isConfiguration, isSameResource } from "./copy-cluster.ts";
import { createCopyContext, createCopyControllers } from "./copy-controllers.ts";
import { type MemoryCluster, openMemoryCluster } from "./memory-cluster.ts";
import type { ServerAdmission } from "./server-admission.ts";
import { SimulatedKubelet } from "./simulated-kubelet.ts";
import { SimulatedProvisioner } from "./simulated-provisioner.ts";
import { advanceClockUntil, advanceUntilSettled } from "./virtual-time.ts";

export interface ForkOptions {
  readonly objects: readonly CopiedObjects[];
  /** Definitions of custom resources to serve. Their objects are deleted together with their owners. */
  readonly definitions?: readonly CustomResourceDefinition[];
  /** Settings of the scheduler. Default: those of Kubernetes. */
  readonly scheduler?: SchedulerSettings | undefined;
  /** Resources that could not be copied. The fork assumes that they allow every pod. */
  readonly unseen?: readonly string[];
  /** Pods that are not in the fork, but take room on its nodes. */
  readonly fixedPods?: readonly PodInfo[];
  /** Default: no server is asked about new pods. */
  readonly admission?: ServerAdmission;
  /** Turns off the controllers that only Sagong has. */
  readonly isForeign?: boolean;
  /** Time at which the objects were read. */
  readonly wallMs: number;
  /** Whether a pod has everything that it needs to start. Otherwise it stays unchanged. */
  readonly canStart: (pod: Stored<Pod>) => Promise<boolean>;
  /** Reads external data that `canStart` needs. Called before the time advances. */
  readonly prepare?: () => Promise<void>;
}

export interface SettleState {
  /** False if the cluster still changes after one hour. */
  readonly isAtRest: boolean;
  /** Time of the last change, on the fork's clock. */
  readonly changedMs: number;
}

/**
 * Time without changes after which the cluster counts as stable. Longer than the delays of all
 * controllers.
 */
const QUIET_MS = 60_000;
/**
 * A refused controller doubles the time between its retries, so the quiet time grows with the
 * fork's age, up to this limit.
 */
const QUIET_MAX_MS = 180_000;
/** Maximum time until the cluster must be stable. After that, the current state is reported. */
const LIMIT_MS = 3_600_000;
/** Number of event loop turns without a change before the time may advance. */
const IDLE_TURNS = 4;

interface ForkParts {
  readonly clock: VirtualClock;
  readonly pods: Informer<Pod>;
  readonly kubelet: SimulatedKubelet;
  readonly unpredicted: Set<string>;
  readonly publishesRootCa: boolean;
  readonly parts: readonly RunningComponent[];
  readonly prepare: ForkOptions["prepare"];
  readonly admission: ForkOptions["admission"];
}

export class ClusterFork {
  readonly client: ObjectClient;
  readonly clock: VirtualClock;
  readonly pods: Informer<Pod>;
  readonly kubelet: SimulatedKubelet;
  /** Effects that components and changes could not simulate. */
  readonly unpredicted: Set<string>;
  /** Whether new namespaces get the config map with the cluster's CA certificate. */
  readonly publishesRootCa: boolean;
  readonly #cluster: MemoryCluster;
  readonly #closing = new AbortController();
  readonly #parts: readonly RunningComponent[];
  readonly #prepare: ForkOptions["prepare"];
  readonly #admission: ForkOptions["admission"];
  readonly #counting: Promise<void>;
  readonly #openedMs: number;
  #changes = 0;
  #changedMs = 0;

  private constructor(cluster: MemoryCluster, of: ForkParts) {
    this.#cluster = cluster;
    this.client = cluster.client;
    this.clock = of.clock;
    this.pods = of.pods;
    this.kubelet = of.kubelet;
    this.unpredicted = of.unpredicted;
    this.publishesRootCa = of.publishesRootCa;
    this.#parts = of.parts;
    this.#prepare = of.prepare;
    this.#admission = of.admission;
    this.#openedMs = of.clock.monotonicMs();
    this.#counting = this.#count();
  }

  static async open(options: ForkOptions): Promise<ClusterFork> {
    const { objects, wallMs, canStart, prepare, unseen = [] } = options;
    const { fixedPods = [], admission, isForeign } = options;
    // Extenders are not called, because the pods do not really exist.
    const settings = options.scheduler && { ...options.scheduler, extenders: [] };
    const clock = new VirtualClock(wallMs);
    const cluster = await openMemoryCluster({
      clock,
      objects,
      admission: admission ?? createCopyAdmission(unseen),
    });
    const random: Random = seededRandom(1);
    const dependencies = {
      client: cluster.client,
      clock,
      random,
      logger: silentLogger,
      keepsWholePods: true,
    };
    const { definitions = [] } = options;
    const custom =
      definitions.length > 0 ? [await serveDefinitions(cluster, clock, definitions)] : [];
    await loadExpressionCode(cluster);
    const context = createCopyContext(dependencies);
    const events = new EventRecorder({ component: "fork" }, dependencies);
    const complete =
      custom.length > 0 ? await cluster.client.resources() : completeResources(options);
    const rootCa = rootCaOf(objects);
    const unpredicted = new Set<string>();
    const note = (phrase: string): void => void unpredicted.add(phrase);
    const pods = context.informer(PODS);
    const kubelet = new SimulatedKubelet(
      context,
      canStart,
      fixedPods.map(({ pod }) => pod),
    );
    const controllers = [
      kubelet,
      new SimulatedProvisioner(context, note),
      new AssumedAddresses(context, note),
      ...createCopyControllers({ complete, unseen, isForeign, rootCa }, { context, events }),
    ];
    await advanceUntilSettled(clock, context.waitForSync());
    for (const controller of controllers) controller.start();
    const stop = new AbortController();
    const scheduler = unseen.includes(NODES.resource)
      ? runAssumedScheduler({ ...dependencies, pods })
      : await advanceUntilSettled(
          clock,
          runScheduler({ settings, fixedPods }, dependencies, stop.signal),
        );
    const parts = [scheduler, ...controllers, events, context, ...custom];
    const publishesRootCa = rootCa !== undefined;
    const all = { clock, pods, kubelet, unpredicted, publishesRootCa, parts, prepare, admission };
    return new ClusterFork(cluster, all);
  }

  /** Whether the fork can store objects of a resource. */
  serves(resource: Resource): boolean {
    return this.#cluster.registry.catalogue.find(resource) !== undefined;
  }

  /** Advances the time until nothing changes any more. */
  async runUntilStable(): Promise<SettleState> {
    await loadExpressionCode(this.#cluster);
    await this.#prepare?.();
    const startMs = this.clock.monotonicMs();
    const quietMs = Math.min(QUIET_MS + startMs - this.#openedMs, QUIET_MAX_MS);
    for (;;) {
      const before = this.#changes;
      await this.#waitUntilIdle();
      await this.#admitWaitingPods();
      const nowMs = this.clock.monotonicMs();
      if (this.#changes !== before) this.#changedMs = nowMs;
      const nextMs = this.clock.nextAtMs();
      const changedMs = this.#changedMs;
      if (nextMs === undefined || nextMs > Math.max(startMs, changedMs) + quietMs)
        return { isAtRest: true, changedMs };
      if (nextMs > startMs + LIMIT_MS) return { isAtRest: false, changedMs };
      this.clock.advance(Math.max(0, nextMs - nowMs));
    }
  }

  async close(): Promise<void> {
    this.#admission?.close();
    await advanceUntilSettled(this.clock, this.#closeComponents());
  }

  async #closeComponents(): Promise<void> {
    for (const part of this.#parts) await part.close();
    this.#closing.abort(new Error("the fork is closed"));
    await this.#counting;
    await this.#cluster.close();
  }

  /**
   * Counts the changes in the store. Events are ignored, because they do not change the state of
   * the cluster.
   */
  async #count(): Promise<void> {
    const { storage } = this.#cluster;
    const version = await storage.currentVersion();
    for await (const { events } of storage.watch("/", version, this.#closing.signal)) {
      this.#changes += events.filter(({ key }) => !key.startsWith("/events/")).length;
    }
  }

  async #admitWaitingPods(): Promise<void> {
    if (!(await this.#admission?.answer())) return;
    do await this.#waitUntilIdle();
    while (await this.#admission?.answer());
    // A webhook may have added a secret to a pod.
    await this.#prepare?.();
  }

  async #waitUntilIdle(): Promise<void> {
    for (let idle = 0; idle < IDLE_TURNS; idle++) {
      const before = this.#changes;
      await new Promise((resolve) => setImmediate(resolve));
      if (this.#changes !== before) idle = -1;
    }
  }
}

/** Resolves when the resources are served. */
async function serveDefinitions(
  cluster: MemoryCluster,
  clock: VirtualClock,
  definitions: readonly CustomResourceDefinition[],
): Promise<RunningComponent> {
  const webhooks = new WebhookClient({
    clock,
    connectToService: () => Promise.reject(new Error("there are no services in a copy")),
  });
  const parts = { ...cluster, webhooks, newUid: randomUUID, clock, logger: silentLogger };
  const served = new CustomResources(parts);
  for (const one of definitions) await cluster.client.create(CUSTOM_RESOURCE_DEFINITIONS, one);
  await advanceClockUntil(clock, () =>
    definitions.every(({ spec: { group, names } }) =>
      cluster.registry.resources.some(
        (one) => one.custom && one.group === group && one.resource === names.plural,
      ),
    ),
  );
  return {
    close: async () => {
      await served.close();
      webhooks.close();
    },
  };
}

/** Resources in which an object that the fork lacks does not exist in the original either. */
function completeResources({ objects, unseen = [] }: ForkOptions): readonly Resource[] {
  return objects.flatMap(({ resource, namespaces }) =>
    unseen.includes(resource.resource) || (namespaces && isConfiguration(resource)) ? [] : resource,
  );
}

function rootCaOf(objects: readonly CopiedObjects[]): string | undefined {
  const maps: readonly KubeObject[] =
    objects.find(({ resource }) => isSameResource(resource, CONFIG_MAPS))?.items ?? [];
  const found: ConfigMap | undefined = maps.find(({ metadata }) => metadata.name === ROOT_CA_NAME);
  return found?.data?.["ca.crt"];
}
