/**
 * An `ObjectClient` for Sagong's gRPC object service, used by components in processes of their own.
 * It has one connection, which is restored after a failure. The client certificate identifies the
 * user.
 *
 * Reads are retried while the server is unreachable. Writes are not, because a write may have taken
 * effect even if its response was lost.
 */
import {
  ApiError,
  type KubeObject,
  LEASES,
  type ObjectKey,
  type ObjectList,
  type Resource,
  type Stored,
  type WatchEvent,
} from "@sagong/api";
import {
  CreateObjectRequest,
  CreateSubresourceRequest,
  DeleteObjectRequest,
  GetObjectRequest,
  ListObjectsRequest,
  type ObjectResponse,
  ObjectService,
  PatchKind,
  PatchObjectRequest,
  ResourcesRequest,
  UpdateObjectRequest,
  WatchObjectsRequest,
} from "@sagong/api/gen/grpc/object";
import { type Clock, delay, backoffMs, omitUndefined } from "@sagong/base";
import {
  type CallOptions,
  type Channel,
  createChannel,
  type Metadata,
  type MethodDescriptor,
  RpcError,
  StatusCode,
} from "@sagong/rpc";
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
} from "../object-client.ts";
import { fromJsonBytes, toJsonBytes } from "./json-bytes.ts";
import {
  toObjectName,
  toResourceName,
  objectOf,
  watchEventOf,
  writeOptionFields,
} from "./object-messages.ts";
import { apiErrorOf } from "./status-trailer.ts";
import { type Write, WriteBatches } from "./write-batches.ts";

export interface GrpcObjectClientOptions {
  /** `https://host:port` of an API server's object service. */
  readonly endpoint: string;
  /** The cluster's CA and the client certificate, as PEM. */
  readonly tls: {
    readonly ca: string;
    readonly cert: string;
    readonly key: string;
    /** If set, called for each connection. Its result replaces `cert` and `key`. */
    readonly current?: (() => { readonly cert: string; readonly key: string }) | undefined;
  };
}

/** Throws `TypeError` if the endpoint is not a URL. Connection errors only appear with the first call. */
export function createGrpcObjectClient(
  { endpoint, tls }: GrpcObjectClientOptions,
  { clock }: { readonly clock: Clock },
): GrpcObjectClient {
  const channel = createChannel({ endpoint, tls, maxResponseBytes: MAX_MESSAGE_BYTES });
  return new GrpcObjectClient(channel, { endpoint, clock });
}

/**
 * Maximum size of a message. Leaves room for a 3 MiB object, plus the 1 MiB parts and batches that
 * the server sends.
 */
const MAX_MESSAGE_BYTES = 8 * 1024 * 1024;
/** kube-apiserver's limit for requests other than watches. */
const REQUEST_TIMEOUT_MS = 60_000;
/**
 * The retries take 100 + 200 + 400 + 800 ms, which is longer than a server needs for a restart on
 * the same port.
 */
const MAX_READ_ATTEMPTS = 5;
const RETRY_FIRST_MS = 100;

const PATCH_KINDS: Readonly<Record<PatchOptions["type"], number>> = {
  json: PatchKind.JSON,
  merge: PatchKind.MERGE,
  "strategic-merge": PatchKind.STRATEGIC_MERGE,
  apply: PatchKind.APPLY,
};

export class GrpcObjectClient implements ObjectClient {
  readonly #channel: Channel;
  readonly #writes: WriteBatches;
  readonly #heartbeats: WriteBatches;
  readonly #clock: Clock;
  readonly #endpoint: string;
  /** Names the impersonated user; empty without impersonation. */
  readonly #metadata: Metadata;

  constructor(
    channel: Channel,
    {
      endpoint,
      clock,
      metadata = {},
    }: { readonly endpoint: string; readonly clock: Clock; readonly metadata?: Metadata },
  ) {
    this.#channel = channel;
    this.#metadata = metadata;
    this.#writes = new WriteBatches(channel);
    this.#heartbeats = new WriteBatches(channel);
    this.#endpoint = endpoint;
    this.#clock = clock;
  }

