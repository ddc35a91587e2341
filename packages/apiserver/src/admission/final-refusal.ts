import { ApiError } from "@sagong/api";
import type { Status } from "@sagong/api/gen/meta-v1";

/**
 * A refusal that does not depend on cached objects, for example by a webhook. Repeating the write
 * with newer data would not change it.
 */
export class NonRetryableRefusal extends ApiError {
  static of(status: Status): NonRetryableRefusal {
    const { reason, message, details, code, metadata } = ApiError.fromStatus(status);
    return new NonRetryableRefusal(reason, message, details, { code, metadata });
  }
}
