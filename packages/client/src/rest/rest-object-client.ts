/**
 * An `ObjectClient` for the Kubernetes REST API, for tools and components that work with any API
 * server. Responses are not validated.
 */
import {
  ApiError,
  apiVersionOf,
  isApiError,
  type KubeObject,
  type ObjectKey,
  type ObjectList,
  type Resource,
  type Stored,
  type WatchEvent,
} from "@sagong/api";
import type { Status } from "@sagong/api/gen/meta-v1";
import { API_SERVICES } from "@sagong/api/kinds";
import { preferredVersions } from "@sagong/api/meta";
import { errorText } from "@sagong/base";
import {
  type DeleteOptions,
  INITIAL_EVENTS_END,
  type ListOptions,
  type ObjectClient,
  type OtherResources,
  type PatchOptions,
  type RequestOptions,
  type UpdateOptions,
  type WatchOptions,
  type WriteOptions,
} from "../object-client.ts";
import { jsonLines } from "./json-lines.ts";
import type { RestConnection } from "./rest-connection.ts";
import { queryText, resourcePath } from "./rest-path.ts";

const PATCH_MEDIA_TYPES: Readonly<Record<PatchOptions["type"], string>> = {
  json: "application/json-patch+json",
  merge: "application/merge-patch+json",
  "strategic-merge": "application/strategic-merge-patch+json",
  apply: "application/apply-patch+yaml", // JSON is a subset of YAML.
};

/** Page size when a list is used instead of initial events. */
const PAGE_OBJECTS = 500;

export class RestObjectClient implements ObjectClient {
  readonly #connection: RestConnection;
  readonly #onWarning: ((text: string) => void) | undefined;
  /** Whether the server cannot send initial events: Kubernetes before 1.32, unless it was configured otherwise. */
  #listsFirst = false;

  /** `onWarning` receives the server's warnings about writes, for example about unknown fields. */
  constructor(
    connection: RestConnection,
    { onWarning }: { readonly onWarning?: (text: string) => void } = {},
  ) {
    this.#connection = connection;
    this.#onWarning = onWarning;
  }

