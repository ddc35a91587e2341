/** Errors of TCP connections to pods. */
import { RuntimeError } from "./runtime.ts";

/** Returns Go's text for a connection error, because people search for it. Other errors keep Node's text. */
export function dialError(error: Error, address: string): string {
  const code = "code" in error ? error.code : undefined;
  if (code === "ECONNREFUSED") return `dial tcp ${address}: connect: connection refused`;
  if (code === "EHOSTUNREACH") return `dial tcp ${address}: connect: no route to host`;
  return error.message;
}

export function connectError(error: unknown, address: string): RuntimeError {
  const cause = error instanceof Error ? error : new Error(String(error));
  return new RuntimeError("ConnectError", dialError(cause, address), { cause });
}
