/**
 * Retries reads of objects that controllers create in every new namespace. The first pod may be
 * faster than the controllers.
 */
import { isApiError } from "@sagong/api";
import { type Clock, delay, backoffMs, type BackoffPolicy } from "@sagong/base";

/**
 * The delays add up to 1.3 seconds in total. Controllers need less than 0.1
 * seconds for a new namespace.
 */
const RETRY: BackoffPolicy = { firstMs: 10 };
const RETRIES = 7;

/** Repeats `read` while it rejects with NotFound. After the last retry, its rejection is passed on. */
export async function retryMissingObject<T>(
  read: () => Promise<T>,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<T> {
  for (let failures = 1; failures <= RETRIES; failures++) {
    try {
      return await read();
    } catch (error) {
      if (!isApiError(error, "NotFound")) throw error;
    }
    await delay(clock, backoffMs(RETRY, failures), signal);
  }
  return read();
}
