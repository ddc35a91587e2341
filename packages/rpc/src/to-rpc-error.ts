import { errorText } from "@sagong/base";
import { MessageDecodeError } from "./message/decode-error.js";
import { RpcError, StatusCode } from "./status.js";

/** The status for any error. Default `code`: Internal for an unreadable message, otherwise Unknown. */
export function toRpcError(error: unknown, code?: StatusCode): RpcError {
  if (error instanceof RpcError) return error;
  const own = error instanceof MessageDecodeError ? StatusCode.internal : StatusCode.unknown;
  return new RpcError(code ?? own, errorText(error), { cause: error });
}
