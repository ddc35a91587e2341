/**
 * Operations on a cluster's objects, for programs and tests. The results match kubectl's, because
 * the operations go through the API server, with its defaults, validation and errors.
 */
import { ENDPOINTS, type KubeObject, PODS, qualifiedResource } from "@sagong/api";
import type { Endpoints, Pod, Service } from "@sagong/api/gen/core-v1";
import { loadSchema } from "@sagong/api/load-schema";
import type { Schema } from "@sagong/api/schema";
import type { Clock } from "@sagong/base";
import {
  ApiCalls,
  applyManifest,
  applyAtomically,
  type WaitTarget,
  discover,
  findLogSources,
  historyOf,
  keyIn,
  manifestTarget,
  momentOf,
  ObjectError,
  objectPods,
  type ObjectSession,
  parseManifests,
  planUndo,
  planUndoSince,
  readRecentChanges,
  type RecentChanges,
  readManifest,
  formatObjectName,
  type ToldChange,
  describeChanges,
  undo,
  undoContents,
  undoSince,
  type UndoSincePlan,
  waitUntilReady,
} from "@sagong/client/objects";
import { queryText, resourcePath, type RestConnection } from "@sagong/client/rest";
import { awaitListener } from "./await-listener.ts";
import { podAddress, serviceAddress } from "./object-address.ts";
import {
  type ApplyOptions,
  type HistoryOptions,
  type LogOptions,
  type ManifestSource,
  type PlaceOptions,
  READY_TIMEOUT_MS,
  type ReadyOptions,
  type RecentChangesOptions,
  type UndoOptions,
  type UndoSinceOptions,
  type UrlOptions,
} from "./object-options.ts";

/**
 * Deprecation warning to suppress. `url()` and `ready()` deliberately read a service's Endpoints,
 * because that is one object instead of several slices.
 */
const OF_OUR_OWN_READS = /^v1 Endpoints is deprecated/;

/**
 * Matches a file name that was passed instead of a manifest, a common mistake. No manifest is a
 * single word.
 */
const FILE_NAME = /^\S+\.(?:ya?ml|json)$/;

/**
 * kubectl's field manager, so that programs and kubectl can change the same object without
 * conflicts.
 */
const FIELD_MANAGER = "kubectl-client-side-apply";

/** Default number of changes that `recentChanges()` returns. */
const RECENT_CHANGES = 100;

export class ClusterObjects {
  readonly #calls: ApiCalls;
  readonly #clock: Clock;
  readonly #warn: (text: string) => void;
  readonly #closing = new AbortController();
  #session: Promise<ObjectSession> | undefined;
  #schema: Schema | undefined;

  constructor(
    connection: RestConnection,
    { clock, warn }: { readonly clock: Clock; readonly warn: (text: string) => void },
  ) {
    const { signal } = this.#closing;
    const onWarning = (text: string): void => {
      if (!OF_OUR_OWN_READS.test(text)) warn(text);
    };
    this.#calls = new ApiCalls(connection, { onWarning, signal });
    this.#clock = clock;
    this.#warn = warn;
  }

