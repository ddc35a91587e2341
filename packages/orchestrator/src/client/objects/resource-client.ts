/** A client for the objects of one kind. Objects are identified by name; the namespace is optional. */
import type { KubeObject, ObjectKey, Resource } from "@sagong/api";
import {
  checkOptions,
  checkSelectors,
  checkString,
  type Clock,
  type OptionNames,
} from "@sagong/base";
import type { DeleteOptions, ObjectClient, PatchType } from "@sagong/client";
import {
  startInformer,
  type InformerOptions,
  type LiveObjects,
  type Selection,
} from "./informer.ts";

/** Options of every call on one object. */
export interface ObjectOptions {
  /** Default: the client's namespace. */
  readonly namespace?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Options of calls that write an object. */
export interface ObjectWriteOptions extends ObjectOptions {
  /** Writes only this subresource: `status` or `scale`. */
  readonly subresource?: string | undefined;
  /** Only checks the change, without writing it. */
  readonly dryRun?: boolean | undefined;
}

/** Options of `patch()`. */
export interface ObjectPatchOptions extends ObjectWriteOptions {
  /** Default: `strategic-merge`, like `kubectl patch`. Custom resources need `merge`. */
  readonly type?: PatchType | undefined;
}

/** Options of `delete()`. */
export interface ObjectDeleteOptions extends ObjectOptions {
  readonly gracePeriodSeconds?: number | undefined;
  readonly propagationPolicy?: DeleteOptions["propagationPolicy"];
}

/**
 * Reads and writes objects of one kind. A call that the server refuses rejects with `ApiError`. The
 * error's `reason` is the Kubernetes reason: `NotFound`, `Conflict`, `Invalid` …
 */
export interface ResourceClient<T extends KubeObject> {
  /** Rejects with `NotFound` if the object does not exist. */
  get(name: string, options?: ObjectOptions): Promise<T>;
  /** Lists all objects, or only the objects that the options select. */
  list(options?: Selection & { readonly signal?: AbortSignal }): Promise<readonly T[]>;
  /** Resolves with the created object, including the defaults that the server added. */
  create(object: T, options?: Omit<ObjectWriteOptions, "subresource">): Promise<T>;
  /** Replaces the object. Rejects with `Conflict` if it was changed since it was read. */
  update(object: T, options?: ObjectWriteOptions): Promise<T>;
  /** Changes some fields: `patch("web", { spec: { replicas: 3 } })`. */
  patch(name: string, patch: object, options?: ObjectPatchOptions): Promise<T>;
  /** Resolves when the deletion is accepted. A pod may need more time to end. */
  delete(name: string, options?: ObjectDeleteOptions): Promise<void>;
  /** Creates a local cache of the objects and keeps it up to date. */
  informer(options?: InformerOptions): Promise<LiveObjects<T>>;
}

export interface ResourceClientDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly namespace: string;
}

const SELECTION: OptionNames<Selection> = {
  namespace: true,
  labelSelector: true,
  fieldSelector: true,
};

export class TypedResourceClient<T extends KubeObject> implements ResourceClient<T> {
  readonly #resource: Resource<T>;
  readonly #dependencies: ResourceClientDependencies;

  constructor(resource: Resource<T>, dependencies: ResourceClientDependencies) {
    this.#resource = resource;
    this.#dependencies = dependencies;
  }

  async get(name: string, { namespace, signal }: ObjectOptions = {}): Promise<T> {
    return this.#client.get(this.#resource, this.#key(name, namespace), { signal });
  }

  async list(options: Selection & { readonly signal?: AbortSignal } = {}): Promise<readonly T[]> {
    return (await this.#client.list(this.#resource, this.#select("list()", options))).items;
  }

  create(object: T, { namespace, ...options }: ObjectWriteOptions = {}): Promise<T> {
    return this.#client.create(
      this.#resource,
      this.#withObjectNamespace(object, namespace),
      options,
    );
  }

  update(object: T, { namespace, ...options }: ObjectWriteOptions = {}): Promise<T> {
    return this.#client.update(
      this.#resource,
      this.#withObjectNamespace(object, namespace),
      options,
    );
  }

  async patch(
    name: string,
    patch: object,
    { namespace, type = "strategic-merge", ...options }: ObjectPatchOptions = {},
  ): Promise<T> {
    const key = this.#key(name, namespace);
    return this.#client.patch(this.#resource, key, patch, { type, ...options });
  }

  async delete(name: string, { namespace, ...options }: ObjectDeleteOptions = {}): Promise<void> {
    return this.#client.delete(this.#resource, this.#key(name, namespace), options);
  }

  async informer(options: InformerOptions = {}): Promise<LiveObjects<T>> {
    return startInformer(this.#resource, this.#select("informer()", options), this.#dependencies);
  }

  get #client(): ObjectClient {
    return this.#dependencies.client;
  }

  #place(namespace: string | undefined): string | undefined {
    return this.#resource.namespaced ? (namespace ?? this.#dependencies.namespace) : undefined;
  }

  #key(name: string, namespace: string | undefined): ObjectKey {
    // The path of such a name is that of all objects of the kind, or of their namespace.
    if (["", ".", ".."].includes(checkString("name", name))) {
      throw new TypeError(`name is "${name}", expected the name of a ${this.#resource.kind}`);
    }
    return { name, namespace: this.#place(namespace) };
  }

  #select<O extends Selection>(caller: string, options: O): O {
    if (typeof options !== "object" || "selector" in options) {
      throw new TypeError(`${caller}: expected options such as { labelSelector: "app=web" }`);
    }
    checkOptions<Selection>(caller, options, SELECTION);
    checkSelectors(caller, options);
    return { ...options, namespace: this.#place(options.namespace) };
  }

  /** Sets the namespace: from the call's options, else from the object, else from the client. */
  #withObjectNamespace(object: T, namespace: string | undefined): T {
    const { metadata } = object;
    return {
      ...object,
      metadata: { ...metadata, namespace: this.#place(namespace ?? metadata.namespace) },
    };
  }
}
