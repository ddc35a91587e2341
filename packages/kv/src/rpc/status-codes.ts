/** Maps errors to gRPC statuses. Clients compare the texts, so they are passed on unchanged. */
import { errorText } from "@sagong/base";
import { MessageDecodeError, RpcError, StatusCode } from "@sagong/rpc";
import { NOT_APPLIED_TRAILER } from "../errors/etcd-errors.ts";
import { StoreError } from "../errors/store-error.ts";

/** Returns the error for the client. Unexpected errors become Unknown, as in etcd. */
export function toRpcError(error: unknown): RpcError {
  if (error instanceof RpcError) return error;
  if (error instanceof StoreError) {
    const trailers = error.isNotApplied ? { [NOT_APPLIED_TRAILER]: "true" } : {};
    return new RpcError(StatusCode[error.status], error.message, { cause: error, trailers });
  }
  if (error instanceof MessageDecodeError) {
    return new RpcError(StatusCode.internal, error.message, { cause: error });
  }
  return new RpcError(StatusCode.unknown, errorText(error), { cause: error });
}

/**
 * Formats a status the way Go does. etcd returns this text as the reason for a rejected watch, and
 * clients match on its suffix.
 */
export function statusText({ status, message }: StoreError): string {
  const name = status.charAt(0).toUpperCase() + status.slice(1);
  return `rpc error: code = ${name} desc = ${message}`;
}
