/**
 * Stores objects of all kinds in one storage. Provides reads, watches and the basic writes that
 * `write-object.ts` uses. Everything specific to a kind is in its definition. This module does not
 * depend on HTTP.
 */
import {
  ADDED_GROUPS,
  apiVersionOf,
  type CatalogueChange,
  keyOf,
  type KubeObject,
  NO_PAUSE,
  notFound,
  notServedError,
  type ObjectKey,
  type ObjectList,
  type Pause,
  type Resource,
  ResourceCatalogue,
  runWithPauses,
  type ServedDefinition,
  type Stored,
} from "@sagong/api";
import { ALLOW_ALL, type Authorizer } from "@sagong/api/access";
import { isReview, type KindDefinition, listKindOf, type StoredVersions } from "@sagong/api/kinds";
import type { Schema } from "@sagong/api/schema";
import type { Clock, Logger, Random } from "@sagong/base";
import type { AdmissionChain } from "../admission/admission-chain.ts";
import { createAdmission } from "../admission/create-admission.ts";
import { DryRunAdmission } from "../admission/dry-run-admission.ts";
import { RESOURCE_QUOTA } from "../admission/plugin-table.ts";
import {
  type DeleteOptions,
  SERVER_CONTEXT,
  type WriteContext,
} from "../admission/write-context.ts";
import { CachedObject, withResourceVersion } from "../storage/cached-object.ts";
import { EncodingCache } from "../storage/encoding-cache.ts";
import { objectKey, resourcePrefix } from "../storage/key-path.ts";
import type { Storage } from "../storage/storage.ts";
import { StorageView } from "../storage/storage-view.ts";
import { applyDefaults, fromStored } from "../storage/stored-form.ts";
import { VersionedStorage } from "../storage/versioned-storage.ts";
import { WatchCache } from "../storage/watch-cache.ts";
import { CachedLists } from "./cached-lists.ts";
import { listComponents } from "./component-statuses.ts";
import { listComputed } from "./computed-objects.ts";
import { createObject } from "./create-object.ts";
import { decodeItems, decodeItemsLazily } from "./decode-items.ts";
import { deleteObject } from "./delete-object.ts";
import { deleteUnreadable } from "./delete-unreadable.ts";
import { FieldOwnership } from "./field-ownership.ts";
import { type ListedObjects, listMetadata, listObjects, type ListQuery } from "./list-objects.ts";
import { ObjectCache } from "./object-cache.ts";
import type { PendingLists } from "./pending-lists.ts";
import { QuotaCharger } from "./quota-charges.ts";
import { findObject, type ReadRequest } from "./read-object.ts";
import { Transaction } from "./transaction.ts";
import { type ObjectUpdate, updateObject } from "./update-object.ts";
import { VisibleVersions } from "./visible-versions.ts";
import {
  REACH_LIMIT_MS,
  type RegistryEvent,
  watchObjects,
  type WatchQuery,
} from "./watch-objects.ts";
import { getStoredOrThrow, type WriteDependencies } from "./write-dependencies.ts";
import { WriteQueues } from "./write-queues.ts";

export interface RegistryDependencies {
  readonly schema: Schema;
  readonly storage: Storage;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Returns a random RFC 9562 UUID. */
  readonly newUid: () => string;
  /** Default: the kinds of Kubernetes. */
  readonly catalogue?: ResourceCatalogue;
  /** Default: every user may do everything. */
  readonly authorizer?: Authorizer;
  /** Default: Kubernetes' default plug-ins without webhooks. */
  readonly admission?: AdmissionChain;
  /** Called after each successful write, with its version and author. */
  readonly recordAuthor?: WriteDependencies["recordAuthor"];
  /** Default: writes have no notes. */
  readonly noteOf?: WriteDependencies["noteOf"];
  readonly restoreSecret?: WriteDependencies["restoreSecret"];
  /**
   * Returns the version at which a namespace was created, if the namespace exists. By default,
   * users may read all versions.
   */
  readonly namespaceCreatedAt?: (name: string) => Promise<number | undefined>;
  /** The transaction's pending writes, which are not in the caches. Set only for a transaction. */
  readonly pending?: PendingLists;
  /**
   * Returns the reason if the store refuses writes. The store's component status shows this reason.
   * By default, the store is assumed to accept writes.
   */
  readonly storeProblem?: () => Promise<string | undefined>;
  /** Lets other requests run between the steps of a request. Default: requests never pause. */
  readonly pause?: Pause;
  /** Number of decoded objects per watch cache. Simulations lower it. */
  readonly maxDecoded?: number | undefined;
  /** Maximum time for which a write is retried. Default: one minute. */
  readonly requestTimeoutMs?: number | undefined;
}

