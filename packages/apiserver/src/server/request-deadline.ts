/** The timeout of a request. The client chooses it, up to the server's maximum. */
import { ApiError, badRequest } from "@sagong/api";
import type { Clock } from "@sagong/base";
import type { RequestUrl } from "./request-info.ts";

const UNITS_MS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
};

/** Timeout from `?timeout=32s`. Throws `ApiError` BadRequest if it is not a Go duration. */
export function requestTimeoutMs({ searchParams }: RequestUrl, maxMs: number): number {
  const text = searchParams.get("timeout");
  if (text === null || text === "" || text === "0") return maxMs;
  const parts = [...text.matchAll(/(\d+(?:\.\d*)?|\.\d+)(ns|us|µs|ms|s|m|h)/gy)];
  if (parts.length === 0 || parts.map(([part]) => part).join("") !== text) {
    throw badRequest(
      `invalid timeout specified in the request URL - time: invalid duration ${JSON.stringify(text)}`,
    );
  }
  const requestedMs = parts.reduce(
    (sum, [, number, unit]) => sum + Number(number) * (UNITS_MS[unit ?? ""] ?? 0),
    0,
  );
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
