import { errorText } from "@sagong/base";
import { FailedAttempts } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";

/** Text for a failed call: the store's own message, or the reason why it could not be reached. */
export function errorMessage(error: unknown): string {
  if (!(error instanceof RpcError)) return errorText(error);
  if (error.code === StatusCode.deadlineExceeded) return deadlineMessage(error);
  if (error.code === StatusCode.cancelled) return "context canceled";
  // Every store serves KV, except at its port for members.
  if (error.code === StatusCode.unimplemented && error.message.includes("/etcdserverpb.KV/"))
    return `${error.message}. Is the endpoint the client port of a store, such as 2379?`;
  const reason = CONNECTION_FAILED.exec(error.message)?.[1];
  return reason === undefined ? error.message : `cannot connect: ${shortenReason(reason)}`;
}

/** Begins with etcdctl's text, because scripts may search for it. */
function deadlineMessage({ cause }: RpcError): string {
  if (!(cause instanceof FailedAttempts)) return "context deadline exceeded";
  const endpoints = [...cause.byEndpoint].map(([url, failure]) =>
    failure ? `${url} (${errorMessage(failure)})` : url,
  );
  return `context deadline exceeded: no answer from ${endpoints.join(", ")}`;
}

/** grpc-js's connection error. Its last part may have several lines. */
const CONNECTION_FAILED =
  /^No connection established\. Last error: ([^]*?)(?: Resolution note[^]*)?$/;

/** Removes the names of error classes, OpenSSL's source lines and timestamps. */
function shortenReason(reason: string): string {
  const [, alert] = /SSL routines:[^:]*:([^:]*)/.exec(reason) ?? [];
  if (alert !== undefined) return alert;
  return reason
    .replace(/\s*(?:\(\d{4}-\d\d-\d\dT[\d:.]+Z\))?\.?\s*$/, "")
    .replace(/^Error: /, "")
    .replaceAll(/\s+/g, " ");
}