  /** A client that impersonates the user over the same connection. It closes together with this one. */
  actingFor(user: string): ObjectClient {
    return new GrpcObjectClient(this.#channel, {
      endpoint: this.#endpoint,
      clock: this.#clock,
      metadata: { "impersonate-user": user },
    });
  }

  async get<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    options: RequestOptions = {},
  ): Promise<Stored<T>> {
    const request = GetObjectRequest.create({
      resource: toResourceName(resource),
      key: toObjectName(key),
    });
    const call = (): Promise<ObjectResponse> =>
      this.#unary(ObjectService.methods.get, request, options);
    return objectOf((await this.#read(call, options)).object);
  }

  list<T extends KubeObject>(
    resource: Resource<T>,
    options: ListOptions = {},
  ): Promise<ObjectList<Stored<T>>> {
    const { signal: _signal, ...query } = options;
    const request = ListObjectsRequest.create({
      resource: toResourceName(resource),
      ...omitUndefined(query),
    });
    return this.#read(() => this.#list<T>(request, options), options);
  }

  async #list<T extends KubeObject>(
    request: ListObjectsRequest,
    options: RequestOptions,
  ): Promise<ObjectList<Stored<T>>> {
    const { list } = ObjectService.methods;
    const items: Stored<T>[] = [];
    let head: unknown;
    try {
      for await (const part of this.#channel.serverStream(
        list,
        request,
        this.#callOptions(options),
      )) {
        for (const item of part.items) items.push(fromJsonBytes(item, "item") as Stored<T>); // The resource determines the type.
        if (part.head.length > 0) head = fromJsonBytes(part.head, "head");
      }
    } catch (error) {
      options.signal?.throwIfAborted();
      throw this.#translateError(error);
    }
    if (head === undefined) throw new ApiError("InternalError", "Cannot list: the list has no end");
    return { ...(head as Omit<ObjectList<Stored<T>>, "items">), items }; // The service sends the fields of a list.
  }

  async *watch<T extends KubeObject>(
    resource: Resource<T>,
    options: WatchOptions = {},
  ): AsyncGenerator<WatchEvent<Stored<T>>> {
    const { signal, ...query } = options;
    if (signal?.aborted) return;
    const request = WatchObjectsRequest.create({
      resource: toResourceName(resource),
      ...omitUndefined(query),
    });
    const { watch } = ObjectService.methods;
    let hasBegun = false;
    try {
      const batches = this.#channel.serverStream(watch, request, {
        metadata: this.#metadata,
        ...(signal ? { signal } : {}),
      });
      for await (const { events } of batches) {
        hasBegun = true;
        for (const event of events) {
          if (signal?.aborted) return;
          yield watchEventOf<Stored<T>>(event);
        }
      }
    } catch (error) {
      if (signal?.aborted) return;
      // A server that stops or crashes ends its watches.
      if (hasBegun && isStreamInterrupted(error)) return;
      throw this.#translateError(error);
    }
  }

  async create<T extends KubeObject>(
    resource: Resource<T>,
    object: T,
    options: CreateOptions = {},
  ): Promise<Stored<T>> {
    const request = CreateObjectRequest.create({
      resource: toResourceName(resource),
      object: toJsonBytes(object),
      isUnread: options.isUnread === true,
      ...writeOptionFields(options),
    });
    const answer = await this.#write(resource, { kind: "create", value: request }, options);
    // The answer is empty if the caller ignores the result.
    return answer.length === 0 ? (object as Stored<T>) : objectOf(answer);
  }

  async update<T extends KubeObject>(
    resource: Resource<T>,
    object: T,
    options: UpdateOptions = {},
  ): Promise<Stored<T>> {
    const request = UpdateObjectRequest.create({
      resource: toResourceName(resource),
      object: toJsonBytes(object),
      subresource: options.subresource ?? "",
      ...writeOptionFields(options),
    });
    return objectOf(await this.#write(resource, { kind: "update", value: request }, options));
  }

  async patch<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    patch: unknown,
    options: PatchOptions,
  ): Promise<Stored<T>> {
    const request = PatchObjectRequest.create({
      resource: toResourceName(resource),
      key: toObjectName(key),
      kind: PATCH_KINDS[options.type],
      patch: toJsonBytes(patch ?? null),
      force: options.force ?? false,
      subresource: options.subresource ?? "",
      ...writeOptionFields(options),
    });
    return objectOf(await this.#write(resource, { kind: "patch", value: request }, options));
  }

  async delete<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    options: DeleteOptions = {},
  ): Promise<void> {
    const request = DeleteObjectRequest.create({
      resource: toResourceName(resource),
      key: toObjectName(key),
      gracePeriodSeconds: options.gracePeriodSeconds,
      propagationPolicy: options.propagationPolicy ?? "",
      preconditionUid: options.preconditions?.uid ?? "",
      preconditionResourceVersion: options.preconditions?.resourceVersion ?? "",
      ...(options.condition ? { condition: toJsonBytes(options.condition) } : {}),
    });
    await this.#write(resource, { kind: "delete", value: request }, options);
  }

  async createSubresource<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
    subresource: string,
    body: KubeObject,
    options: WriteOptions = {},
  ): Promise<KubeObject> {
    const request = CreateSubresourceRequest.create({
      resource: toResourceName(resource),
      key: toObjectName(key),
      subresource,
      body: toJsonBytes(body),
      ...writeOptionFields(options),
    });
    const write = { kind: "createSubresource", value: request } as const;
    return objectOf(await this.#write(resource, write, options));
  }

  async resources(options: RequestOptions = {}): Promise<readonly Resource[]> {
    const request = ResourcesRequest.create();
    const { resources } = await this.#read(
      () => this.#unary(ObjectService.methods.resources, request, options),
      options,
    );
    return resources;
  }

  async otherResources(options: RequestOptions = {}): Promise<OtherResources> {
    const request = ResourcesRequest.create({ ofOthers: true });
    const { resources, failures } = await this.#read(
      () => this.#unary(ObjectService.methods.resources, request, options),
      options,
    );
    const reasons = failures.map(({ name, reason }) => [name, reason] as const);
    return { resources, failures: Object.fromEntries(reasons) };
  }

  close(): Promise<void> {
    return this.#channel.close();
  }

  /** Calls `call`, and retries while the server is unreachable. Rejects with `ApiError` or the signal's reason. */
  async #read<T>(call: () => Promise<T>, { signal }: RequestOptions): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await call();
      } catch (error) {
        if (!(error instanceof UnreachableError) || attempt >= MAX_READ_ATTEMPTS) throw error;
      }
      await delay(this.#clock, backoffMs({ firstMs: RETRY_FIRST_MS }, attempt), signal);
    }
  }

  /**
   * Writes without a retry. Leases never wait behind other writes, because they must be renewed in
   * time even under load. Only the patches of many nodes' leases share a call.
   */
  async #write(resource: Resource, write: Write, options: RequestOptions): Promise<Uint8Array> {
    const call = this.#callOptions(options);
    try {
      if (resource.group !== LEASES.group) return await this.#writes.write(write, call);
      return await this.#heartbeats[write.kind === "patch" ? "write" : "writeNow"](write, call);
    } catch (error) {
      options.signal?.throwIfAborted();
      throw this.#translateError(error);
    }
  }

  /** Calls a method without a retry. Rejects with `ApiError` or the signal's reason. */
  async #unary<Request, Answer>(
    method: MethodDescriptor<Request, Answer, "unary">,
    request: Request,
    options: RequestOptions,
  ): Promise<Answer> {
    try {
      return await this.#channel.unary(method, request, this.#callOptions(options));
    } catch (error) {
      options.signal?.throwIfAborted();
      throw this.#translateError(error);
    }
  }

  #callOptions({ signal }: RequestOptions): CallOptions {
    const options = { timeoutMs: REQUEST_TIMEOUT_MS, metadata: this.#metadata };
    return signal ? { signal, ...options } : options;
  }

  /**
   * Returns the server's own error, or a Kubernetes error that describes the connection failure.
   */
  #translateError(error: unknown): unknown {
    if (!(error instanceof RpcError)) return error;
    const refused = apiErrorOf(error);
    if (refused) return refused;
    const where = `the API server at ${this.#endpoint}`;
    switch (error.code) {
      case StatusCode.unavailable:
        return new UnreachableError(`Cannot reach ${where}: ${error.message}`);
      case StatusCode.deadlineExceeded:
        return new ApiError("Timeout", `No answer in time from ${where}: ${error.message}`);
      case StatusCode.resourceExhausted:
        return new ApiError(
          "RequestEntityTooLarge",
          `Request to ${where} failed: ${error.message}`,
        );
      case StatusCode.unimplemented:
        return new ApiError("NotImplemented", `Request to ${where} failed: ${error.message}`);
      default:
        return new ApiError("InternalError", `Request to ${where} failed: ${error.message}`);
    }
  }
}

/** The server was unreachable, or the connection broke before its response. */
class UnreachableError extends ApiError {
  constructor(message: string) {
    super("ServiceUnavailable", message);
  }
}

const BROKEN_CODES: readonly StatusCode[] = [
  StatusCode.unavailable,
  StatusCode.cancelled,
  StatusCode.internal, // The code that grpc-js uses for a stream that was reset.
];

/**
 * Whether a stream ended because the server is shutting down or the connection was lost, and not
 * with an API error.
 */
function isStreamInterrupted(error: unknown): boolean {
  return (
    error instanceof RpcError &&
    BROKEN_CODES.includes(error.code) &&
    apiErrorOf(error) === undefined
  );
}
