/**
 * An `ObjectClient` for one user that checks every call with the authorizer. It serves components
 * in the API server's process and clients of the object service.
 */
import type {
  AccessAttributes,
  KubeObject,
  ObjectKey,
  ObjectList,
  Resource,
  ResourceCatalogue,
  Stored,
  User,
  WatchEvent,
} from "@sagong/api";
import { type Authorizer, requireAccess } from "@sagong/api/access";
import { requiredValueOf } from "@sagong/api/selectors";
import type {
  CreateOptions,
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

type AccessTarget = Pick<AccessAttributes, "name" | "namespace"> & {
  readonly subresource?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly labelSelector?: string | undefined;
};

export interface AuthorizedClientDependencies {
  readonly user: User;
  readonly authorizer: Authorizer;
  readonly catalogue: ResourceCatalogue;
}

export class AuthorizedClient implements ObjectClient {
  readonly #client: ObjectClient;
  readonly #dependencies: AuthorizedClientDependencies;

  /** `client` already acts for the user. */
  constructor(client: ObjectClient, dependencies: AuthorizedClientDependencies) {
    this.#client = client;
    this.#dependencies = dependencies;
  }

  async get<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    options?: RequestOptions,
  ): Promise<Stored<T>> {
    await this.#authorize("get", resource, key);
    return this.#client.get(resource, key, options);
  }

  async list<T extends KubeObject>(
    resource: Resource<T>,
    options: ListOptions = {},
  ): Promise<ObjectList<Stored<T>>> {
    await this.#authorize("list", resource, selectionAttributes(options));
    return this.#client.list(resource, options);
  }

  watch<T extends KubeObject>(
    resource: Resource<T>,
    options: WatchOptions = {},
  ): AsyncIterable<WatchEvent<Stored<T>>> {
    try {
      const admitted = this.#authorize("watch", resource, selectionAttributes(options));
      const events = this.#client.watch(resource, options);
      return admitted ? yieldAfter(admitted, events) : events;
    } catch (error) {
      return failingStream(error);
    }
  }

  async create<T extends KubeObject>(
    resource: Resource<T>,
    object: T,
    options?: CreateOptions,
  ): Promise<Stored<T>> {
    await this.#authorize("create", resource, { namespace: object.metadata.namespace });
    return this.#client.create(resource, object, options);
  }

  async update<T extends KubeObject>(
    resource: Resource<T>,
    object: T,
    options: UpdateOptions = {},
  ): Promise<Stored<T>> {
    const { namespace, name } = object.metadata;
    const { subresource } = options;
    await this.#authorize("update", resource, { namespace, name, subresource });
    return this.#client.update(resource, object, options);
  }

  async patch<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    patch: unknown,
    options: PatchOptions,
  ): Promise<Stored<T>> {
    await this.#authorize("patch", resource, { ...key, subresource: options.subresource });
    return this.#client.patch(resource, key, patch, options);
  }

  async delete<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    options: DeleteOptions = {},
  ): Promise<void> {
    await this.#authorize("delete", resource, key);
    // The condition is written to the object's status before the deletion.
    if (options.condition)
      await this.#authorize("patch", resource, { ...key, subresource: "status" });
    return this.#client.delete(resource, key, options);
  }

  async createSubresource<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    subresource: string,
    body: KubeObject,
    options?: WriteOptions,
  ): Promise<KubeObject> {
    await this.#authorize("create", resource, { ...key, subresource });
    return this.#client.createSubresource(resource, key, subresource, body, options);
  }

  /** Every authenticated user may see the available resources. */
  resources(options?: RequestOptions): Promise<readonly Resource[]> {
    return this.#client.resources(options);
  }

  otherResources(options?: RequestOptions): Promise<OtherResources> {
    return this.#client.otherResources(options);
  }

  close(): Promise<void> {
    return this.#client.close();
  }

  #authorize(verb: string, asked: Resource, about: AccessTarget): void | Promise<void> {
    const { user, authorizer, catalogue } = this.#dependencies;
    const { group, version, resource } = asked;
    const { subresource, namespace, ...rest } = about;
    // Cluster-scoped resources are checked without a namespace. Otherwise rights in a namespace
    // would apply to them.
    const isOfCluster = catalogue.find(asked)?.namespaced === false;
    return requireAccess(authorizer, user, {
      ...rest,
      verb,
      group,
      version,
      resource: subresource ? `${resource}/${subresource}` : resource,
      namespace: isOfCluster ? undefined : namespace,
    });
  }
}

function selectionAttributes({
  namespace,
  fieldSelector = "",
  labelSelector,
}: ListOptions): AccessTarget {
  const name = requiredValueOf(fieldSelector, "metadata.name");
  return { namespace, name, fieldSelector, labelSelector };
}

async function* yieldAfter<T>(
  admitted: Promise<void>,
  events: AsyncIterable<T>,
): AsyncGenerator<T> {
  await admitted;
  yield* events;
}

// oxlint-disable-next-line require-yield -- It throws before the first value.
async function* failingStream<T>(error: unknown): AsyncGenerator<T> {
  throw error;
}
