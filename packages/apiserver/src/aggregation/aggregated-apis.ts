/**
 * Tracks the APIs that other servers provide
 * (https://kubernetes.io/docs/concepts/extend-kubernetes/api-extension/apiserver-aggregation/). For
 * each APIService that names a service, it regularly checks whether the server answers and what the
 * server serves. Without such APIServices, the only cost is one watch.
 */
import { ifUnchanged, type Stored } from "@sagong/api";
import type { ApiPriorities, RemoteVersion } from "@sagong/api/discovery";
import type { APIService, APIServiceCondition } from "@sagong/api/gen/apiregistration-v1";
import { API_SERVICES, LOCALLY_AVAILABLE } from "@sagong/api/kinds";
import {
  Backoff,
  type BackoffPolicy,
  type Clock,
  errorText,
  limitJsonDepth,
  type Logger,
  type MetricsRegistry,
  sleep,
  TaskGroup,
} from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { writeStatus } from "@sagong/client/controller";
import { Informer } from "@sagong/client/informer";
import { type Availability, checkAvailability } from "./check-availability.ts";
import { readDiscovery } from "./read-discovery.ts";
import { type RemoteApi, remoteApiOf } from "./remote-api.ts";
import type { RemoteClient } from "./remote-client.ts";

export interface AggregationDependencies {
  readonly client: ObjectClient;
  readonly remote: RemoteClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Registry for metrics of the APIs. Default: none. */
  readonly metrics?: MetricsRegistry | undefined;
}

const OPENAPI_MEDIA_TYPE = "application/json";

/** Metrics with kube-aggregator's names. */
const UNAVAILABLE = {
  name: "aggregator_unavailable_apiservice",
  help: "Whether an APIService is unavailable, by name.",
  kind: "gauge",
} as const;
const FAILURES = {
  name: "aggregator_unavailable_apiservice_total",
  help: "Failed checks of APIServices, by name and reason.",
};

/** Data about one aggregated API. */
interface AggregatedApiState {
  api: RemoteApi;
  discovery: RemoteVersion | undefined;
  openApi: RemoteOpenApi | undefined;
  readonly end: AbortController;
}

const API_PATH = /^(?:\/openapi\/v3)?\/apis\/([^/]+)\/([^/]+)/;
/** The priority of custom resource groups. */
const OTHER_PRIORITY = 1_000;
/** Interval of checks, equal to kube-aggregator's resync. */
const CHECK_MS = 30_000;
/** Retry interval for unavailable servers. It doubles up to the maximum. */
const RETRY: BackoffPolicy = { firstMs: 250, maxMs: 5_000 };

export class AggregatedApis {
  readonly #dependencies: AggregationDependencies;
  readonly #services: Informer<APIService>;
  /** APIs by `version.group`. */
  readonly #found = new Map<string, AggregatedApiState>();
  readonly #listeners = new Set<() => void>();
  readonly #tasks: TaskGroup;

