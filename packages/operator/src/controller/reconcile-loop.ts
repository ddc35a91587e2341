/**
 * Runs a controller's functions for its objects, and writes what they report.
 *
 *   change of the object or of an owned one ──▶ queue ──▶ reconcile ──▶ delete what is no longer owned ──▶ status
 *                                                ▲            │
 *                                                └─ error, againAfter, resync, change of a watched object
 *
 * RL1 No object is processed twice at the same time.
 * RL2 The controller's own writes do not start another run, unless it also watches what it wrote.
 * RL3 Owned objects are deleted only after a run that has named all of them.
 */
import {
  isApiError,
  keyOf,
  keyText,
  type KubeObject,
  type Resource,
  type Stored,
} from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Timer } from "@sagong/base";
import {
  type Controller as ControlLoop,
  type ControllerContext,
  type EventRecorder,
  isBeingDeleted,
  MutationCache,
  referenceTo,
  type WorkQueue,
  writeStatus,
} from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import type { Controller, Duration, Outcome } from "./controller.ts";
import { milliseconds } from "./duration.ts";
import { errorWithCauses } from "./error-with-causes.ts";
import { nextStatus, type ObjectStatus, type ReportedCondition } from "./next-status.ts";
import { resourceOf } from "./owned-kinds.ts";
import { OwnedObjects } from "./owned-objects.ts";
import { RunTools } from "./run-tools.ts";
import { watchesOf } from "./watch.ts";
import { WatchedObjects } from "./watched-objects.ts";

interface WithStatus extends KubeObject {
  readonly status?: ObjectStatus | undefined;
}

export interface ReconcileLoopDependencies {
  readonly context: ControllerContext;
  readonly recorder: EventRecorder;
  /** Namespace of the objects. Default: all namespaces. */
  readonly namespace?: string | undefined;
}

const RESYNC: Duration = "10h";

export class ReconcileLoop implements ControlLoop {
  readonly name: string;
  readonly #controller: Controller<WithStatus>;
  readonly #dependencies: ReconcileLoopDependencies;
  readonly #informer: Informer<WithStatus>;
  readonly #objects: MutationCache<WithStatus>;
  readonly #owned: OwnedObjects;
  readonly #watched: WatchedObjects;
  /** Resources that `read()` may read. */
  readonly #readable: readonly Resource[];
  readonly #queue: WorkQueue;
  readonly #closing = new AbortController();
  /**
   * Changes of owned objects that arrive while their owner is being reconciled, by owner key. Most
   * are the run's own writes. Undefined stands for a deletion.
   */
  readonly #duringRun = new Map<string, (KubeObject | undefined)[]>();
  /** Each object's error from its last run. */
  readonly #errors = new Map<string, string>();
  #resync: Timer | undefined;

