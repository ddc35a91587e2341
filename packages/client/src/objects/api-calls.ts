/**
 * Sends the requests of CLI commands over one REST connection. Objects of any kind are returned as
 * the server sends them. The server's warnings go to `onWarning`.
 */
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import {
  ApiError,
  type KubeObject,
  type ObjectKey,
  type ObjectList,
  type Resource,
  type Stored,
} from "@sagong/api";
import { readJson } from "@sagong/api/codec";
import type { Status } from "@sagong/api/gen/meta-v1";
import { ConnectionError } from "../rest/connection-error.ts";
import {
  type Channels,
  parseAnswer,
  readAnswer,
  type RestConnection,
  type RestRequest,
} from "../rest/rest-connection.ts";
import { queryText, resourcePath } from "../rest/rest-path.ts";
import { emptyFieldSets } from "./empty-field-sets.ts";
import { splitLines } from "./split-lines.ts";

export interface ListCall {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly includeObject?: "Object" | undefined;
  /** Makes `list()` ask for the objects' metadata only. */
  readonly onlyMetadata?: boolean | undefined;
  /** Makes `list()` faster: `managedFields` then have no fields. */
  readonly withoutFieldSets?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface WatchCall extends ListCall {
  readonly resourceVersion: string | undefined;
}

export interface WriteCall {
  readonly fieldManager?: string | undefined;
  readonly dryRun?: boolean | undefined;
  readonly fieldValidation?: "Strict" | "Warn" | "Ignore" | undefined;
}

export interface PatchCall extends WriteCall {
  readonly type: "json" | "merge" | "strategic-merge" | "apply";
  readonly subresource?: string | undefined;
  /** `force` option of server-side apply. */
  readonly force?: boolean | undefined;
}

/** A meta/v1 Table, with the fields that printing needs. */
export interface Table {
  readonly kind: "Table";
  readonly metadata?: { readonly resourceVersion?: string; readonly continue?: string };
  readonly columnDefinitions: readonly {
    readonly name: string;
    readonly type?: string;
    readonly priority?: number;
  }[];
  readonly rows: readonly TableRow[];
}

export interface TableRow {
  readonly cells: readonly unknown[];
  readonly object?: KubeObject;
}

export interface RawEvent<T> {
  readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK";
  readonly object: T;
}

/** Objects per page of a list, as in kubectl. */
const CHUNK = 500;
/**
 * Rows per table page after the first. These pages are larger, because the first rows are already
 * shown and each page costs a round trip.
 */
const NEXT_ROWS = 5_000;
const AS_TABLE =
  "application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json";
const AS_METADATA =
  "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io,application/json";
const PATCH_TYPES = {
  json: "application/json-patch+json",
  merge: "application/merge-patch+json",
  "strategic-merge": "application/strategic-merge-patch+json",
  apply: "application/apply-patch+yaml",
} as const;

interface CallOptions {
  readonly onWarning: (text: string) => void;
  readonly signal: AbortSignal;
  /** A prefix for all paths. Default: none. */
  readonly root?: string;
  readonly take?: (request: RestRequest) => unknown;
  readonly onRequest?: (request: RestRequest) => void;
  /** Replaces each JSON response. Streams and watches do not pass through it. */
  readonly mapResponse?: (response: unknown) => unknown;
}

export class ApiCalls {
  readonly #connection: RestConnection;
  readonly #options: CallOptions;

  constructor(connection: RestConnection, options: CallOptions) {
    this.#connection = connection;
    this.#options = options;
  }

