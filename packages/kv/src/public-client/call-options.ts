/** Options of every call. */
export interface CallOptions {
  /** Cancels the call. A write may still take effect. */
  readonly signal?: AbortSignal | undefined;
  /** Timeout in milliseconds for the whole call, including retries. Default: 10,000. */
  readonly timeoutMs?: number | undefined;
}
