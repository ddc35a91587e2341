/** Maps the store's errors to names. gRPC provides only a status and a message. */
import { errorText } from "@sagong/base";
import { RpcError, StatusCode } from "@sagong/rpc";
import { ETCD_ERRORS, type EtcdErrorCode } from "../errors/etcd-errors.ts";

export type { EtcdErrorCode };

/**
 * A refusal by the store. `reason` is the name of etcd's error (`leaseNotFound`,
 * `permissionDenied`, …), `message` is its text, and `code` is its gRPC status.
 */
export class EtcdError extends RpcError {
  override readonly name: string = "EtcdError";
  readonly reason: EtcdErrorCode;

  constructor(reason: EtcdErrorCode, cause: RpcError) {
    // The status comes from the table, because watches and older versions of etcd return another
    // status, or none.
    const code = StatusCode[ETCD_ERRORS[reason][0]];
    const { trailers, mayHaveHappened } = cause;
    super(code, cause.message, { cause, trailers, mayHaveHappened });
    this.reason = reason;
  }
}

/** Whether an error or a text reports one of etcd's errors, even if another layer has wrapped it. */
export function isEtcdError(error: unknown, ...reasons: readonly EtcdErrorCode[]): boolean {
  return reasons.some((reason) => errorText(error).includes(ETCD_ERRORS[reason][1]));
}

/** The prefix that etcd adds to the reason when it rejects a watch. */
const STATUS_PREFIX = /^rpc error: code = \w+ desc = /;

const REASONS: ReadonlyMap<string, EtcdErrorCode> = new Map(
  // The type follows from the keys of the table.
  (Object.keys(ETCD_ERRORS) as EtcdErrorCode[]).map((reason) => [
    `etcdserver: ${ETCD_ERRORS[reason][1]}`,
    reason,
  ]),
);

/** Returns other errors unchanged, for example those of a failed connection or an expired deadline. */
export function asEtcdError(error: unknown): unknown {
  if (!(error instanceof RpcError) || error instanceof EtcdError) return error;
  const reason = REASONS.get(error.message.replace(STATUS_PREFIX, ""));
  return reason === undefined ? error : new EtcdError(reason, error);
}

const TRANSIENT: ReadonlySet<StatusCode> = new Set([
  StatusCode.unavailable,
  StatusCode.deadlineExceeded,
  StatusCode.internal,
  StatusCode.cancelled,
  StatusCode.unknown,
]);

/** Whether the cause is a member or a connection. Errors caused by the request itself are lasting. */
export function isTransient(error: unknown): error is RpcError {
  return error instanceof RpcError && TRANSIENT.has(error.code);
}
