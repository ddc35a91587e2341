/** Reads from a cluster what `judgeDataLoss` needs. Each list and object is read once. */
import {
  apiVersionOf,
  ifFound,
  ignoreApiError,
  isApiError,
  type KubeObject,
  NAMESPACES,
  type ObjectKey,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type Resource,
  VOLUME_SNAPSHOT_CONTENTS,
  VOLUME_SNAPSHOTS,
} from "@sagong/api";
import {
  type DataHolder,
  type DataLoss,
  type DataWrite,
  judgeDataLoss,
  type KindReference,
} from "./judge-data-loss.ts";

export interface DataSource {
  readonly calls: {
    get(resource: Resource, key: ObjectKey): Promise<KubeObject>;
    list(
      resource: Resource,
      options: { readonly namespace?: string | undefined },
    ): Promise<{ readonly items: readonly KubeObject[] }>;
  };
  readonly resources: { byKind(apiVersion: string, kind: string): Resource | undefined };
}

export class DataLossReader {
  readonly #source: DataSource;
  readonly #lists = new Map<string, Promise<readonly DataHolder[]>>();
  readonly #objects = new Map<string, Promise<KubeObject | undefined>>();

  constructor(source: DataSource) {
    this.#source = source;
  }

  /** Undefined if the user may not read the claims or their owners. */
  async find(
    writes: readonly DataWrite[],
    { isPartial = false }: { readonly isPartial?: boolean } = {},
  ): Promise<readonly DataLoss[] | undefined> {
    if (writes.length === 0) return [];
    const named = new Set(
      writes.map(({ resource, key }) =>
        resource.kind === NAMESPACES.kind ? key.name : key.namespace || undefined,
      ),
    );
    // An object outside of namespaces can own claims in all of them.
    const namespaces = named.has(undefined) ? [undefined] : [...named];
    try {
      const lists = await Promise.all([
        ...namespaces.map((one) => this.#list(PERSISTENT_VOLUME_CLAIMS, one)),
        ...namespaces.map((one) => this.#listIfAllowed(VOLUME_SNAPSHOTS, one)),
        this.#listIfAllowed(PERSISTENT_VOLUMES),
        this.#listIfAllowed(VOLUME_SNAPSHOT_CONTENTS),
      ]);
      const read = (kind: KindReference, key: ObjectKey): Promise<KubeObject | undefined> =>
        this.#read(kind, key);
      return await judgeDataLoss({ writes, holders: lists.flat(), read, isPartial });
    } catch (error) {
      if (isApiError(error, "Forbidden")) return undefined;
      throw error;
    }
  }

  #list(resource: Resource, namespace?: string): Promise<readonly DataHolder[]> {
    const id = `${resource.resource} ${namespace}`;
    return this.#lists.getOrInsertComputed(id, () =>
      this.#source.calls
        .list(resource, { namespace })
        .then(({ items }) => items.map((object) => ({ resource, object }))),
    );
  }

  /** A member of a team sees no volumes, and many clusters have no snapshots. */
  async #listIfAllowed(resource: Resource, namespace?: string): Promise<readonly DataHolder[]> {
    if (!this.#source.resources.byKind(apiVersionOf(resource), resource.kind)) return [];
    return (await ignoreApiError(this.#list(resource, namespace), "Forbidden")) ?? [];
  }

  async #read(
    { apiVersion, kind }: KindReference,
    { namespace, name }: ObjectKey,
  ): Promise<KubeObject | undefined> {
    const resource = this.#source.resources.byKind(apiVersion, kind);
    if (!resource) return undefined;
    const key = resource.namespaced === false ? { name } : { namespace, name };
    const id = [apiVersion, kind, key.namespace, name].join(" ");
    return this.#objects.getOrInsertComputed(id, () =>
      ifFound(this.#source.calls.get(resource, key)),
    );
  }
}
