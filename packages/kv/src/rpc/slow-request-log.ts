/**
 * Logs requests that took too long. A line has keys and sizes, but never a value, a password or a
 * token: it is built only from the fields that `describeRequest` names.
 */
import type { Clock, Logger } from "@sagong/base";
import type { DeleteRangeRequest, PutRequest, RangeRequest, TxnRequest } from "../gen/rpc.ts";

interface SlowRequestLogOptions {
  readonly message: string;
  /** Undefined disables the log. */
  readonly limitMs: number | undefined;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly logger: Logger;
}

export interface SlowRequest {
  /** The method's name in the KV service, such as `range`. Other names get no details. */
  readonly kind: string;
  readonly request: unknown;
  readonly tookMs: number;
  /** The caller's address. */
  readonly remote?: string;
}

/** A stalled disk makes all waiting requests slow at once. So the number of lines is limited. */
const LINES_PER_PERIOD = 10;
const PERIOD_MS = 10_000;
const KEY_BYTES_MAX = 256;

export class SlowRequestLog {
  /** Callers compare with it first, so that fast requests cost nothing. */
  readonly limitMs: number;
  readonly #options: SlowRequestLogOptions;
  #periodEndMs = Number.NEGATIVE_INFINITY;
  #lines = 0;
  /** Slow requests without a line since the last line. */
  #skipped = 0;

  constructor(options: SlowRequestLogOptions) {
    this.#options = options;
    this.limitMs = options.limitMs ?? Infinity;
  }

  write({ kind, request, tookMs, remote }: SlowRequest): void {
    const { message, clock, logger } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs >= this.#periodEndMs) [this.#periodEndMs, this.#lines] = [nowMs + PERIOD_MS, 0];
    if (this.#lines++ >= LINES_PER_PERIOD) {
      this.#skipped++;
      return;
    }
    logger.warn(message, {
      took: `${Math.round(tookMs)}ms`,
      "expected-duration": `${this.limitMs}ms`,
      request: describeRequest(kind, request),
      ...(remote !== undefined && { remote }),
      ...(this.#skipped > 0 && { skipped: this.#skipped }),
    });
    this.#skipped = 0;
  }
}

/** The casts are safe, because `kind` names the type of `request`. */
function describeRequest(kind: string, request: unknown): string {
  switch (kind) {
    case "range": {
      const range = request as RangeRequest;
      return `range ${describeKeys(range)} limit:${range.limit} revision:${range.revision}`;
    }
    case "deleteRange":
      return `deleteRange ${describeKeys(request as DeleteRangeRequest)}`;
    case "put": {
      const { key, value } = request as PutRequest;
      return `put key:${printKey(key)} value_size:${value.length}`;
    }
    case "txn":
      return describeTxn(request as TxnRequest);
    default:
      return kind;
  }
}

function describeTxn({ compare, success, failure }: TxnRequest): string {
  const counts = `txn compare:${compare.length} success:${success.length} failure:${failure.length}`;
  const first = (success[0] ?? failure[0])?.request;
  if (first === undefined || first.kind === "requestTxn") return counts;
  return `${counts} first_key:${printKey(first.value.key)}`;
}

function describeKeys({ key, rangeEnd }: Pick<RangeRequest, "key" | "rangeEnd">): string {
  return `key:${printKey(key)}${rangeEnd.length > 0 ? ` range_end:${printKey(rangeEnd)}` : ""}`;
}

/** Escapes all bytes except visible ASCII characters, so that a key cannot forge a line. */
export function printKey(key: Uint8Array): string {
  const text = String.fromCharCode(...key.subarray(0, KEY_BYTES_MAX)).replaceAll(
    /[^!-[\]-~]/g,
    (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, "0")}`,
  );
  return key.length > KEY_BYTES_MAX ? `${text}…` : text;
}
