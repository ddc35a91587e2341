/** Counts the bytes of an answer that is collected in memory before it is sent. */
import type { ApiError } from "@sagong/api";
import { MAX_ANSWER_BYTES, tooLargeError } from "@sagong/api/limits";

export class ResponseSizeBudget {
  #bytes = 0;

  /** Adds the bytes to the count. Returns false if the answer now exceeds the limit. */
  take(bytes: number): boolean {
    this.#bytes += bytes;
    return this.#bytes <= MAX_ANSWER_BYTES;
  }
}

/** `advice` says how to get a smaller answer. */
export function responseTooLargeError(advice: string): ApiError {
  return tooLargeError(`the answer exceeds its limit of ${MAX_ANSWER_BYTES} bytes: ${advice}`);
}
