import { type ObjectClient, WrappedClient } from "@sagong/client";

/**
 * Wraps a client, so that all its open and later requests reject once `signal` is aborted. The
 * server may still carry them out. Watches are unchanged: their owners end them.
 */
export function abandonRequestsOn(signal: AbortSignal, client: ObjectClient): ObjectClient {
  const waiters = new Set<(reason: unknown) => void>();
  signal.addEventListener("abort", () => {
    for (const reject of waiters) reject(signal.reason);
  });
  const send = <T>(request: () => Promise<T>): Promise<T> =>
    new Promise((resolve, reject) => {
      signal.throwIfAborted();
      void request()
        .then(resolve, reject)
        .finally(() => waiters.delete(reject));
      waiters.add(reject);
    });
  return new WrappedClient(client, send);
}