  async get<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    options: RequestOptions = {},
  ): Promise<Stored<T>> {
    const path = resourcePath(resource, key);
    return this.#requestObject({ method: "GET", path, signal: options.signal });
  }

  async list<T extends KubeObject>(
    resource: Resource<T>,
    options: ListOptions = {},
  ): Promise<ObjectList<Stored<T>>> {
    const { signal, namespace, below: subresource, ...query } = options;
    const path = `${resourcePath(resource, { namespace, subresource })}${queryText(query)}`;
    // A list request returns the list kind of its resource.
    return (await this.#connection.json({ method: "GET", path, signal })) as ObjectList<Stored<T>>;
  }

  async *watch<T extends KubeObject>(
    resource: Resource<T>,
    options: WatchOptions = {},
  ): AsyncGenerator<WatchEvent<Stored<T>>> {
    if (!options.sendInitialEvents) return yield* this.#watch(resource, options);
    if (!this.#listsFirst) {
      let hasEvents = false;
      try {
        for await (const event of this.#watch(resource, options)) {
          hasEvents = true;
          yield event;
        }
        return;
      } catch (error) {
        // kube-apiserver reports an internal error if its etcd is older than 3.4.31 or 3.5.13.
        if (hasEvents || !isApiError(error, "Invalid", "InternalError")) throw error;
        this.#listsFirst = true;
      }
    }
    const { sendInitialEvents: _asked, ...rest } = options;
    const resourceVersion = yield* this.#initialEvents(resource, rest);
    yield* this.#watch(resource, { ...rest, resourceVersion });
  }

  /** Lists the objects as events. Returns the version of the list. */
  async *#initialEvents<T extends KubeObject>(
    resource: Resource<T>,
    { namespace, labelSelector, fieldSelector, signal }: WatchOptions,
  ): AsyncGenerator<WatchEvent<Stored<T>>, string | undefined> {
    let token: string | undefined;
    for (;;) {
      const selected = { namespace, labelSelector, fieldSelector, signal };
      const page = { ...selected, limit: PAGE_OBJECTS, continue: token };
      const { items, metadata } = await this.list(resource, page);
      for (const object of items) yield { type: "ADDED", object };
      token = metadata.continue || undefined;
      if (token !== undefined) continue;
      const { resourceVersion } = metadata;
      const end = { resourceVersion, annotations: { [INITIAL_EVENTS_END]: "true" } };
      yield { type: "BOOKMARK", object: { metadata: end } as KubeObject as Stored<T> }; // Bookmarks have no other fields.
      return resourceVersion;
    }
  }

  async *#watch<T extends KubeObject>(
    resource: Resource<T>,
    options: WatchOptions,
  ): AsyncGenerator<WatchEvent<Stored<T>>> {
    const { signal, namespace, ...rest } = options;
    const query = queryText({
      ...rest,
      watch: true,
      ...(rest.sendInitialEvents === undefined ? {} : { resourceVersionMatch: "NotOlderThan" }),
    });
    const path = `${resourcePath(resource, { namespace })}${query}`;
    try {
      const body = await this.#connection.stream({ method: "GET", path, signal });
      for await (const line of jsonLines(body)) {
        if (signal?.aborted) return;
        // The format of watch events: meta/v1 WatchEvent.
        const event = line as WatchEvent<Stored<T>> | { type: "ERROR"; object: Status };
        if (event.type === "ERROR") throw ApiError.fromStatus(event.object);
        yield event;
      }
    } catch (error) {
      if (!signal?.aborted) throw error;
    }
  }

  async create<T extends KubeObject>(
    resource: Resource<T>,
    object: T,
    options: WriteOptions = {},
  ): Promise<Stored<T>> {
    const { namespace } = object.metadata;
    const path = `${resourcePath(resource, { namespace })}${writeQuery(options)}`;
    return this.#requestObject({
      method: "POST",
      path,
      body: withTypeMeta(resource, object),
      signal: options.signal,
    });
  }

  async update<T extends KubeObject>(
    resource: Resource<T>,
    object: T,
    options: UpdateOptions = {},
  ): Promise<Stored<T>> {
    const { namespace, name = "" } = object.metadata;
    const place = { namespace, name, subresource: options.subresource };
    const path = `${resourcePath(resource, place)}${writeQuery(options)}`;
    return this.#requestObject({
      method: "PUT",
      path,
      body: withTypeMeta(resource, object),
      signal: options.signal,
    });
  }

  async patch<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    patch: unknown,
    options: PatchOptions,
  ): Promise<Stored<T>> {
    const place = { ...key, subresource: options.subresource };
    return this.#requestObject({
      method: "PATCH",
      path: `${resourcePath(resource, place)}${writeQuery(options)}`,
      body: patch,
      contentType: PATCH_MEDIA_TYPES[options.type],
      signal: options.signal,
    });
  }

  async delete<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    options: DeleteOptions = {},
  ): Promise<void> {
    const { signal, condition, preconditions: expected, ...body } = options;
    let preconditions = expected;
    if (condition) {
      // Kubernetes' deletion does not support conditions, so the status is patched first.
      const { uid, resourceVersion } = expected ?? {};
      const patch = { metadata: { uid, resourceVersion }, status: { conditions: [condition] } };
      const how = { type: "strategic-merge", subresource: "status", signal } as const;
      const { metadata } = await this.patch(resource, key, patch, how);
      if (resourceVersion) preconditions = { uid, resourceVersion: metadata.resourceVersion };
    }
    await this.#connection.json({
      method: "DELETE",
      path: resourcePath(resource, key),
      body: { kind: "DeleteOptions", apiVersion: "v1", preconditions, ...body },
      signal,
    });
  }

  async createSubresource<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    subresource: string,
    body: KubeObject,
    options: WriteOptions = {},
  ): Promise<KubeObject> {
    const path = `${resourcePath(resource, { ...key, subresource })}${writeQuery(options)}`;
    return this.#requestObject({ method: "POST", path, body, signal: options.signal });
  }

  async resources(options: RequestOptions = {}): Promise<readonly Resource[]> {
    const { signal } = options;
    const groups = (await this.#connection.json({ method: "GET", path: "/apis", signal })) as {
      // The response is a meta/v1 APIGroupList.
      groups?: readonly { versions: readonly { groupVersion: string }[] }[];
    };
    const versions = [
      "v1",
      ...(groups.groups ?? []).flatMap((group) =>
        group.versions.map(({ groupVersion }) => groupVersion),
      ),
    ];
    const lists = await Promise.all(versions.map((version) => this.#resourceList(version, signal)));
    // Some resources do not exist in the preferred version of their group.
    return preferredVersions(lists.flat());
  }

  async otherResources({ signal }: RequestOptions = {}): Promise<OtherResources> {
    const { items } = await this.list(API_SERVICES, { signal });
    const failures: Record<string, string> = {};
    const lists = items.map(async ({ spec: { service, group, version } = {} }) => {
      if (!service) return [];
      const place = `${group}/${version}`;
      try {
        return await this.#resourceList(place, signal, DELETABLE);
      } catch (error) {
        signal?.throwIfAborted();
        failures[place] = errorText(error);
        return [];
      }
    });
    return { resources: (await Promise.all(lists)).flat(), failures };
  }

  close(): Promise<void> {
    this.#connection.close();
    return Promise.resolve();
  }

  async #resourceList(
    groupVersion: string,
    signal: AbortSignal | undefined,
    wanted = WALKED,
  ): Promise<Resource[]> {
    const path = groupVersion === "v1" ? "/api/v1" : `/apis/${groupVersion}`;
    const list = (await this.#connection.json({ method: "GET", path, signal })) as {
      // The response is a meta/v1 APIResourceList.
      resources?: readonly { name: string; kind: string; namespaced: boolean; verbs: string[] }[];
    };
    const [group = "", version = ""] = groupVersion.includes("/")
      ? groupVersion.split("/")
      : ["", groupVersion];
    return (list.resources ?? [])
      .filter(
        ({ name, verbs }) => !name.includes("/") && wanted.every((verb) => verbs.includes(verb)),
      )
      .map(({ name, kind, namespaced }) => ({ group, version, resource: name, kind, namespaced }));
  }

  async #requestObject<T extends KubeObject>(
    request: Parameters<RestConnection["json"]>[0],
  ): Promise<Stored<T>> {
    // The response to an object's path is an object of this resource.
    const onWarning = request.method === "GET" ? undefined : this.#onWarning;
    return (await this.#connection.json({ ...request, onWarning })) as Stored<T>;
  }
}

/** Verbs that a resource must support for namespace deletion and garbage collection. */
const WALKED = ["list", "watch", "delete"];
const DELETABLE = ["list", "delete"];

function writeQuery({
  fieldManager,
  dryRun,
  force,
}: WriteOptions & { force?: boolean | undefined }): string {
  return queryText({ fieldManager, dryRun: dryRun ? "All" : undefined, force: force || undefined });
}

/** Adds the type, which callers may omit. */
function withTypeMeta(resource: Resource, object: KubeObject): KubeObject {
  return {
    ...object,
    apiVersion: object.apiVersion ?? apiVersionOf(resource),
    kind: object.kind ?? resource.kind,
  };
}