const NONE: readonly never[] = [];
/** The target of a subresource request whose body has a different kind than the object. */
export interface RequestTarget {
  readonly kind: KindDefinition;
  readonly key: ObjectKey;
  readonly context: WriteContext;
}

/** Maximum memory for encoded objects of all kinds. */
const FORMS_LIMIT_BYTES = 64 * 1024 * 1024;
/** Each node's lease is small, and would be unpacked and packed again every ten seconds. */
const MAX_DECODED: ReadonlyMap<string, number> = new Map([["leases", 20_000]]);

export class Registry {
  readonly catalogue: ResourceCatalogue;
  readonly ownership: FieldOwnership;
  /** Used by callers that forward requests of users. The registry itself does not check rights. */
  readonly authorizer: Authorizer;
  readonly pause: Pause;
  readonly visibleVersions: VisibleVersions;
  readonly queues: WriteQueues;
  readonly #dependencies: RegistryDependencies;
  readonly #parent: Registry | undefined;
  readonly #writes: WriteDependencies;
  /**
   * One cache per storage prefix, so kinds with the same storage share it. Kinds with version
   * conversion have their own caches.
   */
  readonly #caches = new Map<StoredVersions | string, WatchCache>();
  readonly #objectCaches = new WeakMap<WatchCache, ObjectCache>();
  readonly #encodings = new EncodingCache(FORMS_LIMIT_BYTES);
  /** Functions that compute objects, by storage folder. */
  readonly #computed = new Map<string, (query: ListQuery) => Promise<readonly KubeObject[]>>();
  readonly #closing = new Set<Promise<void>>();
  readonly #unsubscribe: () => void;

  /** If this registry belongs to a transaction, `around` is its parent registry. */
  constructor(dependencies: RegistryDependencies, around?: Registry) {
    this.#dependencies = dependencies;
    this.#parent = around;
    this.catalogue = dependencies.catalogue ?? new ResourceCatalogue();
    this.authorizer = dependencies.authorizer ?? ALLOW_ALL;
    this.pause = dependencies.pause ?? NO_PAUSE;
    this.queues = new WriteQueues(dependencies.clock, dependencies.requestTimeoutMs);
    this.ownership = new FieldOwnership(dependencies.schema, this.catalogue, this.pause);
    const { namespaceCreatedAt = () => Promise.resolve(0) } = dependencies;
    this.visibleVersions = new VisibleVersions(this.authorizer, namespaceCreatedAt);
    this.#unsubscribe = this.catalogue.onChange((change) => this.#closeRemoved(change));
    const steady = new CachedLists((kind) => this.cacheOf(kind));
    const { admission = createAdmission({}, dependencies) } = dependencies;
    this.#writes = {
      ...dependencies,
      admission,
      catalogue: this.catalogue,
      authorizer: this.authorizer,
      ownership: this.ownership,
      pause: this.pause,
      storageOf: (kind) => this.#storageOf(kind),
      queues: this.queues,
      quotas: new QuotaCharger({
        queues: this.queues,
        storageOf: (kind) => this.#storageOf(kind),
        listOf: (kind, namespace) => this.#listCached(kind, namespace),
        catalogue: this.catalogue,
        clock: dependencies.clock,
        isOn: admission.has(RESOURCE_QUOTA),
      }),
      getCachedWithVersion: async <T extends KubeObject>(resource: Resource<T>, key: ObjectKey) => {
        const kind = this.catalogue.find(resource);
        if (!kind || isReview(kind) || kind.storage.isComputed || around) return undefined;
        const cache = this.cacheOf(kind);
        if (!cache.isReady) return undefined;
        const path = objectKey(kind, key);
        const found = await cache.get(path);
        const object = found?.object as T | undefined; // The kind determines the type.
        return { key: path, expected: found?.version ?? 0, object };
      },
      getCached: async (kind, key) => this.#objectCacheOf(kind)?.get(objectKey(kind, key)),
      cacheWrite: (kind, stored) =>
        this.#objectCacheOf(kind)?.cacheWrite(objectKey(kind, keyOf(stored.object)), stored),
      recordAuthor: dependencies.recordAuthor ?? (() => {}),
      noteOf: dependencies.noteOf ?? (() => undefined),
      read: async (resource, key) => {
        const kind = this.catalogue.find(resource);
        if (!kind || isReview(kind)) return undefined;
        const found = await this.#find({ kind, key });
        // The resource's type parameter is the type of its objects.
        return found?.object as typeof resource.__object;
      },
      list: async <T extends KubeObject>(resource: Resource<T>, namespace?: string) => {
        const kind = this.catalogue.find(resource);
        if (!kind || isReview(kind)) return [];
        return (await this.#listCached(kind, namespace)) as readonly Stored<T>[]; // The kind determines the type.
      },
      create: async (resource, object) => {
        const kind = this.catalogue.find(resource);
        if (!kind || isReview(kind)) throw notServedError();
        return this.create(kind, object, SERVER_CONTEXT);
      },
      all: <T extends KubeObject>(resource: Resource<T>) => {
        // An emulated release may serve only a beta version. All versions share one cache.
        const kind =
          this.catalogue.find(resource) ??
          this.resources.find(
            (one) => one.resource === resource.resource && one.group === resource.group,
          );
        if (!kind || isReview(kind)) return NONE;
        const cached = steady.of(kind);
        const { pending } = dependencies;
        if (!pending) return cached as readonly Stored<T>[]; // The kind determines the type.
        const merged = (items: readonly KubeObject[]) =>
          pending.merge(items, kind) as readonly Stored<T>[];
        return cached instanceof Promise ? cached.then(merged) : merged(cached);
      },
    };
  }

