/**
 * The connection of a program to the API servers: the real in-process client of the connected
 * server, with a simulated network in between. Requests take time, are lost, or are executed while
 * their answer is lost. Watches show each object late, by seconds if they are held, and may break.
 *
 * AL1 the events of a watch arrive in order. Only the next watch shows events that a broken one has
 * not delivered.
 * AL2 a request reaches the server within `REQUEST_MAX_MS`, or never. Later deliveries are not
 * simulated: only an API with fencing is safe against them, and Kubernetes has none.
 */
import {
  ApiError,
  type KubeObject,
  type Resource,
  type Stored,
  type WatchEvent,
} from "@sagong/api";
import { randomBelow, randomFraction } from "@sagong/base";
import {
  type AnyOptions,
  type Forward,
  InterceptingClient,
  type ObjectClient,
  type ObjectRequest,
  type OtherResources,
  type RequestOptions,
  type WatchOptions,
} from "@sagong/client";
import type { ApiServer, ApiServers } from "./api-servers.ts";
import { SimulatedWatch, type LinkContext, type Verb } from "./simulated-watch.ts";

const REQUEST_MAX_MS = 500;
/** Timeout after which a silent connection is dropped, as with HTTP/2 PINGs. */
const NO_ANSWER_MS = 4_000;
const AT_ONCE_MS = 50;

export interface ApiLinkOptions extends LinkContext {
  readonly servers: ApiServers;
}

export class SimulatedApiClient extends InterceptingClient implements ObjectClient {
  readonly #options: ApiLinkOptions;
  #server: ApiServer | undefined;

  constructor(options: ApiLinkOptions) {
    super();
    this.#options = options;
  }

  resources(options: RequestOptions = {}): Promise<readonly Resource[]> {
    return this.#call(options.signal, (client) => client.resources());
  }

  otherResources(options: RequestOptions = {}): Promise<OtherResources> {
    return this.#call(options.signal, (client) => client.otherResources());
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  async *watch<T extends KubeObject>(
    resource: Resource<T>,
    { signal, ...options }: WatchOptions = {},
  ): AsyncGenerator<WatchEvent<Stored<T>>> {
    if (signal?.aborted) return;
    const server = await this.#reachServer(signal);
    if (signal?.aborted) return;
    const watch = new SimulatedWatch(resource, { ...this.#options, server });
    const stop = (): void => watch.end(undefined);
    signal?.addEventListener("abort", stop);
    watch.begin(options);
    try {
      for (;;) {
        const event = await watch.next();
        if (!event || signal?.aborted) return;
        yield event;
      }
    } finally {
      signal?.removeEventListener("abort", stop);
      watch.end(undefined);
    }
  }

  protected override intercept<T, O extends AnyOptions>(
    request: ObjectRequest,
    options: O,
    forward: Forward<T, O>,
  ): Promise<T> {
    const { observer, process } = this.#options;
    const { resource, object } = request;
    const verb = observedVerb(request);
    const name =
      request.name ?? object?.metadata.name ?? object?.metadata.ownerReferences?.[0]?.uid;
    if (verb) observer.onWrite(process, verb, `${resource.resource}/${name ?? ""}`);
    // An abort does not reach the server.
    return this.#call(options.signal, (client) =>
      forward(client, { ...options, signal: undefined }),
    );
  }

  async #reachServer(signal: AbortSignal | undefined): Promise<ApiServer> {
    const server = this.#pickServer();
    await this.#awaitNetworkDelay(signal);
    if (!server?.isRunning || this.#options.state.isCut) throw unreachableError();
    return server;
  }

  /** Waits for the one-way network delay, inside the process. */
  #awaitNetworkDelay(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        signal?.removeEventListener("abort", done);
        resolve();
      };
      this.#options.process.gate.after(this.#delayMs(), done);
      signal?.addEventListener("abort", done);
    });
  }

  /** Returns the server of the last request if it still runs, otherwise another server. */
  #pickServer(): ApiServer | undefined {
    const { servers, process } = this.#options;
    if (!this.#server?.isRunning) this.#server = servers.pick(process.random);
    return this.#server;
  }

  #delayMs(): number {
    const { state, process } = this.#options;
    const least = process.gate.isDead ? 0 : 1;
    return Math.min(REQUEST_MAX_MS, least + randomBelow(process.random, state.delayMs));
  }

  #call<T>(
    signal: AbortSignal | undefined,
    perform: (client: ObjectClient) => Promise<T>,
  ): Promise<T> {
    const { world, process, state } = this.#options;
    // The program's abort reasons are always errors.
    if (signal?.aborted) return Promise.reject(signal.reason as Error);
    const server = this.#pickServer();
    const { random } = process;
    return new Promise<T>((resolve, reject) => {
      const call = new PendingCall(this.#options, { server, signal, reject });
      if (!server?.isRunning) return call.fail(this.#delayMs(), unreachableError());
      const isLost = state.isCut || randomFraction(random) < state.loseRequestShare;
      const isAnswerLost = randomFraction(random) < state.loseAnswerShare;
      const silenceMs = failureDetectionMs(randomBelow(random, NO_ANSWER_MS));
      if (isLost) return call.fail(silenceMs, noAnswerError());
      const backMs = this.#delayMs();
      const back = (settle: () => void): void => {
        if (isAnswerLost || state.isCut) return call.fail(silenceMs, noAnswerError());
        if (server.isRunning) process.gate.after(backMs, () => call.settle(settle));
      };
      world.after(this.#delayMs(), () => {
        if (!server.isRunning) return; // The end of the connection reports it.
        perform(server.client).then(
          (value) => back(() => resolve(value)),
          (error: unknown) => back(() => reject(error)),
        );
      });
    });
  }
}

