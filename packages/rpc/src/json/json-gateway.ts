/**
 * Offers gRPC methods as HTTP with JSON, as their proto files define (google.api.http) and
 * grpc-gateway does. A request and a response are one JSON object each. A stream of requests is a
 * sequence of objects in the body, and a stream of responses has one object per line. The gateway
 * is driven by the proto files only, and contains no special code for any method.
 *
 * Calls are made on behalf of the HTTP client: with its certificate, its `authorization`, and its
 * headers named `grpc-metadata-NAME`. Their metadata contains `grpcgateway-accept`, by which
 * services recognize calls from the gateway.
 */
import { encodeUtf8, errorText } from "@sagong/base";
import type { Channel } from "../channel.ts";
import type { FileDescriptorProto, MethodDescriptorProto } from "../gen/descriptor.ts";
import type { HttpRequest, HttpResponse } from "../http/http-exchange.ts";
import type { LocalChannel } from "../memory/memory-channel.ts";
import type { MethodDescriptor, MethodKind } from "../message/method.ts";
import { type Metadata, RpcError, StatusCode } from "../status.ts";
import { AddressLimit } from "./address-limit.ts";
import { JsonFieldError, JsonMessages, type JsonObject } from "./json-messages.ts";
import { jsonObjects } from "./json-values.ts";
import { MessageSchemas } from "./message-schemas.ts";

export interface JsonGatewayOptions {
  /** Called on the first request, because many servers never get a request. */
  readonly files: () => readonly FileDescriptorProto[];
  readonly channel: LocalChannel;
  /** Maximum size of one JSON object. A larger one is refused. */
  readonly maxMessageBytes: number;
  /** Maximum number of concurrent calls from one address. Further calls wait. Default: no limit. */
  readonly callsMax?: number | undefined;
}

type JsonMethod = MethodDescriptor<JsonObject, JsonObject>;
type UnaryMethod = MethodDescriptor<JsonObject, JsonObject, "unary">;
type ServerStreamMethod = MethodDescriptor<JsonObject, JsonObject, "server-stream">;
type DuplexMethod = MethodDescriptor<JsonObject, JsonObject, "duplex">;

/** The HTTP status for each gRPC status, as in Google's API guide and its JSON gateway. */
const HTTP_STATUS: Readonly<Record<StatusCode, number>> = {
  [StatusCode.ok]: 200,
  [StatusCode.cancelled]: 499,
  [StatusCode.unknown]: 500,
  [StatusCode.invalidArgument]: 400,
  [StatusCode.deadlineExceeded]: 504,
  [StatusCode.notFound]: 404,
  [StatusCode.alreadyExists]: 409,
  [StatusCode.permissionDenied]: 403,
  [StatusCode.resourceExhausted]: 429,
  [StatusCode.failedPrecondition]: 400,
  [StatusCode.aborted]: 409,
  [StatusCode.outOfRange]: 400,
  [StatusCode.unimplemented]: 501,
  [StatusCode.internal]: 500,
  [StatusCode.unavailable]: 503,
  [StatusCode.dataLoss]: 500,
  [StatusCode.unauthenticated]: 401,
};

const METADATA_PREFIX = "grpc-metadata-";

export class JsonGateway {
  readonly #options: JsonGatewayOptions;
  readonly #limit: AddressLimit;
  /** The methods by their HTTP path. */
  #methods: ReadonlyMap<string, JsonMethod> | undefined;

  constructor(options: JsonGatewayOptions) {
    this.#options = options;
    this.#limit = new AddressLimit(options.callsMax ?? Infinity);
  }

