/**
 * Calls a container runtime through its socket. Errors are converted into the form that a
 * container's status shows.
 */
import { type Channel, type MethodDescriptor, RpcError, StatusCode } from "@sagong/rpc";
import { pluginChannel } from "../plugin-channel.ts";
import { RuntimeError } from "../runtime.ts";

export interface CallOptions {
  /** The error reason to use if the runtime refuses the call, for example `RunContainerError`. */
  readonly reason?: string;
  readonly timeoutMs?: number;
}

/** Timeout of a call: the kubelet's default for --runtime-request-timeout. */
const CALL_MS = 120_000;

/** The error reason to use if the runtime does not respond. The runtime may be back soon. */
export const UNREACHABLE = "RuntimeUnavailable";

export class CriConnection {
  readonly #channel: Channel;
  readonly #endpoint: string;

  /** Throws `TypeError` if the endpoint is not a socket's path. */
  constructor(endpoint: string) {
    const path = socketPath(endpoint);
    this.#endpoint = `unix://${path}`;
    this.#channel = pluginChannel(path);
  }

  /** Rejects with `RuntimeError`. */
  async call<Request, Response>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: Partial<Request>,
    { reason = "RuntimeError", timeoutMs = CALL_MS }: CallOptions = {},
  ): Promise<Response> {
    try {
      return await this.#channel.unary(method, method.request.create(request), { timeoutMs });
    } catch (error) {
      throw this.#toRuntimeError(error, reason);
    }
  }

  /** Like `call`, but resolves with undefined if the object does not exist. */
  async callIfExists<Request, Response>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: Partial<Request>,
    options?: CallOptions,
  ): Promise<Response | undefined> {
    try {
      return await this.call(method, request, options);
    } catch (error) {
      if (hasStatusCode(error, StatusCode.notFound)) return undefined;
      throw error;
    }
  }

  /** Yields the responses. Errors are the same as with `call`. */
  async *stream<Request, Response>(
    method: MethodDescriptor<Request, Response, "server-stream">,
    request: Partial<Request>,
    signal: AbortSignal,
  ): AsyncGenerator<Response> {
    try {
      yield* this.#channel.serverStream(method, method.request.create(request), { signal });
    } catch (error) {
      throw this.#toRuntimeError(error, "RuntimeError");
    }
  }

  close(): Promise<void> {
    return this.#channel.close();
  }

  #toRuntimeError(error: unknown, reason: string): unknown {
    if (!(error instanceof RpcError)) return error;
    const { code, message } = error;
    if (code !== StatusCode.unavailable) return new RuntimeError(reason, message, { cause: error });
    const words = `The container runtime at ${this.#endpoint} does not answer: ${message}`;
    return new RuntimeError(UNREACHABLE, words, { cause: error });
  }
}

/** Whether the runtime refused the call with this status. */
export function hasStatusCode(error: unknown, code: StatusCode): boolean {
  const cause = error instanceof RuntimeError ? error.cause : error;
  return cause instanceof RpcError && cause.code === code;
}

/** Parses `unix:///path`, the kubelet's format. */
function socketPath(endpoint: string): string {
  const path = /^unix:(?:\/\/)?(\/.+)$/.exec(endpoint)?.[1];
  if (path !== undefined) return path;
  throw new TypeError(
    `The container runtime's endpoint is "${endpoint}", expected a socket such as unix:///run/containerd/containerd.sock`,
  );
}
