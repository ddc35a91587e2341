/**
 * Retries reads of objects that controllers create in every new namespace. The first pod may be
 * faster than the controllers.
 */
import { isApiError } from "@sagong/api";
import { type Clock, delay } from "@sagong/base";

/**
 * First delay, which doubles each time: 1.3 seconds in total. Controllers need less than 0.1
 * seconds for a new namespace.
 */
const FIRST_WAIT_MS = 10;
const LAST_WAIT_MS = 640;

/** Repeats `read` while it rejects with NotFound. After the last retry, its rejection is passed on. */
export async function retryMissingObject<T>(
  read: () => Promise<T>,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<T> {
  for (let waitMs = FIRST_WAIT_MS; waitMs <= LAST_WAIT_MS; waitMs *= 2) {
    try {
      return await read();
    } catch (error) {
      if (!isApiError(error, "NotFound")) throw error;
    }
    await delay(clock, waitMs, signal);
  }
  return read();
}