  constructor(dependencies: AggregationDependencies) {
    this.#dependencies = dependencies;
    this.#services = new Informer({ resource: API_SERVICES }, dependencies);
    this.#tasks = new TaskGroup((error, name) =>
      dependencies.logger.error("an aggregated API is no longer watched", {
        name,
        error: errorText(error),
      }),
    );
    this.#services.onChange((now, _, { metadata }) =>
      this.#handleServiceChange(metadata.name, now),
    );
    dependencies.metrics?.registerMultiCallback(UNAVAILABLE, () =>
      [...this.#found.values()].map(
        ({ api: { name, isAvailable } }) => [{ name }, Number(!isAvailable)] as const,
      ),
    );
  }

  start(): this {
    this.#services.start();
    return this;
  }

  /** Whether all APIServices are known. */
  get hasSynced(): boolean {
    return this.#services.hasSynced;
  }

  /** Resolves when all APIServices are known. */
  waitForSync(): Promise<void> {
    return this.#services.synced();
  }

  async close(): Promise<void> {
    await this.#services.close();
    for (const { end } of this.#found.values()) end.abort();
    await this.#tasks.settled();
    this.#dependencies.remote.close();
  }

  /** The API that serves `/apis/GROUP/VERSION`; undefined if this server serves it. */
  find(group: string, version: string): RemoteApi | undefined {
    return this.#found.size === 0 ? undefined : this.#found.get(`${version}.${group}`)?.api;
  }

  /** Like `find`, for any path below the group version, and for its OpenAPI document. */
  findAt(path: string): RemoteApi | undefined {
    if (this.#found.size === 0) return undefined; // Usually there are no aggregated APIs.
    const [, group = "", version = ""] = API_PATH.exec(path) ?? [];
    return this.find(group, version);
  }

  /**
   * Calls `listener` when a discovery or OpenAPI document may have changed. Returns a function that
   * removes the listener.
   */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  get versions(): readonly RemoteVersion[] {
    return [...this.#found.values()].map(
      ({ api: { group, version }, discovery }) =>
        discovery ?? { group, version, freshness: "Stale", resources: [] },
    );
  }

  get openApis(): readonly (RemoteApi & RemoteOpenApi)[] {
    return [...this.#found.values()].flatMap(({ api, openApi }) =>
      openApi ? [{ ...api, ...openApi }] : [],
    );
  }

  get priorities(): ApiPriorities {
    const groups = new Map<string, number>();
    const versions = new Map<string, number>();
    for (const { spec } of this.#services.list()) {
      const {
        group = "",
        version = "",
        groupPriorityMinimum = 0,
        versionPriority = 0,
      } = spec ?? {};
      groups.set(group, Math.max(groups.get(group) ?? 0, groupPriorityMinimum));
      versions.set(`${group}/${version}`, versionPriority);
    }
    return {
      // The API group that contains APIService has no registration, and comes first.
      ofGroup: (group) =>
        groups.get(group) ?? (group === API_SERVICES.group ? Infinity : OTHER_PRIORITY),
      ofVersion: (group, version) => versions.get(`${group}/${version}`) ?? 0,
    };
  }

  #handleServiceChange(name: string, now: Stored<APIService> | undefined): void {
    const api = now && remoteApiOf(now);
    const known = this.#found.get(name);
    if (known && api && isSameServer(known.api, api)) {
      known.api = api;
      return;
    }
    known?.end.abort();
    this.#found.delete(name);
    if (api) {
      const found = { api, discovery: undefined, openApi: undefined, end: new AbortController() };
      this.#found.set(name, found);
      this.#tasks.run(name, () => this.#monitorAvailability(found));
    } else if (now) {
      this.#tasks.run(name, () => this.#writeAvailability(name, LOCALLY_AVAILABLE));
    }
    if (known || api) this.#notify();
  }

  async #monitorAvailability(found: AggregatedApiState): Promise<void> {
    const { clock } = this.#dependencies;
    const { signal } = found.end;
    const backoff = new Backoff(RETRY);
    while (!signal.aborted) {
      const isReached = await this.#checkAvailability(found).catch((error: unknown) => {
        this.#dependencies.logger.debug("an aggregated API did not answer: retrying", {
          name: found.api.name,
          error: errorText(error),
        });
        return false;
      });
      if (isReached) backoff.reset();
      const nextMs = isReached ? CHECK_MS : backoff.nextMs();
      await sleep(clock, nextMs, signal);
    }
  }

  /**
   * Resolves with true if the server answers. The server's documents are loaded before it is
   * reported as available.
   */
  async #checkAvailability(found: AggregatedApiState): Promise<boolean> {
    const { api, end } = found;
    const availability = await checkAvailability(api, this.#dependencies);
    const isReached = availability.status === "True";
    const { name } = api;
    const { reason = "" } = availability;
    if (!isReached) this.#dependencies.metrics?.counter(FAILURES, { name, reason }).increment();
    const before = JSON.stringify([found.discovery, found.openApi]);
    if (isReached) await this.#loadDocuments(found);
    else if (found.discovery) found.discovery = { ...found.discovery, freshness: "Stale" };
    if (end.signal.aborted) return false;
    found.api = { ...found.api, isAvailable: isReached };
    if (JSON.stringify([found.discovery, found.openApi]) !== before) this.#notify();
    await this.#writeAvailability(name, availability);
    return isReached;
  }

  async #loadDocuments(found: AggregatedApiState): Promise<void> {
    const { api } = found;
    const { remote, logger } = this.#dependencies;
    const { group, version } = api;
    const resources = await readDiscovery(api, remote);
    found.discovery = { group, version, freshness: "Current", resources };
    try {
      found.openApi = await readOpenApi(api, remote);
    } catch (error) {
      logger.info("an aggregated API does not describe its types", {
        name: api.name,
        error: errorText(error),
      });
    }
  }

  /** Updates the condition, unless it is already correct. */
  async #writeAvailability(name: string, availability: Availability): Promise<void> {
    const object = this.#services.get(name);
    if (!object) return;
    const conditions = object.status?.conditions ?? [];
    const old = conditions.find(({ type }) => type === "Available");
    const { clock, client } = this.#dependencies;
    const lastTransitionTime =
      old?.status === availability.status
        ? old.lastTransitionTime
        : new Date(clock.wallMs()).toISOString().replace(/\.\d+/, "");
    const condition: APIServiceCondition = {
      type: "Available",
      ...availability,
      lastTransitionTime,
    };
    const others = conditions.filter((one) => one !== old);
    // If the APIService was deleted or replaced, the informer reports that.
    await ifUnchanged(
      writeStatus(client, API_SERVICES, {
        object,
        wanted: { conditions: [...others, condition] },
      }),
    );
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }
}

function isSameServer(a: RemoteApi, b: RemoteApi): boolean {
  return JSON.stringify([a.service, a.tls]) === JSON.stringify([b.service, b.tls]);
}

interface RemoteOpenApi {
  /** Hash of the OpenAPI v3 document, for clients' caches. Undefined if there is none. */
  readonly hash?: string | undefined;
  /** The server's own paths and all its definitions, from OpenAPI v2. */
  readonly paths: Readonly<Record<string, unknown>>;
  readonly definitions: Readonly<Record<string, unknown>>;
}

/** Reads the OpenAPI documents of an aggregated server. They are optional. */
async function readOpenApi(api: RemoteApi, client: RemoteClient): Promise<RemoteOpenApi> {
  const own = `apis/${api.group}/${api.version}`;
  const [index, whole] = await Promise.all([
    readJson<{ paths?: Record<string, { serverRelativeURL?: string }> }>("/openapi/v3"),
    readJson<{ paths?: Record<string, unknown>; definitions?: Record<string, unknown> }>(
      "/openapi/v2",
    ),
  ]);
  const [, hash = api.name] =
    /[?&]hash=([^&]+)/.exec(index?.paths?.[own]?.serverRelativeURL ?? "") ?? [];
  const paths = Object.entries(whole?.paths ?? {}).filter(([path]) => path.startsWith(`/${own}/`));
  return {
    hash: index?.paths?.[own] ? hash : undefined,
    paths: Object.fromEntries(paths),
    definitions: paths.length > 0 ? (whole?.definitions ?? {}) : {},
  };

  async function readJson<T>(path: string): Promise<T | undefined> {
    const { code, body } = await client.ask(api, { path, accept: OPENAPI_MEDIA_TYPE });
    return code === 200 ? (JSON.parse(limitJsonDepth(body.toString("utf8"))) as T) : undefined; // The path determines the type.
  }
}
