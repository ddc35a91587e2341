/**
 * A local cache of the objects of one resource. It lists them and watches their changes. It lists
 * them again if the server no longer has the changes that it has missed. Handlers get the current
 * state, not every intermediate change.
 *
 *   reading ──initial-events-end──▶ following ──410 Expired──▶ reading
 *        ▲───────── any other end: continue from the last version ────┘
 *
 * I1 Events that a cancelled watch still delivers are ignored; the next watch delivers them.
 */
import {
  isApiError,
  keyOf,
  keyText,
  type KubeObject,
  type Resource,
  type Stored,
  type WatchEvent,
} from "@sagong/api";
import {
  Backoff,
  type BackoffPolicy,
  type Clock,
  errorText,
  internText,
  type Logger,
  sleep,
  TaskGroup,
  type Timer,
} from "@sagong/base";
import { INITIAL_EVENTS_END, type ObjectClient } from "../object-client.ts";
import type { IndexDefinition, ObjectIndex } from "./object-index.ts";
import { ObjectStore } from "./object-store.ts";
import type { SharedObjects } from "./shared-objects.ts";

export interface InformerOptions<T extends KubeObject> {
  readonly resource: Resource<T>;
  /** Default: all namespaces. */
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  /** Default: whole objects are kept. */
  readonly projection?: Projection<T> | undefined;
}

/** Reduces each object to the fields that its readers need, to save memory. */
export interface Projection<T extends KubeObject> {
  /** Only callers with the same name share an informer. */
  readonly name: string;
  /** Must keep name, namespace, UID and version. Build each part that lacks fields with `trimmed`. */
  project(object: Stored<T>): Stored<T>;
}

export interface InformerDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Saves memory if the resource has many similar objects. Readers must not modify them. */
  readonly sharedObjects?: SharedObjects | undefined;
  /** Whether `synced()` and `waitForVersion()` also resolve if the server lacks the resource. */
  readonly isOptional?: boolean;
}

/**
 * Handles a change. `now` is undefined after a deletion, and `before` is undefined for a new
 * object. Both always belong to the same object: if another object gets the same name, the deletion
 * of the old one is reported first. `latest` is `now`, or `before` after a deletion.
 */
export type InformerHandler<T> = (now: T | undefined, before: T | undefined, latest: T) => void;

interface VersionWaiter {
  version: number;
  readonly resolve: () => void;
}

const RETRY: BackoffPolicy = { firstMs: 200, maxMs: 10_000 };
/** Maximum time for the server to report a watch's progress. After that, all objects are read again. */
const REACH_LIMIT_MS = 1_000;
const OBJECTS_PER_STEP = 1_000;

export class Informer<T extends KubeObject> {
  readonly #options: InformerOptions<T>;
  readonly #dependencies: InformerDependencies;
  readonly #handlers = new Set<InformerHandler<Stored<T>>>();
  readonly #tasks: TaskGroup;
  readonly #closing = new AbortController();
  /** Cancels the current watch, so that another one starts immediately. */
  #watching = new AbortController();
  readonly #versionWaiters = new Set<VersionWaiter>();
  readonly #synced = Promise.withResolvers<void>();
  readonly #objects = new ObjectStore<Stored<T>>();
  #version: string | undefined;
  #hasSynced = false;
  readonly #backoff = new Backoff(RETRY);
  /** The last logged error. Reset when a watch succeeds. */
  #reported = "";