  /** Returns a client for the same server in which these options are replaced. */
  withOptions(options: Partial<CallOptions>): ApiCalls {
    return new ApiCalls(this.#connection, { ...this.#options, ...options });
  }

  /** Returns a client for the same server with another path prefix. */
  withPathPrefix(root: string): ApiCalls {
    return this.withOptions({ root });
  }

  /** The store revision whose state this client reads. Undefined if it reads the present. */
  get pastRevision(): number | undefined {
    const [, revision] = /^\/sagong\/at\/(\d+)$/.exec(this.#options.root ?? "") ?? [];
    return revision === undefined ? undefined : Number(revision);
  }

  /** Returns a client for the same server that drops warnings. */
  withoutWarnings(): ApiCalls {
    return this.withOptions({ onWarning: () => {} });
  }

  /** Returns a client for the same server whose requests are also cancelled by this signal. */
  withSignal(signal: AbortSignal): ApiCalls {
    return this.withOptions({ signal: AbortSignal.any([this.#options.signal, signal]) });
  }

  /** Reports a client-side warning in the same way as a server warning. */
  warn(text: string): void {
    this.#options.onWarning(text);
  }

  get(resource: Resource, key: ObjectKey & { readonly subresource?: string }): Promise<Stored> {
    return this.#requestObject({ method: "GET", path: resourcePath(resource, key) });
  }

  /** Reads all pages of a list. */
  async list(resource: Resource, call: ListCall = {}): Promise<ObjectList<Stored>> {
    const parts: ObjectList<Stored>[] = [];
    let next: string | undefined;
    do {
      const path = listPath(resource, call, { limit: CHUNK, continue: next });
      // The server answers a list path with its resource's list.
      const part = (await this.json(
        {
          method: "GET",
          path,
          signal: call.signal,
          ...(call.onlyMetadata && { accept: AS_METADATA }),
        },
        call.withoutFieldSets ? emptyFieldSets : undefined,
      )) as ObjectList<Stored>;
      parts.push(part);
      next = part.metadata.continue;
    } while (next);
    const [first] = parts;
    const last = parts.at(-1);
    if (!first || !last) throw new ConnectionError(`Cannot list ${resource.resource}: no answer`);
    const items = parts
      .flatMap((part) => part.items ?? [])
      .map((item) => withItemType(item, first));
    return { ...first, metadata: last.metadata, items };
  }

  /**
   * Yields table rows page by page: for one object if `name` is given, otherwise for all objects.
   */
  async *tables(
    resource: Resource,
    { name, ...call }: ListCall & { readonly name?: string | undefined },
  ): AsyncGenerator<Table> {
    let next: string | undefined;
    do {
      const path =
        name === undefined
          ? listPath(resource, call, { limit: next ? NEXT_ROWS : CHUNK, continue: next })
          : `${resourcePath(resource, { namespace: call.namespace, name })}${queryText({ includeObject: call.includeObject })}`;
      const table = await this.json({ method: "GET", path, accept: AS_TABLE, signal: call.signal });
      yield tableOf(table);
      next = tableOf(table).metadata?.continue;
    } while (next);
  }

  watch(resource: Resource, call: WatchCall): AsyncGenerator<RawEvent<Stored>> {
    return this.#watch(resource, call, undefined);
  }

  watchTables(resource: Resource, call: WatchCall): AsyncGenerator<RawEvent<Table>> {
    return this.#watch(resource, call, AS_TABLE);
  }

  create(resource: Resource, object: KubeObject, call: WriteCall = {}): Promise<KubeObject> {
    const { namespace } = object.metadata;
    const path = `${resourcePath(resource, { namespace })}${writeQuery(call)}`;
    return this.#requestObject({ method: "POST", path, body: object });
  }

  patch(
    resource: Resource,
    key: ObjectKey,
    { patch, ...call }: PatchCall & { readonly patch: unknown },
  ): Promise<KubeObject> {
    const place = { ...key, subresource: call.subresource };
    return this.#requestObject({
      method: "PATCH",
      path: `${resourcePath(resource, place)}${writeQuery(call)}`,
      body: patch,
      contentType: PATCH_TYPES[call.type],
    });
  }

  /** Replaces an object or one of its subresources, such as scale. */
  update(
    resource: Resource,
    key: ObjectKey,
    {
      object,
      subresource,
      ...call
    }: WriteCall & { readonly object: KubeObject; readonly subresource?: string },
  ): Promise<KubeObject> {
    const path = `${resourcePath(resource, { ...key, subresource })}${writeQuery(call)}`;
    return this.#requestObject({ method: "PUT", path, body: object });
  }

  /** Resolves with the object, or with a Status if it was deleted immediately. */
  delete(resource: Resource, key: ObjectKey, body: object): Promise<KubeObject> {
    return this.#requestObject({ method: "DELETE", path: resourcePath(resource, key), body });
  }

  /** The body of a GET as a stream, for logs. */
  stream(path: string, signal?: AbortSignal): Promise<IncomingMessage> {
    return this.send({ method: "GET", path, accept: "application/json, */*", signal });
  }

  /** Opens streams to a pod. */
  openChannels(path: string, count: number): Promise<Channels> {
    return this.#connection.connectChannels({ path, count, signal: this.#options.signal });
  }

  /** Opens a connection and upgrades it to the protocol that `headers` request. */
  upgrade(path: string, headers: Readonly<Record<string, string>>): Promise<Duplex> {
    return this.#connection.upgrade({ path, headers, signal: this.#options.signal });
  }

  /**
   * Returns a client for the same server that diverts writes to `take`. Each write resolves with
   * the result of `take`.
   */
  divertWritesTo(take: (request: RestRequest) => unknown): ApiCalls {
    return this.withOptions({ take });
  }

  async json(request: RestRequest, shorten?: (text: string) => string): Promise<unknown> {
    const { take, mapResponse = (response) => response } = this.#options;
    if (take && request.method !== "GET") return take(request);
    const text = await readAnswer(await this.send({ ...request, acceptsGzip: true }), request);
    return mapResponse(parseAnswer(shorten?.(text) ?? text, request));
  }

  /** Sends any request, and resolves with the body of a successful response as a stream. */
  send(request: RestRequest): Promise<IncomingMessage> {
    this.#options.onRequest?.(request);
    return this.#connection.stream({
      ...request,
      path: `${this.#options.root ?? ""}${request.path}`,
      signal: request.signal ?? this.#options.signal,
      onWarning: this.#options.onWarning,
    });
  }

  async *#watch<T>(
    resource: Resource,
    call: WatchCall,
    accept: string | undefined,
  ): AsyncGenerator<RawEvent<T>> {
    const { resourceVersion, signal } = call;
    const path = listPath(resource, call, {
      watch: true,
      allowWatchBookmarks: true,
      resourceVersion,
    });
    const body = await this.send({ method: "GET", path, signal, ...(accept ? { accept } : {}) });
    try {
      for await (const line of splitLines(body)) {
        if (line === "") continue;
        const event = readJson(line) as RawEvent<T> | { type: "ERROR"; object: Status }; // meta/v1 WatchEvent.
        if (event.type === "ERROR") throw ApiError.fromStatus(event.object);
        yield event;
      }
    } finally {
      body.destroy();
    }
  }

  async #requestObject(request: RestRequest): Promise<Stored> {
    return (await this.json(request)) as Stored; // The response to an object's path is this object.
  }
}

/** Adds the type to list items, because Kubernetes' API server omits it. */
function withItemType(item: Stored, list: ObjectList): Stored {
  if (item.kind !== undefined || !list.kind?.endsWith("List")) return item;
  return { apiVersion: list.apiVersion, kind: list.kind.slice(0, -"List".length), ...item };
}

function tableOf(value: unknown): Table {
  if (typeof value === "object" && value !== null && "kind" in value && value.kind === "Table") {
    return { columnDefinitions: [], ...value, rows: [], ...withRowsArray(value) } as Table; // The kind determines the type.
  }
  throw new ConnectionError("Cannot print the answer: the server does not answer with tables");
}

/** Go encodes an empty list as null. */
function withRowsArray(value: object): object {
  return "rows" in value && Array.isArray(value.rows) ? { rows: value.rows } : {};
}

function listPath(
  resource: Resource,
  call: ListCall,
  more: Readonly<Record<string, string | number | boolean | undefined>>,
): string {
  const { namespace, labelSelector, fieldSelector, includeObject } = call;
  return `${resourcePath(resource, { namespace })}${queryText({ labelSelector, fieldSelector, includeObject, ...more })}`;
}

function writeQuery(call: WriteCall & { readonly force?: boolean | undefined }): string {
  const { fieldManager, fieldValidation, dryRun, force } = call;
  return queryText({ fieldManager, fieldValidation, dryRun: dryRun ? "All" : undefined, force });
}
