/**
 * Common dependencies of all controllers: shared informers, client, clock, random numbers and
 * logger.
 */
import { isRecentKind, type KubeObject, type Resource } from "@sagong/api";
import type { ControllerAccount } from "@sagong/api/access";
import { timeText } from "@sagong/api/meta";
import {
  type Clock,
  type Logger,
  type MetricsRegistry,
  type Random,
  untilAborted,
} from "@sagong/base";
import { Informer, type InformerOptions, type Projection } from "../informer/informer.ts";
import { SharedObjects } from "../informer/shared-objects.ts";
import type { ObjectClient } from "../object-client.ts";
import type { ComponentDependencies } from "./component.ts";
import { trimPod } from "./trim-pod.ts";
import { WorkQueue } from "./work-queue.ts";

/** Objects that all controllers share. */
interface SharedControllerState {
  /** Client for the watches of the informers. */
  readonly reader: ObjectClient;
  readonly informers: Map<string, Informer<KubeObject>>;
  readonly accounts: Map<string, ControllerContext>;
}

interface ContextDependencies extends ComponentDependencies {
  /** Users' code may modify the objects that it reads, so these are whole and share no parts. */
  readonly runsUserCode?: boolean;
  /** Aborted when the component begins to stop. */
  readonly closing?: AbortSignal;
}

/** Resources with thousands of similar objects, or with the names and addresses of all pods. */
const NUMEROUS: ReadonlySet<string> = new Set([
  "/pods",
  "/nodes",
  "/endpoints",
  "discovery.k8s.io/endpointslices",
  "apps/deployments",
  "apps/replicasets",
]);
const TRIMMED_PODS: Projection<KubeObject> = { name: "trimmed", project: trimPod };

export class ControllerContext {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly #parts: ContextDependencies;
  readonly #shared: SharedControllerState;

  constructor(parts: ContextDependencies, shared?: SharedControllerState) {
    this.#parts = parts;
    this.#shared = shared ?? { reader: parts.client, informers: new Map(), accounts: new Map() };
    this.client = parts.client;
    this.clock = parts.clock;
    this.random = parts.random;
    this.logger = parts.logger;
  }

  /**
   * Returns the context for a controller with its own service account. The controller's own
   * requests use that account. The informers stay shared. `Added`: the accounts of an add-on.
   */
  as<Added extends string = never>(account: ControllerAccount | NoInfer<Added>): ControllerContext {
    const { clientFor } = this.#parts;
    if (!clientFor) return this;
    const { accounts } = this.#shared;
    return accounts.getOrInsertComputed(account, () => {
      const client = clientFor(account);
      return new ControllerContext({ ...this.#parts, client }, this.#shared);
    });
  }

  /** Returns the informer for a resource and selection. All callers share the same informer. */
  informer<T extends KubeObject>(
    resource: Resource<T>,
    selection: Omit<InformerOptions<T>, "resource"> = {},
  ): Informer<T> {
    const { namespace = "", labelSelector = "", fieldSelector = "" } = selection;
    const selected = [namespace, labelSelector, fieldSelector, selection.projection?.name].join(
      "&",
    );
    const name = `${resource.group}/${resource.resource}`;
    const key = `${name}?${selected}`;
    const { informers, reader } = this.#shared;
    const known = informers.get(key);
    if (known) return known as unknown as Informer<T>; // The key contains the resource, so the type is correct.
    const { clock, logger } = this;
    const { runsUserCode, keepsWholePods } = this.#parts;
    const isTrimmed = name === "/pods" && !runsUserCode && !keepsWholePods;
    const projection =
      selection.projection ?? (isTrimmed ? (TRIMMED_PODS as Projection<T>) : undefined); // `T` is Pod.
    const isShared = (NUMEROUS.has(name) || projection !== undefined) && !runsUserCode;
    const sharedObjects = isShared ? SharedObjects.ofProcess() : undefined;
    // During an upgrade, the client may move to an older server. That must not block all other work.
    const isOptional = isRecentKind(resource) && !runsUserCode;
    const dependencies = { client: reader, clock, logger, sharedObjects, isOptional };
    const informer = new Informer({ resource, ...selection, projection }, dependencies).start();
    informers.set(key, informer as unknown as Informer<KubeObject>); // The map stores informers of all types.
    return informer;
  }

  /**
   * Closes the informers of a resource that is no longer served. The next call of `informer`
   * creates a new one.
   */
  async closeInformers({ group, resource }: Resource): Promise<void> {
    const { informers } = this.#shared;
    const gone = [...informers].filter(([key]) => key.startsWith(`${group}/${resource}?`));
    for (const [key] of gone) informers.delete(key);
    await Promise.all(gone.map(([, informer]) => informer.close()));
  }

  /**
   * Resolves when every requested informer has its first complete list. Rejects with the signal's
   * reason if it is aborted first.
   */
  waitForSync(signal?: AbortSignal): Promise<void> {
    return this.#waitForAll((informer) => informer.synced(), signal);
  }

  /**
   * Resolves when every requested informer has also received all changes up to `version`. Rejects
   * like `synced`.
   */
  waitForVersion(version: string, signal: AbortSignal): Promise<void> {
    return this.#waitForAll((informer) => informer.waitForVersion(version), signal);
  }

  /** Waits for the first lists of informers that work has requested. Rejects if the component stops. */
  async waitForLists(informers: readonly Pick<Informer<KubeObject>, "synced">[]): Promise<void> {
    await untilAborted(Promise.all(informers.map((one) => one.synced())), this.#parts.closing);
  }

  async #waitForAll(
    wait: (informer: Informer<KubeObject>) => Promise<void>,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    await untilAborted(Promise.all([...this.#shared.informers.values()].map(wait)), signal);
  }

  /** Creates a work queue. `name` is the queue's name in kube-controller-manager's metrics. */
  workQueue(
    name: string | undefined,
    work: (key: string) => Promise<void>,
    workers?: number,
  ): WorkQueue {
    const { clock, logger } = this;
    const registry = this.metrics;
    const queueMetrics = registry && name ? { registry, name } : undefined;
    return new WorkQueue(work, { clock, logger, queueMetrics }, workers);
  }

  /** Registry for the component's metrics. Undefined: no metrics. */
  get metrics(): MetricsRegistry | undefined {
    return this.#parts.metrics;
  }

  nowText(): string {
    return timeText(this.clock.wallMs());
  }

  async close(): Promise<void> {
    await Promise.all([...this.#shared.informers.values()].map((informer) => informer.close()));
  }
}

/** A control loop that processes objects by their keys. */
export interface Controller {
  readonly name: string;
  /** Starts the controller. Called after its informers have synced. */
  start(): void;
  close(): Promise<void>;
}