  async apply(
    manifests: ManifestSource | readonly ManifestSource[],
    { namespace = "default", atomic = false }: ApplyOptions = {},
  ): Promise<readonly KubeObject[]> {
    const sources: readonly unknown[] = Array.isArray(manifests) ? manifests : [manifests];
    const parsed = sources.flatMap((source, at) => {
      const name = sources.length === 1 ? "manifest" : `manifests[${at}]`;
      if (typeof source === "string" && FILE_NAME.test(source)) {
        throw new ObjectError(
          `cannot use ${name}: expected YAML or JSON text, not the name of a file; pass the content of ${source}`,
        );
      }
      if (ArrayBuffer.isView(source)) {
        throw new ObjectError(
          `cannot use ${name}: expected YAML or JSON text, not bytes; read the file with "utf8"`,
        );
      }
      return typeof source === "string"
        ? parseManifests(withoutIndent(source), name)
        : readManifest(source, name);
    });
    const read = parsed.map((one) => {
      if (one instanceof ObjectError) throw one; // Invalid manifests are reported before any object is applied.
      return one;
    });
    const schema = (this.#schema ??= loadSchema());
    const options = { schema, dryRun: "none", fieldValidation: "Strict" } as const;
    const how = { ...options, fieldManager: FIELD_MANAGER };
    if (atomic) {
      const [session, targets] = await this.#withDiscoveryRetry((known) =>
        read.map((manifest) => manifestTarget(manifest, { ...known, namespace })),
      );
      const all = await applyAtomically(session, targets, { ...how, isServerSide: false });
      return all.map(({ object }) => object);
    }
    const applied: KubeObject[] = [];
    for (const manifest of read) {
      const [session, target] = await this.#withDiscoveryRetry((known) =>
        manifestTarget(manifest, { ...known, namespace }),
      );
      applied.push((await applyManifest(session, target, how)).object);
    }
    return applied;
  }

  async history(
    target: string,
    { limit, ...place }: HistoryOptions = {},
  ): Promise<readonly ToldChange[]> {
    const [{ calls }, { resource, ...key }] = await this.#find(target, place);
    return describeChanges(
      await historyOf(calls, resource, keyIn(key.namespace, { resource, ...key }), { limit }),
    );
  }

  async undo(
    target: string,
    { to, at, dryRun = false, ...place }: UndoOptions = {},
  ): Promise<KubeObject> {
    const [session, { resource, namespace, name }] = await this.#find(target, place);
    const key = keyIn(namespace, { resource, name });
    const undoing = await planUndo(session, { resource, key }, { to, at });
    const object = await undo(session, undoing, { dryRun });
    const contents = await undoContents(session, undoing, { dryRun });
    const faults: string[] = [];
    for await (const { resource: kind, object: content, fault } of contents.objects) {
      const text = formatObjectName(kind, content.metadata.name ?? "");
      if (fault !== undefined) faults.push(`${text} was not created again: ${fault}`);
    }
    if (faults.length > 0) throw new ObjectError(faults.join("\n"));
    return object;
  }

  recentChanges(options: RecentChangesOptions = {}): Promise<RecentChanges> {
    const { namespace = "default", since, by: user, limit = RECENT_CHANGES } = options;
    return readRecentChanges(this.#calls, {
      namespace: namespace || undefined,
      since,
      user,
      limit,
    });
  }

  async undoSince(
    since: string,
    { namespace = "default", dryRun, ...options }: UndoSinceOptions = {},
  ): Promise<UndoSincePlan> {
    // A new session, because the changes may concern new custom kinds.
    const session = await this.#connect();
    const plan = await planUndoSince(session, {
      ...options,
      since,
      namespace: namespace || undefined,
    });
    if (!dryRun || !plan.isRefused) await undoSince(session.calls, plan, { dryRun });
    return plan;
  }

  /** Returns the path prefix under which the server serves the cluster's state at `when`. */
  async pathPrefixAt(when: string): Promise<string> {
    return `/sagong/at/${(await momentOf(this.#calls, when)).revision}`;
  }

  async ready(target: string, options: ReadyOptions = {}): Promise<KubeObject> {
    const { timeoutMs = READY_TIMEOUT_MS } = options;
    const [session, awaited] = await this.#find(target, options);
    return waitUntilReady(session, awaited, { timeoutMs, signal: this.#closing.signal });
  }

  async logs(target: string, options: LogOptions = {}): Promise<string> {
    const { container } = options;
    const [session, of] = await this.#find(target, options);
    const place = { ...session, namespace: of.namespace };
    const [source] = await findLogSources(place, { of, container, note: () => {} });
    if (!source) return "";
    const { namespace, pod: name } = source;
    const query = queryText({ container: source.container });
    const path = resourcePath(PODS, { namespace, name, subresource: "log" });
    const parts: Buffer[] = [];
    for await (const part of await this.#calls.stream(`${path}${query}`)) parts.push(part);
    return Buffer.concat(parts).toString("utf8");
  }

  async url(target: string, options: UrlOptions = {}): Promise<string> {
    const { timeoutMs = READY_TIMEOUT_MS } = options;
    // The value 0 means no timeout, as for `ready()`.
    const endMs = timeoutMs > 0 ? this.#clock.monotonicMs() + timeoutMs : Infinity;
    const address = await this.#address(target, options);
    const isListening = await awaitListener(address, {
      clock: this.#clock,
      timeoutMs: endMs - this.#clock.monotonicMs(),
      signal: this.#closing.signal,
    });
    if (!isListening) this.#warn(`${target} is ready, but no program listens at ${address}`);
    return `http://${address}`;
  }

  close(): void {
    this.#closing.abort(new ObjectError("The connection to the cluster is closed"));
  }

  /** Returns `host:port` for a pod, or for one pod that an object selects. */
  async #address(target: string, options: UrlOptions): Promise<string> {
    const [session, { resource, namespace, name }] = await this.#find(target, options);
    const object = await this.ready(target, options);
    if (qualifiedResource(resource) === "services") {
      const endpoints = (await this.#calls.get(ENDPOINTS, { namespace, name })) as Endpoints;
      return serviceAddress(object as Service, endpoints, options.port);
    }
    // The pod itself, or a pod that the object selects, as in `logs()`.
    const isPod = qualifiedResource(resource) === "pods";
    const pods = isPod ? [object as Pod] : await objectPods(session, object);
    if (!pods) {
      throw new ObjectError(
        `${target} has no address: expected a pod, service or workload, such as service/web`,
      );
    }
    const [pod] = pods;
    if (!pod) throw new ObjectError(`${target} has no address: it has no pods`);
    return podAddress(pod, options.port);
  }

  async #find(
    text: string,
    { namespace = "default" }: PlaceOptions,
  ): Promise<readonly [ObjectSession, WaitTarget]> {
    const parts = text.split("/");
    const [type = "", name = ""] = parts.slice(-2);
    const [place = namespace] = parts.slice(0, -2);
    if (parts.length < 2 || parts.length > 3 || parts.includes("")) {
      throw new ObjectError(
        `"${text}" is not the name of an object: expected KIND/NAME or NAMESPACE/KIND/NAME, such as deployment/web`,
      );
    }
    return this.#withDiscoveryRetry(({ resources }) => ({
      resource: resources.find(type),
      namespace: place,
      name,
    }));
  }

  /**
   * Runs `find` with the known API resources. If a resource is unknown, repeats discovery once,
   * because the resource may have been added since.
   */
  async #withDiscoveryRetry<T>(
    find: (session: ObjectSession) => T,
  ): Promise<readonly [session: ObjectSession, found: T]> {
    const session = await (this.#session ??= this.#connect());
    try {
      return [session, find(session)];
    } catch (error) {
      if (!(error instanceof ObjectError)) throw error;
      this.#session = this.#connect();
      const again = await this.#session;
      return [again, find(again)];
    }
  }

  async #connect(): Promise<ObjectSession> {
    try {
      const resources = await discover(this.#calls);
      const place = { namespace: "default", isNamespaceGiven: false };
      return { calls: this.#calls, resources, clock: this.#clock, ...place };
    } catch (error) {
      this.#session = undefined;
      throw error;
    }
  }
}

/**
 * Removes the indentation that all lines share. Manifests in programs are indented, but YAML's
 * `---` must not be.
 */
function withoutIndent(text: string): string {
  const indents = [...text.matchAll(/^ *(?=[^ \n])/gm)].map(([spaces]) => spaces.length);
  return text.replaceAll(new RegExp(`^ {${Math.min(...indents, text.length)}}`, "gm"), "");
}
