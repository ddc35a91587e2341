/**
 * The gRPC object service, which provides `ObjectClient` to Sagong's components in other processes.
 * It is responsible for authentication, limits and encoding. The operations themselves are done by
 * the client of the back end.
 *
 * Each call acts as the user in the client certificate, or as another user whom that user may
 * impersonate.
 */
import {
  ApiError,
  badRequest,
  isApiError,
  type KubeObject,
  LEASES,
  NO_PAUSE,
  type ObjectKey,
  type Pause,
  type Resource,
  type User,
  type WatchEvent,
} from "@sagong/api";
import { userOfCertificate } from "@sagong/api/access";
import {
  type CreateObjectRequest,
  type CreateSubresourceRequest,
  type DeleteObjectRequest,
  DeleteObjectResponse,
  type GetObjectRequest,
  type ListObjectsPart,
  type ListObjectsRequest,
  ObjectResponse,
  ObjectService,
  type ObjectWrite,
  type PatchObjectRequest,
  ResourceName,
  type ResourcesRequest,
  ResourcesResponse,
  UnknownApi,
  type UpdateObjectRequest,
  type WatchObjectsBatch,
  type WatchObjectsRequest,
  WriteObjectAnswer,
  type WriteObjectsAnswers,
  type WriteObjectsRequest,
} from "@sagong/api/gen/grpc/object";
import { MAX_BATCH_WRITES } from "@sagong/api/limits";
import { errorText, type Logger } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { toJsonBytes, toObjectBytes, toRpcError } from "@sagong/client/grpc";
import {
  implement,
  type Metadata,
  type RpcError,
  type ServerCall,
  type ServiceImplementation,
} from "@sagong/rpc";
import type { Turns } from "../limits/turns.ts";
import type { ComponentMetrics } from "./component-metrics.ts";
import { EventEncodings } from "./event-encodings.ts";
import { splitListResponse } from "./list-parts.ts";
import {
  conditionOf,
  parseJsonField,
  keyOf,
  parseObjectField,
  patchTypeOf,
  propagationOf,
  resourceOf,
  writeOptions,
} from "./read-request.ts";
import { WatchBatches } from "./watch-batches.ts";
import { streamResponsesWhenReady } from "./write-answers.ts";
import { callEndedError, WriteLimiter } from "./write-window.ts";

export interface ObjectServiceOptions {
  /**
   * Returns a client that acts for the user and checks their rights. The metadata may name a user
   * to impersonate. Throws or rejects with `ApiError` if that is not allowed.
   */
  readonly clientFor: (user: User, metadata: Metadata) => ObjectClient | Promise<ObjectClient>;
  /** The size of a stored object. Undefined if finding the size would require a read. */
  readonly storedBytesOf?: (resource: Resource, key: ObjectKey) => number | undefined;
  readonly metrics?: ComponentMetrics;
}

/**
 * The limit for concurrent calls is the same as in the REST API. Watches have their own limit,
 * because they are long-running.
 */
const MAX_CALLS_IN_FLIGHT = 400;
const MAX_WATCHES = 10_000;
const RETRY_AFTER_SECONDS = 1;
/**
 * The size assumed for an object that is not cached. About 16 such writes can run concurrently in
 * one call.
 */
const UNKNOWN_OBJECT_BYTES = 64 * 1024;

const NO_TURNS: Turns = { pause: NO_PAUSE, pauseBatched: NO_PAUSE };

export function createObjectService(
  options: ObjectServiceOptions,
  { logger, turns = NO_TURNS }: { readonly logger: Logger; readonly turns?: Turns },
): ServiceImplementation {
  const server = new ObjectServer(options, logger, turns);
  return implement(ObjectService, {
    get: (request, call) =>
      server.handleUnary(call, (client) => server.get(request, client), isLeaseWrite(request)),
    list: (request, call) => server.list(request, call),
    watch: (request, call) => server.watch(request, call),
    create: (request, call) =>
      server.handleUnary(call, (client) => server.create(request, client, call)),
    update: (request, call) =>
      server.handleUnary(
        call,
        (client) => server.update(request, client, call),
        isLeaseWrite(request),
      ),
    patch: (request, call) =>
      server.handleUnary(call, (client) => server.patch(request, client, call)),
    delete: (request, call) =>
      server.handleUnary(call, (client) => server.delete(request, client, call)),
    createSubresource: (request, call) =>
      server.handleUnary(call, (client) => server.createSubresource(request, client, call)),
    write: (request, call) => server.write(request, call),
    resources: (request, call) =>
      server.handleUnary(call, (client) => server.resources(request, client)),
  });
}

