import type { ObjectClient } from "@sagong/client";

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
  return {
    get: (...args) => send(() => client.get(...args)),
    list: (...args) => send(() => client.list(...args)),
    create: (...args) => send(() => client.create(...args)),
    update: (...args) => send(() => client.update(...args)),
    patch: (...args) => send(() => client.patch(...args)),
    delete: (...args) => send(() => client.delete(...args)),
    createSubresource: (...args) => send(() => client.createSubresource(...args)),
    resources: (...args) => send(() => client.resources(...args)),
    otherResources: (...args) => send(() => client.otherResources(...args)),
    watch: (...args) => client.watch(...args),
    close: () => client.close(),
  };
}
