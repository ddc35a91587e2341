/**
 * Tracks connections to on-demand services, which have no pods while idle. A connection waits here
 * until the service has an endpoint. Only traffic marks a service as in use: an open connection
 * without data does not count.
 */
import type { Socket } from "node:net";
import { type Clock, delay } from "@sagong/base";

/** Maximum time that a connection waits for an endpoint. Programs rarely take longer to start. */
const MAX_WAIT_MS = 120_000;
/** Maximum number of waiting connections per node. Further ones are refused. */
const MAX_WAITING = 4_096;
/**
 * Maximum number of waiting connections per namespace, so that other namespaces can still wake
 * their services.
 */
const MAX_WAITING_PER_NAMESPACE = 1_024;
/** Delay before a waiting connection tries again to reach an endpoint. */
const RETRY_MS = 100;

export interface TrackedConnection {
  /**
   * Waits before the next attempt to reach an endpoint. Resolves with false if the connection must
   * be refused, because it has waited too long or too many connections are waiting.
   */
  wait(): Promise<boolean>;
  /** Must be called when the connection has an endpoint or is refused. */
  end(): void;
}

/**
 * Called when a service is used. `isWaiting` is true if a connection is waiting for the first
 * endpoint.
 */
type OnUse = (isWaiting: boolean) => void;

export class OnDemandTraffic {
  readonly #clock: Clock;
  /** Transferred bytes at the last check, by service (`namespace/name`) and connection. */
  readonly #open = new Map<string, Map<Socket, number>>();
  readonly #used = new Set<string>();
  readonly #waitingByNamespace = new Map<string, number>();
  #waiting = 0;
  #onUse: OnUse = () => {};

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `handler` for each new connection. */
  onUse(handler: OnUse): void {
    this.#onUse = handler;
  }

  get hasConnections(): boolean {
    return this.#open.size > 0;
  }

  /** Registers a connection of a client to a service. */
  enter(service: string, client: Socket): TrackedConnection {
    const sockets = this.#open.getOrInsertComputed(service, () => new Map());
    sockets.set(client, 0);
    this.#used.add(service);
    client.once("close", () => {
      this.#used.add(service);
      sockets.delete(client);
      if (sockets.size === 0) this.#open.delete(service);
    });
    this.#onUse(false);
    return this.#createTrackedConnection(service, client);
  }

  /** Records the use of a service whose connections bypass this process. */
  recordUse(service: string): void {
    this.#used.add(service);
    this.#onUse(false);
  }

  /** Services with traffic since the last call. */
  takeUsedServices(): ReadonlySet<string> {
    const used = new Set(this.#used);
    this.#used.clear();
    for (const [service, sockets] of this.#open) {
      for (const [socket, before] of sockets) {
        const now = socket.bytesRead + socket.bytesWritten;
        if (now !== before) used.add(service);
        sockets.set(socket, now);
      }
    }
    return used;
  }

  #countWaiting(namespace: string, change: 1 | -1): void {
    this.#waiting += change;
    const count = (this.#waitingByNamespace.get(namespace) ?? 0) + change;
    if (count === 0) this.#waitingByNamespace.delete(namespace);
    else this.#waitingByNamespace.set(namespace, count);
  }

  #createTrackedConnection(service: string, client: Socket): TrackedConnection {
    const untilMs = this.#clock.monotonicMs() + MAX_WAIT_MS;
    const [namespace = ""] = service.split("/");
    let isWaiting = false;
    return {
      wait: async () => {
        if (!isWaiting) {
          const own = this.#waitingByNamespace.get(namespace) ?? 0;
          if (this.#waiting >= MAX_WAITING || own >= MAX_WAITING_PER_NAMESPACE) return false;
          isWaiting = true;
          this.#countWaiting(namespace, 1);
          this.#onUse(true);
        }
        // A waiting client uses the service, although it transfers no data.
        this.#used.add(service);
        await delay(this.#clock, RETRY_MS);
        return !client.destroyed && this.#clock.monotonicMs() < untilMs;
      },
      end: () => {
        if (isWaiting) this.#countWaiting(namespace, -1);
        isWaiting = false;
      },
    };
  }
}
