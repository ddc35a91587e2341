import type { AbortSignalLike } from "./clock.ts";

/** Settles like `work`, or rejects with the signal's reason if it is aborted first. `work` goes on. */
export function untilAborted<T>(work: Promise<T>, signal: AbortSignalLike | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(signal?.reason);
    if (signal?.aborted) onAbort();
    else signal?.addEventListener("abort", onAbort);
    void work.then(resolve, reject).finally(() => signal?.removeEventListener("abort", onAbort));
  });
}