  /** Requests all informers. Call `start()` when they have synced. */
  constructor(controller: Controller<WithStatus>, dependencies: ReconcileLoopDependencies) {
    const { name, kind, options } = controller;
    const { context } = dependencies;
    const namespace = kind.namespaced ? dependencies.namespace : undefined;
    this.name = name;
    this.#controller = controller;
    this.#dependencies = dependencies;
    this.#informer = context.informer(kind, { namespace });
    this.#objects = new MutationCache(this.#informer);
    const resources = (options.owns ?? []).map(resourceOf);
    this.#owned = new OwnedObjects({ name, owner: kind, resources, namespace }, context);
    const watches = watchesOf(options);
    this.#watched = new WatchedObjects({ owner: kind, watches, namespace }, context);
    const others = [...(options.reads ?? []), ...watches.map(({ watched }) => watched)];
    this.#readable = [...others.map(resourceOf), ...resources];
    this.#queue = context.workQueue(
      name,
      (key) => this.#processAndRecordError(key),
      options.workers,
    );
  }

  start(): void {
    this.#informer.onChange((now, before, latest) => {
      // The turn of a deleted object only forgets its interests and its error.
      if (!now || !before || needsReconcile(now, before)) this.#queue.add(keyText(keyOf(latest)));
    });
    this.#owned.start((key, object) => {
      const changes = this.#duringRun.get(key);
      if (changes) changes.push(object);
      else this.#queue.add(key);
    });
    this.#watched.start((key) => this.#queue.add(key));
    this.#scheduleResync();
  }

  /** Resources whose objects have not been listed yet. */
  unsynced(): readonly Resource[] {
    const own = this.#informer.hasSynced ? [] : [this.#controller.kind];
    return [...own, ...this.#owned.unsynced(), ...this.#watched.unsynced()];
  }

  /** Whether no object is being processed or waits for its turn. */
  get isIdle(): boolean {
    return this.#queue.isIdle;
  }

  /** Errors of the last runs, which are being retried. */
  failures(): readonly string[] {
    const { kind } = this.#controller.kind;
    return Array.from(this.#errors, ([key, text]) => `${kind} ${key}: ${text}`);
  }

  /** Reasons why the controller's objects have not reached their desired state yet. */
  pendingReasons(): readonly string[] {
    const { kind } = this.#controller.kind;
    const busy = this.#queue.isIdle ? [] : [`${kind}: objects are being processed`];
    return [...this.failures(), ...busy, ...this.#owned.pendingReasons()];
  }

  async close(): Promise<void> {
    this.#resync?.cancel();
    this.#closing.abort(new Error("the controller stops"));
    await this.#queue.close();
  }

  #scheduleResync(): void {
    const { resync = RESYNC } = this.#controller.options;
    this.#resync = this.#dependencies.context.clock.schedule(milliseconds(resync), () => {
      for (const object of this.#informer.list()) this.#queue.add(keyText(keyOf(object)));
      this.#scheduleResync();
    });
  }

  async #processAndRecordError(key: string): Promise<void> {
    try {
      await this.#process(key);
      this.#errors.delete(key);
    } catch (error) {
      this.#errors.set(key, errorWithCauses(error));
      throw error;
    }
  }

  async #process(key: string): Promise<void> {
    this.#watched.forget(key);
    const object = this.#objects.get(key);
    if (!object) return;
    const finalizers = object.metadata.finalizers ?? [];
    const isHeld = finalizers.includes(this.#finalizer);
    const needsCleanup = this.#controller.options.cleanup !== undefined;
    if (isBeingDeleted(object)) {
      if (!isHeld) return;
      if (needsCleanup)
        await this.#runAndUpdateStatus(object, (tools) => this.#cleanUp(object, tools));
      await this.#setFinalizers(
        object,
        finalizers.filter((one) => one !== this.#finalizer),
      );
      return;
    }
    if (isHeld === needsCleanup) return this.#reconcile(object);
    const others = finalizers.filter((one) => one !== this.#finalizer);
    const wanted = needsCleanup ? [...others, this.#finalizer] : others;
    await this.#reconcile(await this.#setFinalizers(object, wanted));
  }

  async #cleanUp(object: WithStatus, tools: RunTools): Promise<undefined> {
    await this.#controller.options.cleanup?.(object, tools);
  }

  async #reconcile(object: Stored<WithStatus>): Promise<void> {
    await this.#runAndUpdateStatus(object, async (tools) => {
      const outcome = (await this.#controller.options.reconcile(object, tools)) ?? {};
      const { againAfter, complete = againAfter === undefined } = outcome;
      tools.signal.throwIfAborted();
      if (complete) await this.#owned.prune(object, tools.owned);
      if (againAfter !== undefined) {
        this.#queue.addAfter(keyText(keyOf(object)), milliseconds(againAfter));
      }
      return outcome;
    });
  }

  /**
   * Runs one of the operator author's functions. Writes the reported status even if the function
   * fails.
   */
  async #runAndUpdateStatus(
    object: Stored<WithStatus>,
    work: (tools: RunTools) => Promise<Outcome<object> | undefined>,
  ): Promise<void> {
    const { recorder, context } = this.#dependencies;
    const { kind } = this.#controller;
    const tools = new RunTools({
      object,
      about: referenceTo(kind, object),
      client: context.client,
      recorder,
      owned: this.#owned,
      watched: this.#watched,
      readable: this.#readable,
      clock: context.clock,
      signal: this.#closing.signal,
    });
    const key = keyText(keyOf(object));
    const changes: (KubeObject | undefined)[] = [];
    this.#duringRun.set(key, changes);
    try {
      const outcome = await work(tools);
      if (outcome) {
        await this.#updateStatus(object, { conditions: tools.conditions, fields: outcome.status });
      }
    } catch (error) {
      // A conflict is not reported, because the next run sees the other change.
      if (this.#closing.signal.aborted || isApiError(error, "Conflict")) throw error;
      const text = errorWithCauses(error);
      if (this.#errors.get(key) !== text) {
        const fields = { controller: this.name, object: key, error: text };
        context.logger.warn("run failed: retrying", fields);
      }
      tools.event("Failed", text, "Warning");
      await this.#updateStatus(object, { conditions: tools.conditions, error: text });
      throw error;
    } finally {
      this.#duringRun.delete(key);
      const isNew = ({ metadata: { uid = "", resourceVersion } }: KubeObject): boolean =>
        Number(resourceVersion) > (tools.owned.get(uid) ?? 0);
      if (changes.some((now) => !now || isNew(now))) this.#queue.add(key);
    }
  }

  async #updateStatus(
    object: Stored<WithStatus>,
    report: {
      conditions: readonly ReportedCondition[];
      fields?: object | undefined;
      error?: string;
    },
  ): Promise<void> {
    const { client } = this.#dependencies.context;
    const { generation } = object.metadata;
    const nowText = this.#dependencies.context.nowText();
    const wanted = nextStatus(object.status, { ...report, generation, nowText });
    const change = { object, wanted, onlyThisVersion: true };
    try {
      const written = await writeStatus(client, this.#controller.kind, change);
      if (written !== object) this.#objects.cacheWrite(written);
    } catch (error) {
      if (!isApiError(error, "NotFound")) throw error; // The object was deleted during the run.
    }
  }

  get #finalizer(): string {
    return `${this.name}/cleanup`;
  }

  async #setFinalizers(
    object: WithStatus,
    finalizers: readonly string[],
  ): Promise<Stored<WithStatus>> {
    const { uid, resourceVersion } = object.metadata;
    const patch = { metadata: { uid, resourceVersion, finalizers } };
    const { client } = this.#dependencies.context;
    const { kind } = this.#controller;
    const written = await client.patch(kind, keyOf(object), patch, { type: "merge" });
    this.#objects.cacheWrite(written);
    return written;
  }
}

/**
 * Whether a change to an object needs another run. False if only the status or bookkeeping metadata
 * changed.
 */
function needsReconcile(now: KubeObject, before: KubeObject): boolean {
  const [one, other] = [now, before].map(({ metadata }) => {
    const { generation, deletionTimestamp, labels, annotations } = metadata;
    const finalizers = deletionTimestamp === undefined ? undefined : metadata.finalizers;
    return { generation, deletionTimestamp, labels, annotations, finalizers };
  });
  return !equalTrees(one, other);
}