/** A call in progress. It settles once: by its answer, its failure, its abort, or the end of its server. */
class PendingCall {
  readonly #process: LinkContext["process"];
  readonly #reject: (error: unknown) => void;
  readonly #leave: () => void;
  #isSettled = false;

  constructor(
    { process, world }: ApiLinkOptions,
    of: {
      readonly server: ApiServer | undefined;
      readonly signal: AbortSignal | undefined;
      readonly reject: (error: unknown) => void;
    },
  ) {
    this.#process = process;
    this.#reject = of.reject;
    const { signal, server } = of;
    const onAbort = (): void => this.settle(() => of.reject(signal?.reason));
    signal?.addEventListener("abort", onAbort);
    const onDown = (): void => world.defer(() => this.fail(0, unreachableError()));
    const offDown = server?.onDown(onDown) ?? ((): void => {});
    this.#leave = (): void => {
      signal?.removeEventListener("abort", onAbort);
      offDown();
    };
  }

  settle(settle: () => void): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    this.#leave();
    settle();
  }

  fail(afterMs: number, error: ApiError): void {
    this.#process.gate.after(afterMs, () => this.settle(() => this.#reject(error)));
  }
}

/** Undefined for requests that the observer does not count. */
function observedVerb({ verb, subresource }: ObjectRequest): Verb | undefined {
  if (verb === "get" || verb === "list") return undefined;
  if (verb === "create" && subresource) return subresource === "eviction" ? "evict" : undefined;
  if (verb === "update" && subresource === "scale") return "scale";
  return verb === "update" || verb === "patch" ? "change" : verb;
}

/** Half of all broken connections are noticed at once. */
function failureDetectionMs(ms: number): number {
  return ms < NO_ANSWER_MS / 2 ? ms % AT_ONCE_MS : ms;
}

/** Returns the error that the gRPC client reports when it has no connection. */
function unreachableError(): ApiError {
  return new ApiError("ServiceUnavailable", "Cannot reach the API server: the connection is gone");
}

function noAnswerError(): ApiError {
  return new ApiError("Timeout", "the API server gave no answer: whether it is done is not known");
}