class ObjectServer {
  readonly #options: ObjectServiceOptions;
  readonly #logger: Logger;
  readonly #pause: Pause;
  readonly #pauseBatched: Pause;
  readonly #encodings = new EventEncodings();
  #calls = 0;
  #watches = 0;

  constructor(options: ObjectServiceOptions, logger: Logger, turns: Turns) {
    this.#pause = turns.pause;
    this.#pauseBatched = turns.pauseBatched;
    this.#options = options;
    this.#logger = logger;
  }

  // ── Steps before and after each call ─────────────────────────────────────────────────────────

  /** Rejects only with `RpcError`. */
  async handleUnary<T>(
    call: ServerCall,
    answer: (client: ObjectClient) => Promise<T>,
    isUrgent = false,
  ): Promise<T> {
    try {
      const client = await this.#clientOf(call);
      this.#countCallOrReject(isUrgent);
      try {
        await this.#pause();
        return await answer(client);
      } finally {
        this.#calls--;
      }
    } catch (error) {
      throw this.#toRpcError(error === call.signal.reason ? callEndedError() : error);
    }
  }

  #clientOf(call: ServerCall): ObjectClient | Promise<ObjectClient> {
    const { clientFor, metrics } = this.#options;
    const sender = userOfCall(call);
    const client = clientFor(sender, call.metadata);
    if (!metrics) return client;
    return client instanceof Promise
      ? client.then((acting) => metrics.counted(acting, sender))
      : metrics.counted(client, sender);
  }

  #countCallOrReject(isUrgent = false): void {
    if (this.#calls >= MAX_CALLS_IN_FLIGHT && !isUrgent) throw tooManyRequestsError();
    this.#calls++;
  }

  async #encodeResponse(object: KubeObject): Promise<ObjectResponse> {
    await this.#pause();
    return ObjectResponse.create({ object: toObjectBytes(object) });
  }

  #toRpcError(error: unknown): RpcError {
    return toRpcError(this.#toApiError(error));
  }

  #toApiError(error: unknown): ApiError {
    if (isApiError(error)) return error;
    this.#logger.error("object call failed unexpectedly", {
      error: error instanceof Error ? (error.stack ?? error.message) : String(error),
    });
    return new ApiError("InternalError", `Internal error occurred: ${errorText(error)}`);
  }

  // ── Reads ────────────────────────────────────────────────────────────────────────────────────

  async get(request: GetObjectRequest, client: ObjectClient): Promise<ObjectResponse> {
    const resource = resourceOf(request.resource);
    const key = keyOf(request.key);
    return this.#encodeResponse(await client.get(resource, key));
  }

  async *list(request: ListObjectsRequest, call: ServerCall): AsyncGenerator<ListObjectsPart> {
    // The whole list is selected first, and then decoded and sent as fast as the client reads.
    const list = await this.handleUnary(call, async (client) => {
      const resource = resourceOf(request.resource);
      const { namespace, below } = request;
      const query = {
        namespace,
        labelSelector: request.labelSelector || undefined,
        fieldSelector: request.fieldSelector || undefined,
        resourceVersion: request.resourceVersion || undefined,
        limit: request.limit || undefined,
        continue: request.continue || undefined,
        below: below || undefined,
        metricLabelSelector: request.metricLabelSelector || undefined,
        isLazy: true, // See `ListQuery`.
      };
      return client.list(resource, query);
    });
    for (const part of splitListResponse(list)) {
      yield part;
      await this.#pause();
    }
  }

  watch(request: WatchObjectsRequest, call: ServerCall): AsyncIterable<WatchObjectsBatch> {
    try {
      const sender = userOfCall(call);
      const resource = resourceOf(request.resource);
      const { namespace } = request;
      if (this.#watches >= MAX_WATCHES) throw tooManyRequestsError();
      this.#watches++;
      const query = {
        namespace,
        labelSelector: request.labelSelector || undefined,
        fieldSelector: request.fieldSelector || undefined,
        resourceVersion: request.resourceVersion || undefined,
        sendInitialEvents: request.sendInitialEvents,
        allowWatchBookmarks: request.allowWatchBookmarks,
        timeoutSeconds: request.timeoutSeconds || undefined,
      };
      const start = async (signal: AbortSignal): Promise<AsyncIterable<WatchEvent>> =>
        (await this.#clientOf(call)).watch(resource, { ...query, signal });
      return new WatchBatches(start, {
        signal: call.signal,
        keepsObjects: request.keepsObjects,
        encode: this.#encodings.encode,
        sent: this.#options.metrics?.eventCounter(sender, resource),
        onEnd: () => this.#watches--,
        refusal: (error) => this.#toRpcError(error),
      });
    } catch (error) {
      throw this.#toRpcError(error);
    }
  }

  async resources(
    { ofOthers }: ResourcesRequest,
    client: ObjectClient,
  ): Promise<ResourcesResponse> {
    const { resources, failures } = ofOthers
      ? await client.otherResources()
      : { resources: await client.resources(), failures: {} };
    return ResourcesResponse.create({
      failures: Object.entries(failures).map(([name, reason]) =>
        UnknownApi.create({ name, reason }),
      ),
      resources: resources.map((resource) => ResourceName.create(resource)),
    });
  }

  // ── Writes ───────────────────────────────────────────────────────────────────────────────────

  async create(
    request: CreateObjectRequest,
    client: ObjectClient,
    call: ServerCall,
  ): Promise<ObjectResponse> {
    const resource = resourceOf(request.resource);
    const object = parseObjectField(request.object, "object");
    const created = await client.create(resource, object, writeOptions(request, call));
    return request.isUnread ? ObjectResponse.create() : this.#encodeResponse(created);
  }

  async update(
    request: UpdateObjectRequest,
    client: ObjectClient,
    call: ServerCall,
    parsed?: KubeObject,
  ): Promise<ObjectResponse> {
    const resource = resourceOf(request.resource);
    const object = parsed ?? parseObjectField(request.object, "object");
    const subresource = request.subresource || undefined;
    const options = { ...writeOptions(request, call), subresource };
    return this.#encodeResponse(await client.update(resource, object, options));
  }

  async patch(
    request: PatchObjectRequest,
    client: ObjectClient,
    call: ServerCall,
  ): Promise<ObjectResponse> {
    const resource = resourceOf(request.resource);
    const key = keyOf(request.key);
    const subresource = request.subresource || undefined;
    const patch = parseJsonField(request.patch, "patch");
    const { kind, force } = request;
    const options = { ...writeOptions(request, call), subresource, type: patchTypeOf(kind), force };
    return this.#encodeResponse(await client.patch(resource, key, patch, options));
  }

  async delete(
    request: DeleteObjectRequest,
    client: ObjectClient,
    call: ServerCall,
  ): Promise<DeleteObjectResponse> {
    const resource = resourceOf(request.resource);
    const key = keyOf(request.key);
    const condition = conditionOf(request);
    await client.delete(resource, key, {
      signal: call.signal,
      condition,
      gracePeriodSeconds: request.gracePeriodSeconds,
      propagationPolicy: propagationOf(request.propagationPolicy),
      preconditions: {
        uid: request.preconditionUid || undefined,
        resourceVersion: request.preconditionResourceVersion || undefined,
      },
    });
    return DeleteObjectResponse.create();
  }

  async createSubresource(
    request: CreateSubresourceRequest,
    client: ObjectClient,
    call: ServerCall,
  ): Promise<ObjectResponse> {
    const resource = resourceOf(request.resource);
    const key = keyOf(request.key);
    const { subresource } = request;
    const body = parseObjectField(request.body, "body");
    const options = writeOptions(request, call);
    return this.#encodeResponse(
      await client.createSubresource(resource, key, subresource, body, options),
    );
  }

  /** A batch of writes counts as one call, because it has the same size limit. */
  write({ writes }: WriteObjectsRequest, call: ServerCall): AsyncIterable<WriteObjectsAnswers> {
    try {
      userOfCall(call);
      if (writes.length > MAX_BATCH_WRITES)
        throw badRequest(
          `writes: Too many: ${writes.length}: must have at most ${MAX_BATCH_WRITES} items`,
        );
      if (writes.length > 0) this.#countCallOrReject();
      const onBusy = (isBusy: boolean): void => void (this.#calls += isBusy ? 1 : -1);
      const window = new WriteLimiter({ writes: writes.length, call, onBusy });
      const answers = writes.map((write, index) => this.#runWrite(write, index, { call, window }));
      return streamResponsesWhenReady(answers, ({ index }) => window.release(index));
    } catch (error) {
      throw this.#toRpcError(error);
    }
  }

  /** Never rejects: errors are returned as answers. */
  async #runWrite(
    { write }: ObjectWrite,
    index: number,
    { call, window }: { readonly call: ServerCall; readonly window: WriteLimiter },
  ): Promise<WriteObjectAnswer> {
    try {
      const client = await this.#clientOf(call);
      await (write && isLeaseWrite(write.value) ? this.#pause() : this.#pauseBatched());
      if (call.signal.aborted) throw callEndedError();
      const { bytes, run } = this.#prepare(write, client, call);
      await window.enter(index, bytes);
      return WriteObjectAnswer.create({ index, object: (await run()).object });
    } catch (error) {
      const refusal = error === call.signal.reason ? callEndedError() : this.#toApiError(error);
      return WriteObjectAnswer.create({ index, status: toJsonBytes(refusal.toStatus()) });
    } finally {
      window.finish();
    }
  }

  #prepare(write: ObjectWrite["write"], client: ObjectClient, call: ServerCall): PreparedWrite {
    switch (write?.kind) {
      case "create":
        return {
          bytes: write.value.object.length,
          run: () => this.create(write.value, client, call),
        };
      case "update": {
        const { resource, object: sent } = write.value;
        const object = parseObjectField(sent, "object");
        const bytes = Math.max(sent.length, this.#storedBytes({ resource, key: object.metadata }));
        return { bytes, run: () => this.update(write.value, client, call, object) };
      }
      case "patch": {
        const bytes = write.value.patch.length + this.#storedBytes(write.value);
        return { bytes, run: () => this.patch(write.value, client, call) };
      }
      case "createSubresource": {
        const bytes = write.value.body.length + this.#storedBytes(write.value);
        return { bytes, run: () => this.createSubresource(write.value, client, call) };
      }
      case "delete":
        return {
          bytes: this.#storedBytes(write.value),
          run: () => this.delete(write.value, client, call).then(() => ObjectResponse.create()),
        };
      case undefined:
        throw badRequest("writes: Required value: expected a create, update, patch or delete");
    }
  }

  #storedBytes({ resource, key }: WriteTarget): number {
    const named = { namespace: key?.namespace || undefined, name: key?.name ?? "" };
    return this.#options.storedBytesOf?.(resourceOf(resource), named) ?? UNKNOWN_OBJECT_BYTES;
  }
}

interface PreparedWrite {
  /** Estimated size of the write and its answer, based on the request and the stored object. */
  readonly bytes: number;
  readonly run: () => Promise<ObjectResponse>;
}

interface WriteTarget {
  readonly resource: ResourceName | undefined;
  readonly key: Pick<KubeObject["metadata"], "name" | "namespace"> | undefined;
}

// ── Callers and responses ────────────────────────────────────────────────────────────────────────

function userOfCall({ peerIdentity }: ServerCall): User {
  const user = peerIdentity && userOfCertificate(peerIdentity);
  if (!user) throw new ApiError("Unauthorized", "Unauthorized");
  return user;
}

/**
 * Lease writes are exempt from the limit. Otherwise a leader's own load could make it lose its
 * lease.
 */
function isLeaseWrite({ resource }: { readonly resource: ResourceName | undefined }): boolean {
  return resource?.group === LEASES.group;
}

// ── Errors ───────────────────────────────────────────────────────────────────────────────────────

function tooManyRequestsError(): ApiError {
  return new ApiError("TooManyRequests", "Too many requests, please try again later.", {
    retryAfterSeconds: RETRY_AFTER_SECONDS,
  });
}
