/** The timeout of a request. The client chooses it, up to the server's maximum. */
import { ApiError, badRequest } from "@sagong/api";
import { type Clock, parseDurationMs } from "@sagong/base";
import type { RequestUrl } from "./request-info.ts";

/** Timeout from `?timeout=32s`. Throws `ApiError` BadRequest if it is not a Go duration. */
export function requestTimeoutMs({ searchParams }: RequestUrl, maxMs: number): number {
  const text = searchParams.get("timeout");
  if (text === null || text === "") return maxMs;
  const requestedMs = parseDurationMs(text);
  if (requestedMs === undefined || requestedMs < 0) {
    throw badRequest(
      `invalid timeout specified in the request URL - time: invalid duration ${JSON.stringify(text)}`,
    );
  }
  return requestedMs === 0 ? maxMs : Math.min(requestedMs, maxMs);
}

export interface Deadline {
  readonly timeoutMs: number;
  readonly clock: Clock;
  /** Aborted at the timeout, so that the work stops where possible. */
  readonly abort: Pick<AbortController, "abort">;
}

/**
 * Settles like `work`, or rejects with `ApiError` Timeout if `work` takes too long. A write may
 * still take effect after the timeout.
 */
export function withDeadline(
  work: Promise<void>,
  { timeoutMs, clock, abort }: Deadline,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = clock.schedule(timeoutMs, () => {
      const error = new ApiError(
        "Timeout",
        "Timeout: request did not complete within the allotted timeout",
      );
      reject(error); // Rejects first, because aborting makes the work fail with another error.
      abort.abort(error);
    });
    void work.then(resolve, reject).finally(() => timer.cancel());
  });
}
