/**
 * The server's side of calls over the simulated network: decodes requests, calls the member's
 * handlers, and encodes responses. Handlers may return the same types as in @sagong/rpc: a value, a
 * promise, a `Deferred`, an `Outbox`, or an async iterable.
 */
import { Deferred, isPromise } from "@sagong/base";
import {
  type MessageType,
  Outbox,
  type PeerIdentity,
  RpcError,
  type ServerCall,
  StatusCode,
  toRpcError,
} from "@sagong/rpc";
import { encodeMessage } from "@sagong/rpc/message";
import { certificateOf } from "./client-certificate.ts";
import type { ConnectionResource, Connection } from "./connection.ts";
import type { HalfStream } from "./half-stream.ts";
import type { ServedMethod } from "./network-node.ts";

/**
 * The error that request readers get when the call has ended. One instance is shared, because there
 * are very many calls.
 */
const CALL_ENDED = new RpcError(StatusCode.unavailable, "the call has ended");

/** Receives the result of a unary call, and sends it to the client over the network. */
export interface Reply {
  readonly answer: (bytes: Uint8Array) => void;
  readonly refuse: (error: RpcError) => void;
}

class CallOnServer implements ServerCall, ConnectionResource {
  readonly metadata: Readonly<Record<string, string>>;
  readonly peer: string;
  /** Always undefined: simulated members do not present certificates to each other. */
  readonly peerIdentity: PeerIdentity | undefined;
  readonly encodedRequest: Uint8Array | undefined;
  #connection: Connection | undefined;
  /** Created lazily, because most handlers do not need it. */
  #controller: AbortController | undefined;
  #error: RpcError | undefined;

  constructor(
    connection: Connection,
    metadata: Readonly<Record<string, string>>,
    encodedRequest?: Uint8Array,
  ) {
    this.#connection = connection;
    this.metadata = metadata;
    this.peer = connection.client.name;
    this.peerIdentity = connection.port === "client" ? certificateOf(this.peer) : undefined;
    this.encodedRequest = encodedRequest;
    connection.serverCalls.add(this);
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.#error) this.#controller.abort(this.#error);
    return this.#controller.signal;
  }

  /** Whether the client accepts no more messages for this call. */
  get isOver(): boolean {
    return this.#connection === undefined;
  }

  breakWith(error: RpcError): void {
    if (this.isOver) return;
    this.#error = error;
    this.markDone();
    this.#controller?.abort(error);
    this.onBroken?.(error);
  }

  /** Set by the kind of call. */
  onBroken: ((error: RpcError) => void) | undefined;

  markDone(): void {
    this.#connection?.serverCalls.delete(this);
    this.#connection = undefined;
  }
}

export type OpenServerCall = Pick<CallOnServer, "breakWith">;

export function serveUnary(
  connection: Connection,
  { method, handler }: ServedMethod,
  request: { readonly bytes: Uint8Array; readonly metadata: Readonly<Record<string, string>> },
  reply: Reply,
): OpenServerCall {
  const call = new CallOnServer(connection, request.metadata, request.bytes);
  const resolved = (response: unknown): void => {
    if (call.isOver) return;
    call.markDone();
    reply.answer(encodeMessage(method.response, response));
  };
  const rejected = (error: unknown): void => {
    if (call.isOver) return;
    call.markDone();
    reply.refuse(toRpcError(error));
  };
  try {
    // `implement` has checked the handler against the method's kind.
    const unary = handler as (request: unknown, call: ServerCall) => unknown;
    const answer = unary(method.request.decode(request.bytes), call);
    if (answer instanceof Deferred) answer.consume({ resolved, rejected });
    else if (isPromise(answer)) answer.then(resolved, rejected);
    else resolved(answer);
  } catch (error) {
    rejected(error);
  }
  return call;
}

/** Serves a call that streams responses. The call has either one request or a request stream. */
export function serveStream(
  connection: Connection,
  { method, handler }: ServedMethod,
  lanes: { readonly up: HalfStream; readonly down: HalfStream },
  metadata: Readonly<Record<string, string>>,
): OpenServerCall {
  const call = new CallOnServer(connection, metadata);
  const { up, down } = lanes;
  const end = (ending: { readonly error: unknown } | "ended"): void => {
    if (call.isOver) return;
    call.markDone();
    up.close({ error: CALL_ENDED });
    down.finish(ending === "ended" ? ending : { error: toRpcError(ending.error) });
  };
  call.onBroken = (error) => up.close({ error });
  void invokeHandler(method, handler, up, call).then(
    (responses) => {
      if (responses instanceof Outbox)
        attachOutbox(responses, { call, down, end, type: method.response });
      else void forwardResponses(responses, { call, down, end, type: method.response });
    },
    (error: unknown) => end({ error }),
  );
  return call;
}

async function invokeHandler(
  { kind, request }: ServedMethod["method"],
  handler: unknown,
  up: HalfStream,
  call: CallOnServer,
): Promise<Responses> {
  // `implement` has checked the handler against the method's kind.
  const stream = handler as (input: unknown, call: ServerCall) => Responses;
  if (kind === "duplex") return stream(up.messages(request), call);
  const first = await up.messages(request).next();
  if (first.done) throw new RpcError(StatusCode.internal, "the call has no request");
  return stream(first.value, call);
}

type Responses = AsyncIterable<unknown>;

interface ResponsePath {
  readonly call: CallOnServer;
  readonly down: HalfStream;
  readonly end: (ending: { readonly error: unknown } | "ended") => void;
  readonly type: MessageType<unknown>;
}

function attachOutbox(outbox: Outbox<unknown>, { call, down, end, type }: ResponsePath): void {
  if (call.isOver) return outbox.close(new RpcError(StatusCode.cancelled, "the call is over"));
  const { onBroken } = call;
  call.onBroken = (error) => {
    onBroken?.(error);
    outbox.close(error);
  };
  down.onRoom = () => outbox.resume();
  outbox.attach({
    send: (responses) => {
      if (!call.isOver) for (const response of responses) down.push(encodeMessage(type, response));
      return down.hasRoom;
    },
    end: () => end("ended"),
    fail: (error) => end({ error }),
  });
}

async function forwardResponses(
  responses: Responses,
  { call, down, end, type }: ResponsePath,
): Promise<void> {
  const iterator = responses[Symbol.asyncIterator]();
  const { onBroken } = call;
  const room: { wake?: () => void } = {};
  down.onRoom = () => room.wake?.();
  call.onBroken = (error) => {
    onBroken?.(error);
    room.wake?.();
    // The handler cleans up. It may still be in an `await`, and finish later.
    void iterator.return?.().catch(() => {});
  };
  if (call.isOver) return void (await iterator.return?.());
  try {
    for (;;) {
      while (!down.hasRoom && !call.isOver) {
        await new Promise<void>((resolve) => Object.assign(room, { wake: resolve }));
      }
      const next = call.isOver ? undefined : await iterator.next();
      if (!next || call.isOver) return;
      if (next.done) return end("ended");
      down.push(encodeMessage(type, next.value));
    }
  } catch (error) {
    end({ error });
  }
}
