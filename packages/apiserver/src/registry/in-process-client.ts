/**
 * An `ObjectClient` that calls the registry directly, for components in the API server's process
 * and for the object service. Objects are validated against their types like in the REST API:
 * unknown fields are dropped, and wrong types are refused.
 */
import {
  ADDED_GROUPS,
  type KubeObject,
  methodNotAllowed,
  resourceNotKnownYetError,
  notServedError,
  type ObjectKey,
  type ObjectList,
  type Resource,
  type ServedDefinition,
  type Stored,
  type User,
  type WatchEvent,
} from "@sagong/api";
import { isReview, type KindDefinition } from "@sagong/api/kinds";
import { preferredVersions } from "@sagong/api/meta";
import type { Schema } from "@sagong/api/schema";
import { type Clock, delay } from "@sagong/base";
import type {
  DeleteOptions,
  ListOptions,
  ObjectClient,
  OtherResources,
  PatchOptions,
  RequestOptions,
  UpdateOptions,
  WatchOptions,
  WriteOptions,
} from "@sagong/client";
import { managerOfUser, SERVER_USER } from "../admission/write-context.ts";
import type { ServerTokens } from "../authentication/server-tokens.ts";
import type { RemoteObjects } from "./other-servers.ts";
import type { Registry } from "./registry.ts";
import { eventObject } from "./watch-objects.ts";
import { type WriteContent, writeObject, type WriteRequest } from "./write-object.ts";

export interface InProcessDependencies {
  readonly registry: Registry;
  readonly schema: Schema;
  readonly clock: Clock;
  /** User that sends the requests. Default: the server itself. */
  readonly user?: User | undefined;
  /**
   * The component that sends the requests while impersonating another user. This component becomes
   * the field manager.
   */
  readonly sender?: User | undefined;
  readonly tokens?: ServerTokens | undefined;
  /** Objects on aggregated servers, if there are any. */
  readonly remote?: RemoteObjects | undefined;
}

/** Maximum wait for resources that are still being loaded. */
const WHOLE_LIMIT_MS = 10_000;

async function waitWithTimeout(
  whole: Promise<void>,
  clock: Clock,
  signal: AbortSignal | undefined,
): Promise<void> {
  const waiting = new AbortController();
  const stop = AbortSignal.any([waiting.signal, ...(signal ? [signal] : [])]);
  const limit = delay(clock, WHOLE_LIMIT_MS, stop).then(() =>
    Promise.reject(resourceNotKnownYetError()),
  );
  try {
    await Promise.race([whole, limit]);
  } finally {
    waiting.abort(new Error("the wait is over"));
    limit.catch(() => {}); // Prevents an unhandled rejection after the wait has ended.
  }
}

export class InProcessClient implements ObjectClient {
  readonly #dependencies: InProcessDependencies;

  constructor(dependencies: InProcessDependencies) {
    this.#dependencies = dependencies;
  }

  // ── Reads ────────────────────────────────────────────────────────────────────────────────────

