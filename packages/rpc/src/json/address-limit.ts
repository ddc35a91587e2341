/**
 * Limits the concurrent calls from each address. HTTP/1.1 clients open a connection for each call,
 * so a limit per connection does not restrain them. Further calls wait in the order of their
 * arrival. Each waiting call holds a connection or a stream, which limits their number.
 */
interface AddressCalls {
  running: number;
  readonly waiting: Set<() => void>;
}

export class AddressLimit {
  readonly #callsMax: number;
  readonly #byAddress = new Map<string, AddressCalls>();

  constructor(callsMax: number) {
    this.#callsMax = callsMax;
  }

  /** `peer` is `address:port`. Rejects with the signal's reason if it is aborted during the wait. */
  async run(peer: string, signal: AbortSignal, call: () => Promise<void>): Promise<void> {
    const address = peer.replace(/:\d+$/, "");
    const calls = this.#byAddress.getOrInsert(address, { running: 0, waiting: new Set() });
    if (calls.running < this.#callsMax) calls.running++;
    else await waitForPlace(calls.waiting, signal);
    try {
      await call();
    } finally {
      // The place goes directly to the next call, so that a new call cannot overtake it.
      const [next] = calls.waiting;
      if (next) next();
      else if (--calls.running === 0) this.#byAddress.delete(address);
    }
  }
}

function waitForPlace(waiting: Set<() => void>, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  return new Promise((resolve, reject) => {
    const end = (): void => {
      waiting.delete(end);
      signal.removeEventListener("abort", end);
      if (signal.aborted) reject(signal.reason);
      else resolve();
    };
    waiting.add(end);
    signal.addEventListener("abort", end);
  });
}
