import { errorText } from "@sagong/base";
import { MessageDecodeError } from "./message/decode-error.ts";
import { RpcError, StatusCode } from "./status.ts";

/**
 * Converts any error to an `RpcError`. `code` defaults to Internal for an unreadable message, and
 * to Unknown otherwise.
 */
export function toRpcError(error: unknown, code?: StatusCode): RpcError {
  if (error instanceof RpcError) return error;
  const own = error instanceof MessageDecodeError ? StatusCode.internal : StatusCode.unknown;
  return new RpcError(code ?? own, errorText(error), { cause: error });
}