  async get<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    options: RequestOptions = {},
  ): Promise<Stored<T>> {
    options.signal?.throwIfAborted();
    return (await this.#dependencies.registry.get(
      this.#findStoredKind(resource),
      key,
    )) as Stored<T>; // The resource determines the type.
  }

  async list<T extends KubeObject>(
    resource: Resource<T>,
    options: ListOptions = {},
  ): Promise<ObjectList<Stored<T>>> {
    const { signal, limit, below: _below, metricLabelSelector: _selector, ...query } = options;
    signal?.throwIfAborted();
    const { remote, user = SERVER_USER } = this.#dependencies;
    const others = remote?.list(resource, options, user);
    if (others) return (await others) as ObjectList<Stored<T>>; // The resource determines the type.
    // Kubernetes treats 0 as "no limit".
    return (await this.#dependencies.registry.list(this.#findStoredKind(resource), {
      ...query,
      reader: this.#dependencies.user,
      limit: limit || undefined,
    })) as ObjectList<Stored<T>>; // The resource determines the type.
  }

  async *watch<T extends KubeObject>(
    resource: Resource<T>,
    options: WatchOptions = {},
  ): AsyncGenerator<WatchEvent<Stored<T>>> {
    const { signal = new AbortController().signal, ...query } = options;
    if (signal.aborted) return;
    const kind = this.#findStoredKind(resource);
    for await (const events of this.#dependencies.registry.watch(kind, {
      ...query,
      signal,
      reader: this.#dependencies.user,
    })) {
      for (const event of events) {
        if (signal.aborted) return;
        yield { type: event.type, object: eventObject(kind, event) as Stored<T> }; // The resource determines the type.
      }
    }
  }

  async resources(options: RequestOptions = {}): Promise<readonly Resource[]> {
    options.signal?.throwIfAborted();
    const { registry, clock } = this.#dependencies;
    // The deletion of a namespace must not miss any resource.
    const { whole } = registry.catalogue;
    if (whole) await waitWithTimeout(whole, clock, options.signal);
    const walked = registry.resources.filter(
      ({ verbs }) => verbs.includes("watch") && verbs.includes("delete"),
    );
    return preferredVersions(walked).map(({ group, version, resource, kind, namespaced }) => {
      return { group, version, resource, kind, namespaced };
    });
  }

  otherResources(_options?: RequestOptions): Promise<OtherResources> {
    const { remote } = this.#dependencies;
    return remote?.resources() ?? Promise.resolve({ resources: [], failures: {} });
  }

  // ── Writes ───────────────────────────────────────────────────────────────────────────────────

  async create<T extends KubeObject>(
    resource: Resource<T>,
    object: T,
    options: WriteOptions = {},
  ): Promise<Stored<T>> {
    const { namespace } = object.metadata;
    const content = { verb: "create", parse: () => ({ tree: object, errors: [] }) } as const;
    return (await this.#write(resource, { key: { namespace }, content, options })) as Stored<T>; // The resource determines the type.
  }

  async update<T extends KubeObject>(
    resource: Resource<T>,
    object: T,
    options: UpdateOptions = {},
  ): Promise<Stored<T>> {
    const { namespace, name = "" } = object.metadata;
    const content = { verb: "update", parse: () => ({ tree: object, errors: [] }) } as const;
    return (await this.#write(resource, {
      key: { namespace, name },
      content,
      options,
    })) as Stored<T>; // The resource determines the type.
  }

  async patch<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    patch: unknown,
    options: PatchOptions,
  ): Promise<Stored<T>> {
    const { type, force = false } = options;
    const content: WriteContent =
      type === "apply"
        ? { verb: "apply", source: { tree: patch, errors: [] }, force }
        : { verb: "patch", patch: { type, patch, errors: [] } };
    return (await this.#write(resource, { key, content, options })) as Stored<T>; // The resource determines the type.
  }

  async delete<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    options: DeleteOptions = {},
  ): Promise<void> {
    const { gracePeriodSeconds, propagationPolicy, preconditions, condition } = options;
    const { remote, user = SERVER_USER } = this.#dependencies;
    const others = remote?.delete(resource, { key, options }, user);
    if (others) return others;
    const deletion = { gracePeriodSeconds, propagationPolicy, condition, ...preconditions };
    const content = { verb: "delete", options: deletion } as const;
    await this.#write(resource, { key, content, options });
  }

  async createSubresource<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    subresource: string,
    body: KubeObject,
    options: WriteOptions = {},
  ): Promise<KubeObject> {
    const content = { verb: "create", parse: () => ({ tree: body, errors: [] }) } as const;
    return this.#write(resource, { key, content, options: { ...options, subresource } });
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  /** Writes an object. Unknown fields are dropped without a warning, because components know what they write. */
  async #write(
    resource: Resource,
    { key, content, options }: Pick<WriteRequest, "content" | "key"> & { options: UpdateOptions },
  ): Promise<KubeObject> {
    const { user = SERVER_USER, sender = user } = this.#dependencies;
    const { signal, dryRun = false, subresource } = options;
    const { fieldManager = managerOfUser(sender) } = options;
    signal?.throwIfAborted();
    const isApply = content.verb === "apply";
    const author = { user, fieldManager, isApply, lifetime: options } as const;
    const context = { ...author, dryRun, subresource, fieldValidation: "Ignore" } as const;
    const kind = this.#findServed(resource);
    return (await writeObject({ kind, key, content, context }, this.#dependencies)).object;
  }

  // ── Helpers ──────────────────────────────────────────────────────────────────────────────────

  #findServed(resource: Resource): ServedDefinition {
    const { catalogue } = this.#dependencies.registry;
    const served = catalogue.find(resource);
    // Controllers would take NotFound for the deletion of an object.
    if (!served && catalogue.whole && ADDED_GROUPS.has(resource.group))
      throw resourceNotKnownYetError();
    if (!served) throw notServedError();
    return served;
  }

  /** The definition of a kind whose objects can be read. */
  #findStoredKind(resource: Resource): KindDefinition {
    const served = this.#findServed(resource);
    if (isReview(served)) throw methodNotAllowed();
    return served;
  }
}