  /** Answers a request for `path`. Never rejects. */
  async answer(path: string, request: HttpRequest, response: HttpResponse): Promise<void> {
    response.setHeader("content-type", "application/json");
    // The response contains data that users have stored.
    response.setHeader("x-content-type-options", "nosniff");
    try {
      this.#methods ??= methodsOf(this.#options.files());
      const method = this.#methods.get(path);
      if (!method) throw new RpcError(StatusCode.notFound, "Not Found");
      if (request.method !== "POST") {
        throw new RpcError(StatusCode.unimplemented, "Method Not Allowed");
      }
      await this.#limit.run(request.peer, request.signal, () =>
        this.#call(method, request, response),
      );
    } catch (error) {
      sendError(error, response);
    }
  }

  async #call(method: JsonMethod, request: HttpRequest, response: HttpResponse): Promise<void> {
    const { peer, peerIdentity, signal } = request;
    const caller = { peer, peerIdentity, metadata: metadataOf(request.headers) };
    const channel = this.#options.channel.actingFor(caller);
    const objects = jsonObjects(request.body, this.#options.maxMessageBytes);
    if (method.kind === "duplex") {
      return await streamResponses(
        response,
        callDuplex(channel, method as DuplexMethod, objects, signal),
      );
    }
    const first = await objects.next();
    const asked = first.done ? {} : first.value;
    if (method.kind === "server-stream") {
      return await streamResponses(
        response,
        channel.serverStream(method as ServerStreamMethod, asked, { signal }), // The method is of this kind.
      );
    }
    // All other kinds of methods were handled above, so this one is unary.
    const answer = await channel.unary(method as UnaryMethod, asked, { signal });
    response.end(Buffer.from(JSON.stringify(answer))); // A short Buffer needs no memory of its own.
  }
}

function methodsOf(files: readonly FileDescriptorProto[]): ReadonlyMap<string, JsonMethod> {
  const messages = new JsonMessages(new MessageSchemas(files));
  const methods = new Map<string, JsonMethod>();
  for (const file of files) {
    for (const service of file.service) {
      for (const method of service.method) {
        const rule = method.options?.http;
        if (!rule) continue;
        const descriptor = {
          path: `/${file.package}.${service.name}/${method.name}`,
          kind: kindOf(method),
          request: messages.type(method.inputType),
          response: messages.type(method.outputType),
        };
        for (const { post } of [rule, ...rule.additionalBindings]) methods.set(post, descriptor);
      }
    }
  }
  return methods;
}

function kindOf({ clientStreaming, serverStreaming }: MethodDescriptorProto): MethodKind {
  if (clientStreaming) return serverStreaming ? "duplex" : "client-stream";
  return serverStreaming ? "server-stream" : "unary";
}

function metadataOf(headers: HttpRequest["headers"]): Metadata {
  const metadata: Record<string, string> = { "grpcgateway-accept": headers["accept"] ?? "" };
  for (const name in headers) {
    const value = headers[name] ?? "";
    if (name === "authorization") metadata[name] = value;
    if (name.startsWith(METADATA_PREFIX)) metadata[name.slice(METADATA_PREFIX.length)] = value;
  }
  return metadata;
}

async function* callDuplex(
  channel: Channel,
  method: DuplexMethod,
  objects: AsyncIterable<JsonObject>,
  signal: AbortSignal,
): AsyncGenerator<JsonObject> {
  const call = channel.duplex(method, { signal });
  let fault: unknown;
  const send = async (): Promise<void> => {
    for await (const object of objects) await call.send(object);
    call.end();
  };
  send().catch((error: unknown) => {
    fault = error;
    call.cancel();
  });
  try {
    yield* call.responses;
  } catch (error) {
    // An error in the request stream is more informative than the cancellation that followed it.
    throw fault ?? error;
  } finally {
    call.cancel();
  }
}

async function streamResponses(
  response: HttpResponse,
  answers: AsyncIterable<JsonObject>,
): Promise<void> {
  for await (const result of answers) {
    response.write(encodeUtf8(`${JSON.stringify({ result })}\n`));
    if (response.writableNeedDrain) await response.drained();
    if (response.writableEnded) return;
  }
  response.end();
}

function sendError(error: unknown, response: HttpResponse): void {
  const { code, message } = statusOf(error);
  const status = { code, message, details: [] };
  if (response.headersSent) {
    response.end(encodeUtf8(`${JSON.stringify({ error: status })}\n`));
    return;
  }
  response.statusCode = httpStatusOf(code);
  // Clients of etcd 3.4 look for `error`, later ones for `message`.
  response.end(encodeUtf8(JSON.stringify({ error: message, ...status })));
}

function statusOf(error: unknown): { readonly code: StatusCode; readonly message: string } {
  if (error instanceof RpcError) {
    return error.cause instanceof JsonFieldError ? statusOf(error.cause) : error;
  }
  const code = error instanceof JsonFieldError ? StatusCode.invalidArgument : StatusCode.unknown;
  return { code, message: errorText(error) };
}

function httpStatusOf(code: StatusCode): number {
  return HTTP_STATUS[code];
}
