/** gRPC status codes, and the error that carries them (grpc.io, "Status codes"). */

export const StatusCode = {
  ok: 0,
  cancelled: 1,
  unknown: 2,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  alreadyExists: 6,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  aborted: 10,
  outOfRange: 11,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
  dataLoss: 15,
  unauthenticated: 16,
} as const;

export type StatusCode = (typeof StatusCode)[keyof typeof StatusCode];

/** Ends a call with a status other than ok. The client gets `message` unchanged. */
export class RpcError extends Error {
  override readonly name: string = "RpcError";
  readonly code: StatusCode;
  readonly trailers: Metadata;
  /** False if the call has certainly changed nothing and never will, so that it can be repeated. */
  readonly mayHaveHappened: boolean;

  constructor(
    code: StatusCode,
    message: string,
    options?: ErrorOptions & { trailers?: Metadata; mayHaveHappened?: boolean },
  ) {
    super(message, options);
    this.code = code;
    this.trailers = options?.trailers ?? {};
    this.mayHaveHappened = options?.mayHaveHappened ?? true;
  }
}

/** grpc-js begins its error with this text if a call was never sent. Our channels do the same. */
export const NO_CONNECTION = "No connection established";

/** Call metadata with lower-case names. Values of names that end in `-bin` are base64 text. */
export type Metadata = Readonly<Record<string, string>>;

export function channelClosedError(): RpcError {
  return new RpcError(StatusCode.unavailable, "the channel was closed");
}
