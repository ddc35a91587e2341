/**
 * The current state of the cluster. A restored object may refer to objects that are gone, or use
 * values that are taken.
 */
import {
  ifFound,
  isApiError,
  type KubeObject,
  NAMESPACES,
  type ObjectKey,
  type Resource,
} from "@sagong/api";
import type { ObjectSession } from "../object-session.ts";

export class CurrentObjects {
  readonly #session: ObjectSession;
  readonly #planned: readonly KubeObject[];
  readonly #lists = new Map<string, Promise<readonly KubeObject[]>>();

  /** `planned` are the past objects that are restored together. */
  constructor(session: ObjectSession, planned: readonly KubeObject[] = []) {
    this.#session = session;
    this.#planned = planned;
  }

  /** Undefined if the object is gone. */
  get<T extends KubeObject>(resource: Resource<T>, key: ObjectKey): Promise<T | undefined> {
    const { namespace, name } = key;
    const place = resource.namespaced === false ? { name } : { namespace, name };
    // The cast is safe, because the resource determines the type.
    return ifFound(this.#session.calls.get(resource, place)) as Promise<T | undefined>;
  }

  /** Whether the object exists or will be restored. */
  async has(resource: Resource, { namespace, name }: ObjectKey): Promise<boolean> {
    const isPlanned = this.#planned.some(
      ({ kind, metadata }) =>
        kind === resource.kind && metadata.name === name && metadata.namespace === namespace,
    );
    return isPlanned || (await this.get(resource, { namespace, name })) !== undefined;
  }

  /** Whether a namespace exists and is not being deleted, or will be restored. True if the user may not look. */
  async hasNamespace(name: string): Promise<boolean> {
    const isIt = ({ kind, metadata }: KubeObject): boolean =>
      kind === NAMESPACES.kind && metadata.name === name;
    if (this.#planned.some(isIt)) return true;
    const found = await unlessForbidden(this.get(NAMESPACES, { name }), { metadata: {} });
    return found !== undefined && found.metadata.deletionTimestamp === undefined;
  }

  /** Whether the object with this former uid will be restored. */
  isPlanned(uid: string): boolean {
    return this.#planned.some(({ metadata }) => metadata.uid === uid);
  }

  /** Undefined if the object or its kind is gone. */
  async byKind(
    { apiVersion, kind }: { readonly apiVersion: string; readonly kind: string },
    key: ObjectKey,
  ): Promise<KubeObject | undefined> {
    const resource = this.#session.resources.byKind(apiVersion, kind);
    return resource && this.get(resource, key);
  }

  /** Objects of all namespaces, read only once. Empty if the user may not list them. */
  list<T extends KubeObject>(resource: Resource<T>): Promise<readonly T[]> {
    const known = this.#lists.get(resource.resource);
    const list = async (): Promise<readonly KubeObject[]> =>
      (await this.#session.calls.list(resource)).items;
    const read = known ?? unlessForbidden(list(), []);
    this.#lists.set(resource.resource, read);
    return read as Promise<readonly T[]>; // The resource determines the type.
  }
}

/** The server checks the write anyway, so a user with rights in one namespace can do without these reads. */
async function unlessForbidden<T>(read: Promise<T>, otherwise: T): Promise<T> {
  try {
    return await read;
  } catch (error) {
    if (isApiError(error, "Forbidden")) return otherwise;
    throw error;
  }
}
