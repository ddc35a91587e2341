/**
 * Transports an `ApiError` over gRPC. The status code gives the general type, and a trailer carries
 * the exact Kubernetes Status. An error without the trailer comes from the connection, not from the
 * API server.
 */
import { ApiError, type StatusReason } from "@sagong/api";
import type { Status } from "@sagong/api/gen/meta-v1";
import { RpcError, StatusCode } from "@sagong/rpc";

/** Names that end in `-bin` allow binary values. Messages may contain non-ASCII characters. */
export const STATUS_TRAILER = "sagong-status-bin";

/**
 * gRPC peers may refuse more than 8 KiB of metadata, and base64 makes the status a third larger.
 */
const MAX_STATUS_BYTES = 5 * 1024;
/**
 * Maximum length of the gRPC message, which generic tools show. The trailer has the complete text.
 */
const MAX_MESSAGE_CHARACTERS = 256;

const CODES: Readonly<Record<StatusReason, StatusCode>> = {
  Unauthorized: StatusCode.unauthenticated,
  Forbidden: StatusCode.permissionDenied,
  NotFound: StatusCode.notFound,
  AlreadyExists: StatusCode.alreadyExists,
  Conflict: StatusCode.aborted,
  Gone: StatusCode.outOfRange,
  Invalid: StatusCode.invalidArgument,
  ServerTimeout: StatusCode.deadlineExceeded,
  StorageReadError: StatusCode.dataLoss,
  Timeout: StatusCode.deadlineExceeded,
  TooManyRequests: StatusCode.resourceExhausted,
  BadRequest: StatusCode.invalidArgument,
  MethodNotAllowed: StatusCode.unimplemented,
  NotAcceptable: StatusCode.invalidArgument,
  RequestEntityTooLarge: StatusCode.resourceExhausted,
  UnsupportedMediaType: StatusCode.invalidArgument,
  InternalError: StatusCode.internal,
  Expired: StatusCode.outOfRange,
  ServiceUnavailable: StatusCode.unavailable,
  NotImplemented: StatusCode.unimplemented,
  Unknown: StatusCode.unknown,
};

export function toRpcError(error: ApiError): RpcError {
  const text = Buffer.from(JSON.stringify(truncatedStatus(error)), "utf8").toString("base64");
  const message = error.message.slice(0, MAX_MESSAGE_CHARACTERS);
  return new RpcError(CODES[error.reason], message, {
    trailers: { [STATUS_TRAILER]: text },
    cause: error,
  });
}

/** Undefined if the error does not come from the API server: the trailer is missing or invalid. */
export function apiErrorOf(error: RpcError): ApiError | undefined {
  const text = error.trailers[STATUS_TRAILER];
  if (text === undefined) return undefined;
  try {
    const status: unknown = JSON.parse(Buffer.from(text, "base64").toString("utf8"));
    if (typeof status !== "object" || status === null) return undefined;
    return ApiError.fromStatus(status as Status); // The trailer always contains a Status.
  } catch (fault) {
    if (fault instanceof SyntaxError) return undefined;
    throw fault;
  }
}

/** The Status, with causes and message shortened to fit into the trailer. */
function truncatedStatus(error: ApiError): Status {
  const status = error.toStatus();
  if (sizeOf(status) <= MAX_STATUS_BYTES) return status;
  const { details = {}, message = "" } = status;
  // The message gets half of the space, because it repeats every cause. A UTF-16 unit needs at most
  // three bytes in UTF-8.
  const short = message.slice(0, Math.floor(MAX_STATUS_BYTES / 6));
  const cut = { ...status, message: short.length < message.length ? `${short}…` : message };
  const causes = [...(details.causes ?? [])];
  while (
    causes.length > 0 &&
    sizeOf({ ...cut, details: { ...details, causes } }) > MAX_STATUS_BYTES
  )
    causes.splice(Math.floor(causes.length / 2));
  return { ...cut, details: { ...details, causes } };
}

function sizeOf(status: Status): number {
  return Buffer.byteLength(JSON.stringify(status));
}
