/**
 * A channel that authenticates its calls as a user. It logs in with the first call, and again when
 * its token is no longer valid. Simple tokens expire after some minutes without use, and every
 * change of permissions invalidates older tokens.
 */
import {
  type CallOptions,
  type Channel,
  type DuplexCall,
  type EncodedMessage,
  type MethodDescriptor,
  RpcError,
  StatusCode,
} from "@sagong/rpc";
import { AuthenticateRequest, AuthService, type WatchResponse } from "../gen/rpc.ts";
import { isEtcdError } from "./etcd-error.ts";

export interface Credentials {
  readonly name: string;
  readonly password: string;
}

/** A token that the caller has. The channel cannot renew it. */
export interface GivenToken {
  readonly token: string;
}

export class UserChannel implements Channel {
  readonly #channel: Channel;
  readonly #user: Credentials | GivenToken;
  /** Call options with the token. All calls share this promise until the token is no longer valid. */
  #signedIn: Promise<SignInResult> | undefined;

  constructor(channel: Channel, user: Credentials | GivenToken) {
    this.#channel = channel;
    this.#user = user;
  }

  async unary<Request, Response>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: Request | EncodedMessage,
    options: CallOptions = {},
  ): Promise<Response> {
    const signedIn = this.#signIn(options);
    try {
      return await this.#channel.unary(method, request, withToken(options, await signedIn));
    } catch (error) {
      if (!isStaleTokenError(error) || "token" in this.#user) throw error;
      this.#forget(signedIn);
      const again = await this.#signIn(options);
      return await this.#channel.unary(method, request, withToken(options, again));
    }
  }

  async *serverStream<Request, Response>(
    method: MethodDescriptor<Request, Response, "server-stream">,
    request: Request | EncodedMessage,
    options: CallOptions = {},
  ): AsyncGenerator<Response> {
    const signedIn = this.#signIn(options);
    yield* this.#stream(signedIn, (token) =>
      this.#channel.serverStream(method, request, withToken(options, token)),
    );
  }

  async clientStream<Request, Response>(
    method: MethodDescriptor<Request, Response, "client-stream">,
    requests: AsyncIterable<Request | EncodedMessage>,
    options: CallOptions = {},
  ): Promise<Response> {
    const signedIn = await this.#signIn(options);
    return await this.#channel.clientStream(method, requests, withToken(options, signedIn));
  }

  duplex<Request, Response>(
    method: MethodDescriptor<Request, Response, "duplex">,
    options: CallOptions = {},
  ): DuplexCall<Request, Response> {
    const isOldToken = this.#signedIn !== undefined;
    const signedIn = this.#signIn(options);
    const opened = signedIn.then((token) =>
      this.#channel.duplex(method, withToken(options, token)),
    );
    // The sender and the reader get the error.
    const whenOpen = (act: (call: DuplexCall<Request, Response>) => void): void =>
      void opened.then(act, () => {});
    return {
      send: async (request) => (await opened).send(request),
      end: () => whenOpen((call) => call.end()),
      cancel: () => whenOpen((call) => call.cancel()),
      responses: this.#stream(
        opened,
        (call) => withoutStaleWatches(call.responses, isOldToken),
        signedIn,
      ),
    };
  }

  close(): Promise<void> {
    return this.#channel.close();
  }

  /**
   * A stream whose token has become invalid fails with `unavailable`, so that the caller reopens
   * it.
   */
  async *#stream<Opened, Response>(
    opened: Promise<Opened>,
    responsesOf: (opened: Opened) => AsyncIterable<Response>,
    signedIn: Promise<unknown> = opened,
  ): AsyncGenerator<Response> {
    try {
      yield* responsesOf(await opened);
    } catch (error) {
      if (!isStaleTokenError(error) || "token" in this.#user) throw error;
      this.#forget(signedIn);
      throw new RpcError(StatusCode.unavailable, error.message, { cause: error });
    }
  }

  #signIn({ timeoutMs, signal }: CallOptions): Promise<SignInResult> {
    if (this.#signedIn) return this.#signedIn;
    const options = {
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
      ...(signal ? { signal } : {}),
    };
    const signedIn = this.#authenticate(options);
    this.#signedIn = signedIn;
    signedIn.catch(() => this.#forget(signedIn));
    return signedIn;
  }

  async #authenticate(options: CallOptions): Promise<SignInResult> {
    if ("token" in this.#user) return this.#user;
    const request = AuthenticateRequest.create(this.#user);
    try {
      const { authenticate } = AuthService.methods;
      const { token } = await this.#channel.unary(authenticate, request, options);
      return { token };
    } catch (error) {
      // While authentication is disabled, every user may do everything.
      if (isEtcdError(error, "authNotEnabled")) return { token: undefined };
      throw error;
    }
  }

  #forget(signedIn: Promise<unknown>): void {
    if (this.#signedIn === signedIn) this.#signedIn = undefined;
  }
}

interface SignInResult {
  /** Undefined if the store needs no token. */
  readonly token: string | undefined;
}

/** Errors for a stale token. A token is missing if authentication was enabled in the meantime. */
const STALE = ["invalidAuthToken", "oldAuthRevision", "userEmpty"] as const;

/** On a watch, an invalid token is reported in a response, not as a stream error. */
async function* withoutStaleWatches<Response>(
  responses: AsyncIterable<Response>,
  isOldToken: boolean,
): AsyncGenerator<Response> {
  // etcd 3.4 also answers "permission denied" to a watch whose token has expired.
  const reasons = isOldToken ? ([...STALE, "permissionDenied"] as const) : STALE;
  for await (const response of responses) {
    const { created, canceled, cancelReason = "" } = response as Partial<WatchResponse>;
    const isRefused = created === true && canceled === true;
    if (isRefused && isEtcdError(cancelReason, ...reasons)) {
      throw new RpcError(StatusCode.unauthenticated, "etcdserver: invalid auth token");
    }
    yield response;
  }
}

function isStaleTokenError(error: unknown): error is RpcError {
  return error instanceof RpcError && isEtcdError(error, ...STALE);
}

function withToken(options: CallOptions, { token }: SignInResult): CallOptions {
  if (token === undefined) return options;
  return { ...options, metadata: { ...options.metadata, token } };
}