  constructor(options: InformerOptions<T>, dependencies: InformerDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#tasks = new TaskGroup((error) =>
      dependencies.logger.error("informer stopped unexpectedly", {
        resource: options.resource.resource,
        error: errorText(error),
      }),
    );
  }

  start(): this {
    this.#tasks.run("follow", () => this.#run());
    return this;
  }

  /** Resolves when all objects are loaded. Handlers are called from then on. */
  synced(): Promise<void> {
    return this.#synced.promise;
  }

  get hasSynced(): boolean {
    return this.#hasSynced;
  }

  /** Version of the last change or bookmark. The cache contains all earlier changes. */
  get version(): string | undefined {
    return this.#version;
  }

  /**
   * Resolves when the cache contains every change up to `version`, or when the informer is closed.
   * A watch reports only changes to its own resource, so this method restarts the watch. Sagong's
   * server then reports the current version immediately. kube-apiserver does so only once a minute.
   * If no report comes, all objects are listed again.
   */
  async waitForVersion(version: string): Promise<void> {
    if (this.#hasReachedVersion(Number(version)) || this.#closing.signal.aborted) return;
    const { clock } = this.#dependencies;
    let timer: Timer | undefined;
    await new Promise<void>((resolve) => {
      const awaited = { version: Number(version), resolve };
      this.#versionWaiters.add(awaited);
      const readAnew = (): void => {
        timer = clock.schedule(REACH_LIMIT_MS, readAnew);
        if (this.#version === undefined) return; // The objects are already being read.
        this.#version = undefined;
        awaited.version = 0;
        this.#watching.abort(new Error("it does not say how far it has come"));
      };
      timer = clock.schedule(REACH_LIMIT_MS, readAnew);
      if (this.#version !== undefined) {
        this.#watching.abort(new Error("it is asked how far it has come"));
      }
    });
    timer?.cancel();
  }

  onChange(handler: InformerHandler<Stored<T>>): void {
    this.#handlers.add(handler);
    for (const object of this.#objects.list()) handler(object, undefined, object);
  }

  /**
   * Like `onChange`, but calls `pause` between groups of the existing objects. Resolves when the
   * handler has seen all of them.
   */
  async onChangeInSteps(
    handler: InformerHandler<Stored<T>>,
    pause: () => Promise<void>,
  ): Promise<void> {
    const unseen = new Set(this.#objects.list());
    this.#handlers.add((now, before, latest) => {
      if (!before || !unseen.delete(before)) handler(now, before, latest);
      else if (now) handler(now, undefined, now);
    });
    let count = 0;
    for (const object of unseen) {
      unseen.delete(object);
      handler(object, undefined, object);
      if (++count % OBJECTS_PER_STEP === 0) await pause();
    }
  }

  list(): Stored<T>[] {
    return this.#objects.list();
  }

  /** `namespace/name`, or `name` for resources without namespaces. */
  get(key: string): Stored<T> | undefined {
    return this.#objects.get(key);
  }

  /** An index, which finds objects without searching all of them. */
  index(
    definition: IndexDefinition<Stored<T>>,
  ): Pick<ObjectIndex<Stored<T>>, "get" | "has" | "keys"> {
    return this.#objects.index(definition);
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    this.#wakeVersionWaiters();
    await this.#tasks.settled();
  }

  async #run(): Promise<void> {
    const { clock } = this.#dependencies;
    const { signal } = this.#closing;
    const stop = (): void => this.#watching.abort(signal.reason);
    signal.addEventListener("abort", stop);
    while (!signal.aborted) {
      this.#watching = new AbortController();
      const watching = this.#watching.signal;
      try {
        await (this.#version === undefined
          ? this.#listAndWatch()
          : this.#resumeWatch(this.#version));
        this.#backoff.reset();
        this.#reported = "";
      } catch (error) {
        if (signal.aborted) return;
        if (this.#dependencies.isOptional && isApiError(error, "NotFound")) this.#releaseWaiters();
        if (isApiError(error, "Expired", "Gone")) this.#version = undefined;
        else if (!watching.aborted) {
          this.#logError(errorText(error));
        }
      }
      if (watching.aborted) continue;
      await sleep(clock, this.#backoff.nextMs(), signal);
    }
  }

  /** Logs a repeated error, such as a missing permission, as a warning only the first time. */
  #logError(error: string): void {
    const { resource } = this.#options.resource;
    const level = error === this.#reported ? "debug" : "warn";
    this.#dependencies.logger[level]("watch is being retried", { resource, error });
    this.#reported = error;
  }

  /** Starts a watch that first reports every existing object. */
  async #listAndWatch(): Promise<void> {
    const fresh = new Map<string, Stored<T>>();
    let complete = false;
    const { signal } = this.#watching;
    for await (const event of this.#watch({ sendInitialEvents: true })) {
      if (signal.aborted) return;
      if (complete) this.#handleEvent(event);
      else if (event.type !== "BOOKMARK") {
        const key = internText(keyText(keyOf(event.object)));
        fresh.set(key, this.#toCached(key, event.object));
      } else if (event.object.metadata.annotations?.[INITIAL_EVENTS_END] === "true") {
        complete = true;
        this.#version = event.object.metadata.resourceVersion;
        this.#replace(fresh);
      }
    }
  }

  async #resumeWatch(version: string): Promise<void> {
    const { signal } = this.#watching;
    for await (const event of this.#watch({ resourceVersion: version })) {
      if (signal.aborted) return;
      this.#handleEvent(event);
    }
  }

  #watch(from: {
    readonly sendInitialEvents?: true;
    readonly resourceVersion?: string;
  }): AsyncIterable<WatchEvent<Stored<T>>> {
    const { resource, projection: _projection, ...filter } = this.#options;
    return this.#dependencies.client.watch(resource, {
      ...from,
      ...filter,
      allowWatchBookmarks: true,
      keepsObjects: true,
      signal: this.#watching.signal,
    });
  }

  #handleEvent(event: WatchEvent<Stored<T>>): void {
    this.#backoff.reset(); // The server answers, so earlier errors no longer matter.
    this.#version = event.object.metadata.resourceVersion ?? this.#version;
    if (event.type === "BOOKMARK") return this.#wakeVersionWaiters();
    const key = internText(keyText(keyOf(event.object)));
    const now =
      event.type === "DELETED" ? undefined : this.#toCached(key, event.object, this.#objects.size);
    const before = this.#objects.change(key, now);
    if (now) this.#notifyChange(now, before);
    else if (before) this.#notify(undefined, before, before);
    this.#wakeVersionWaiters();
  }

  #toCached(key: string, whole: Stored<T>, count?: number): Stored<T> {
    const object = this.#options.projection?.project(whole) ?? whole;
    return this.#dependencies.sharedObjects?.share(object, this.#objects.get(key), count) ?? object;
  }

  #replace(fresh: Map<string, Stored<T>>): void {
    const old = this.#objects.replace(fresh);
    this.#backoff.reset();
    for (const [key, before] of old) if (!fresh.has(key)) this.#notify(undefined, before, before);
    // A shared object that has not changed is the same object.
    for (const [key, object] of fresh)
      if (object !== old.get(key)) this.#notifyChange(object, old.get(key));
    this.#hasSynced = true;
    this.#synced.resolve();
    this.#wakeVersionWaiters();
  }

  #hasReachedVersion(version: number): boolean {
    return this.#version !== undefined && Number(this.#version) >= version;
  }

  #releaseWaiters(): void {
    this.#synced.resolve();
    for (const { resolve } of this.#versionWaiters) resolve();
    this.#versionWaiters.clear();
  }

  #wakeVersionWaiters(): void {
    for (const awaited of this.#versionWaiters) {
      if (!this.#hasReachedVersion(awaited.version) && !this.#closing.signal.aborted) continue;
      this.#versionWaiters.delete(awaited);
      awaited.resolve();
    }
  }

  #notifyChange(now: Stored<T>, before: Stored<T> | undefined): void {
    const same = before?.metadata.uid === now.metadata.uid;
    if (before && !same) this.#notify(undefined, before, before);
    this.#notify(now, same ? before : undefined, now);
  }

  /** Calls the handlers in the order of their registration. An error in one does not affect the others. */
  #notify(now: Stored<T> | undefined, before: Stored<T> | undefined, latest: Stored<T>): void {
    for (const handler of this.#handlers) {
      try {
        handler(now, before, latest);
      } catch (error) {
        const { resource } = this.#options.resource;
        this.#dependencies.logger.error("informer handler threw", {
          resource,
          error: errorText(error),
        });
      }
    }
  }
}