  async #listCached(kind: KindDefinition, namespace?: string): Promise<readonly KubeObject[]> {
    const { items } = await this.cacheOf(kind).list({ prefix: resourcePrefix(kind, namespace) });
    const cached = items.map(({ object }) => object);
    return this.#dependencies.pending?.merge(cached, kind, namespace) ?? cached;
  }

  get resources(): readonly ServedDefinition[] {
    return this.catalogue.all;
  }

  find(group: string, version: string, resource: string): ServedDefinition | undefined {
    return this.catalogue.find({ group, version, resource });
  }

  /**
   * Starts a transaction, whose writes are stored together. Reads by name, and lists made by
   * admission plug-ins, see the transaction's own writes. With `isDryRun`, the transaction is never
   * finished, and admission treats its writes as a dry run.
   */
  begin({ isDryRun }: { readonly isDryRun: boolean }): Transaction {
    const { admission: chain, authorizer, catalogue, recordAuthor, noteOf } = this.#writes;
    const admission = isDryRun ? new DryRunAdmission(chain) : chain;
    const { restoreSecret: restore } = this.#dependencies;
    const restoreSecret: typeof restore =
      restore && isDryRun
        ? (secret, context) => restore(secret, { ...context, dryRun: true })
        : restore;
    const same = { ...this.#dependencies, admission, authorizer, catalogue, restoreSecret };
    return new Transaction({
      storage: same.storage,
      recordAuthor,
      noteOf,
      open: (own) => new Registry({ ...same, ...own }, this),
    });
  }

  cacheOf(requested: KindDefinition): WatchCache {
    if (this.#parent) return this.#parent.cacheOf(requested);
    const kind = this.#currentDefinition(requested);
    const known = this.#caches.get(cacheKeyOf(kind));
    if (known) return known;
    const { clock, logger, schema, storage } = this.#dependencies;
    const isConverted = kind.storage.versions !== undefined;
    const cache = new WatchCache(resourcePrefix(kind), {
      storage: isConverted ? this.#storageOf(kind) : storage,
      clock,
      logger,
      forms: this.#encodings,
      maxDecoded: this.#dependencies.maxDecoded ?? MAX_DECODED.get(kind.storage.folder),
      fields: this.resources.flatMap((one) =>
        !isReview(one) && cacheKeyOf(one) === cacheKeyOf(kind) ? one.selectableFields : [],
      ),
      // Applies defaults, like `StorageView`. Unchanged parts are taken from the previous version.
      complete: isConverted
        ? undefined
        : (object, before) => applyDefaults(schema, kind, object, before),
    });
    this.#caches.set(cacheKeyOf(kind), cache);
    return cache;
  }

  /**
   * Returns the kind's current definition. A definition may have replaced the kind since the
   * request arrived. Its old cache is closed in that case.
   */
  #currentDefinition(kind: KindDefinition): KindDefinition {
    if (!kind.custom && !ADDED_GROUPS.has(kind.group)) return kind;
    const current = this.catalogue.find(kind);
    if (!current || isReview(current)) throw notServedError();
    return current;
  }

  /** The version of a kind's last change. Undefined if no cache has read the kind. */
  lastChangeOf(kind: KindDefinition): number | undefined {
    const cache = this.#caches.get(cacheKeyOf(kind));
    return cache?.isReady ? cache.lastChange : undefined;
  }

  /** Whether every watch cache that was started has read its objects. */
  get hasLoadedCaches(): boolean {
    return [...this.#caches.values()].every((cache) => cache.isReady);
  }

  /** Waits until the started caches have every change that the store has now. */
  async catchUp(): Promise<void> {
    const version = await this.#dependencies.storage.currentVersion();
    const caches = [...this.#caches.values()];
    const waits = caches.map((cache) => cache.waitForVersion(version, REACH_LIMIT_MS));
    const results = await Promise.allSettled(waits);
    // A change may end a definition, which closes its cache.
    const open = new Set(this.#caches.values());
    for (const [at, result] of results.entries())
      if (result.status === "rejected" && open.has(caches[at]!)) throw result.reason;
  }

  /** The size of a stored object. Undefined if it is not cached. Starts no cache. */
  storedBytesOf(resource: Resource, key: ObjectKey): number | undefined {
    const kind = this.catalogue.find(resource);
    if (!kind || isReview(kind)) return undefined;
    return this.#caches.get(cacheKeyOf(kind))?.storedSizeOf(objectKey(kind, key));
  }

  /** Undefined if the resource has no cache yet. */
  #objectCacheOf(kind: KindDefinition): ObjectCache | undefined {
    const cache = this.#caches.get(cacheKeyOf(kind));
    if (!cache || this.#parent) return undefined;
    const { schema } = this.#dependencies;
    const known =
      this.#objectCaches.get(cache) ??
      new ObjectCache(cache, (object, before) => applyDefaults(schema, kind, object, before));
    this.#objectCaches.set(cache, known);
    return known;
  }

  /** Serves a kind whose objects are not stored but computed for each request. */
  serveComputed<T extends KubeObject>(
    kind: KindDefinition<T>,
    find: (query: ListQuery) => Promise<readonly T[]>,
  ): void {
    this.#computed.set(kind.storage.folder, find);
    this.catalogue.add(kind);
  }

  async close(): Promise<void> {
    this.#unsubscribe();
    await Promise.all([...this.#caches.values()].map((cache) => cache.close()));
    await Promise.all(this.#closing);
  }

  /** Ends the watches of kinds that are no longer served. */
  #closeRemoved({ removed }: CatalogueChange): void {
    const used = new Set(
      this.resources.flatMap((kind) => (isReview(kind) ? [] : cacheKeyOf(kind))),
    );
    for (const kind of removed) {
      const owner = isReview(kind) ? "" : cacheKeyOf(kind);
      const cache = used.has(owner) ? undefined : this.#caches.get(owner);
      if (!cache) continue;
      this.#caches.delete(owner);
      const closed = cache.close().finally(() => this.#closing.delete(closed));
      this.#closing.add(closed);
    }
  }

  #storageOf(kind: KindDefinition): Storage {
    return this.versionedViewOf(kind, this.#dependencies.storage);
  }

  /** A view of the storage in which all objects have the form of this kind's version. */
  versionedViewOf(kind: KindDefinition, storage: Storage): Storage {
    const { schema } = this.#dependencies;
    const { versions } = kind.storage;
    if (versions) return new VersionedStorage(storage, resourcePrefix(kind), versions);
    return new StorageView(storage, (object) => applyDefaults(schema, kind, object), this.pause);
  }

  // ── Reads ────────────────────────────────────────────────────────────────────────────────────

  async get<T extends KubeObject>(kind: KindDefinition<T>, key: ObjectKey): Promise<Stored<T>> {
    const { object } = withResourceVersion(await getStoredOrThrow(kind, key, this.#writes));
    return fromStored(kind, object) as Stored<T>; // The storage contains objects of this kind.
  }

  /** Like `get()`, but in the stored form and with cached encodings. */
  async read(request: ReadRequest): Promise<CachedObject> {
    const found = await this.#find(request);
    if (!found) throw notFound(request.kind, request.key.name);
    return found;
  }

  async #find(request: ReadRequest): Promise<CachedObject | undefined> {
    const { kind, key } = request;
    if (kind.storage.isComputed) {
      const { items } = await this.listStored(kind, { namespace: key.namespace });
      return items.find(({ object }) => object.metadata.name === key.name);
    }
    const storage = this.#storageOf(kind);
    if (!this.#parent) return findObject(request, { storage, cache: this.cacheOf(kind) });
    const stored = await storage.get(objectKey(kind, key));
    return stored && new CachedObject(stored);
  }

  async list(kind: KindDefinition, query: ListQuery): Promise<ObjectList> {
    const listed = await this.listStored(kind, query);
    return {
      kind: listKindOf(kind),
      apiVersion: apiVersionOf(kind),
      metadata: listMetadata(listed),
      items: query.isLazy
        ? decodeItemsLazily(kind, listed.items)
        : await runWithPauses(decodeItems(kind, listed.items), this.pause),
    };
  }

  /** Like `list()`, but in the stored form and with cached encodings. */
  listStored(kind: KindDefinition, query: ListQuery): Promise<ListedObjects> {
    if (this.#parent) return this.#parent.listStored(kind, query);
    if (kind.storage.isComputed) {
      const find = this.#computed.get(kind.storage.folder);
      return find
        ? listComputed(kind, query, {
            find: () => find(query),
            storage: this.#dependencies.storage,
          })
        : listComponents(kind, query, this.#dependencies);
    }
    return listObjects(kind, query, {
      storage: this.#storageOf(kind),
      cache: this.cacheOf(kind),
      pause: this.pause,
      checkVisible: this.visibleVersions.createVisibilityCheck("list", kind, query),
    });
  }

  /** Yields groups of events as they arrive. watch-objects.ts describes how a watch ends. */
  watch(kind: KindDefinition, query: WatchQuery): AsyncGenerator<readonly RegistryEvent[]> {
    const { clock, random, storage } = this.#dependencies;
    return watchObjects(kind, query, {
      cache: this.cacheOf(kind),
      clock,
      random,
      pause: this.pause,
      currentVersion: () => storage.currentVersion(),
      checkVisible: this.visibleVersions.createVisibilityCheck("watch", kind, query),
    });
  }

  // ── Writes ───────────────────────────────────────────────────────────────────────────────────

  create(kind: KindDefinition, object: KubeObject, context: WriteContext): Promise<KubeObject> {
    return createObject({ kind, object, context }, this.#writes);
  }

  /**
   * Runs admission for a subresource request whose body has a different kind than the object.
   * Resolves with the admitted body, or rejects if a plug-in refuses it. Writes nothing.
   */
  async admitSubresourceBody(
    operation: "connect" | "create",
    { kind, key, context }: RequestTarget,
    object: KubeObject,
  ): Promise<KubeObject> {
    const { admission } = this.#writes;
    const sent = { operation, kind, key, context, before: undefined, sent: true } as const;
    const admitted = await admission.admit({ ...sent, object }, this.#writes);
    await admission.validate({ ...sent, object: admitted }, this.#writes);
    return admitted;
  }

  change(change: ObjectUpdate): Promise<KubeObject> {
    return updateObject(change, this.#writes);
  }

  /** Resolves with the object after the deletion: marked as deleted, or in its last state. */
  delete(
    kind: KindDefinition,
    key: ObjectKey,
    options: DeleteOptions,
    context: WriteContext,
  ): Promise<KubeObject> {
    return deleteObject({ kind, key, options, context }, this.#writes);
  }

  deleteUnreadable(target: RequestTarget): Promise<void> {
    return deleteUnreadable(target, this.#writes);
  }
}

function cacheKeyOf(kind: KindDefinition): StoredVersions | string {
  return kind.storage.versions ?? kind.storage.folder;
}
