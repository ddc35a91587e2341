/** The base of clients that check, record or disturb requests on their way to another client. */
import type { KubeObject, ObjectKey, ObjectList, Resource, Stored, WatchEvent } from "@sagong/api";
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
} from "./object-client.ts";

/** A request in the terms of authorization and audit. */
export interface ObjectRequest {
  readonly verb: "get" | "list" | "create" | "update" | "patch" | "delete";
  readonly resource: Resource;
  readonly namespace?: string | undefined;
  /** Undefined for a list, and for the creation of an object. */
  readonly name?: string | undefined;
  readonly subresource?: string | undefined;
  /** The body of a create or an update. */
  readonly object?: KubeObject;
  readonly patch?: unknown;
}

export type AnyOptions = Partial<ListOptions & PatchOptions & DeleteOptions>;
export type Forward<T, O> = (client: ObjectClient, options: O) => Promise<T>;

/** Passes each request for objects through `intercept`. Subclasses add watches and discovery. */
export abstract class InterceptingClient {
  get<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    options: RequestOptions = {},
  ): Promise<Stored<T>> {
    const request = { ...key, verb: "get", resource } as const;
    return this.intercept(request, options, (next, given) => next.get(resource, key, given));
  }

  list<T extends KubeObject>(
    resource: Resource<T>,
    options: ListOptions = {},
  ): Promise<ObjectList<Stored<T>>> {
    const request = { verb: "list", resource, namespace: options.namespace } as const;
    return this.intercept(request, options, (next, given) => next.list(resource, given));
  }

  create<T extends KubeObject>(
    resource: Resource<T>,
    object: T,
    options: CreateOptions = {},
  ): Promise<Stored<T>> {
    const { namespace } = object.metadata;
    const request = { verb: "create", resource, namespace, object } as const;
    return this.intercept(request, options, (next, given) => next.create(resource, object, given));
  }

  update<T extends KubeObject>(
    resource: Resource<T>,
    object: T,
    options: UpdateOptions = {},
  ): Promise<Stored<T>> {
    const { namespace, name } = object.metadata;
    const { subresource } = options;
    const request = { verb: "update", resource, namespace, name, subresource, object } as const;
    return this.intercept(request, options, (next, given) => next.update(resource, object, given));
  }

  patch<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    patch: unknown,
    options: PatchOptions,
  ): Promise<Stored<T>> {
    const { subresource } = options;
    const request = { ...key, verb: "patch", resource, subresource, patch } as const;
    return this.intercept(request, options, (next, given) =>
      next.patch(resource, key, patch, given),
    );
  }

  delete<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    options: DeleteOptions = {},
  ): Promise<void> {
    const request = { ...key, verb: "delete", resource } as const;
    return this.intercept(request, options, (next, given) => next.delete(resource, key, given));
  }

  createSubresource<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    subresource: string,
    object: KubeObject,
    options: WriteOptions = {},
  ): Promise<KubeObject> {
    const request = { ...key, verb: "create", resource, subresource, object } as const;
    return this.intercept(request, options, (next, given) =>
      next.createSubresource(resource, key, subresource, object, given),
    );
  }

  /** Handles one request. `forward` sends it with the given client and options. */
  protected abstract intercept<T, O extends AnyOptions>(
    request: ObjectRequest,
    options: O,
    forward: Forward<T, O>,
  ): Promise<T>;
}

/** Stands in front of one client, and passes on whatever a subclass does not override. */
export abstract class ClientWrapper extends InterceptingClient implements ObjectClient {
  protected readonly client: ObjectClient;

  constructor(client: ObjectClient) {
    super();
    this.client = client;
  }

  watch<T extends KubeObject>(
    resource: Resource<T>,
    options?: WatchOptions,
  ): AsyncIterable<WatchEvent<Stored<T>>> {
    return this.client.watch(resource, options);
  }

  resources(options?: RequestOptions): Promise<readonly Resource[]> {
    return this.discover(() => this.client.resources(options));
  }

  otherResources(options?: RequestOptions): Promise<OtherResources> {
    return this.discover(() => this.client.otherResources(options));
  }

  close(): Promise<void> {
    return this.client.close();
  }

  /** Handles a request for the served resources. */
  protected discover<T>(send: () => Promise<T>): Promise<T> {
    return send();
  }
}

/** Sends a request, and may observe or change its result. Discovery has the verb `get`. */
export type AroundRequest = <T>(send: () => Promise<T>, verb: ObjectRequest["verb"]) => Promise<T>;

/** A client that passes all requests through `around`, except for watches. */
export class WrappedClient extends ClientWrapper {
  readonly #around: AroundRequest;

  constructor(client: ObjectClient, around: AroundRequest) {
    super(client);
    this.#around = around;
  }

  protected override intercept<T, O extends AnyOptions>(
    { verb }: ObjectRequest,
    options: O,
    forward: Forward<T, O>,
  ): Promise<T> {
    return this.#around(() => forward(this.client, options), verb);
  }

  protected override discover<T>(send: () => Promise<T>): Promise<T> {
    return this.#around(send, "get");
  }
}
