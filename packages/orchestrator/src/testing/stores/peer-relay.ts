/**
 * A relay for all bytes between members. It delays them, limits their bandwidth, stalls a link, and
 * resets connections at one end or both. None of this needs root.
 *
 * P1 the bytes of one direction keep their order, and none is lost or invented.
 * P2 each direction buffers at most `HELD_BYTES_MAX`. Beyond that, the relay stops reading from the
 * sender.
 * P3 a stalled direction passes nothing: no bytes, no new connection, and no end of a connection.
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import type { Clock, Timer } from "@sagong/base";

/** Properties of one direction of a link. */
export interface LinkQuality {
  readonly delayMs: number;
  /** Bandwidth; Infinity means no limit. */
  readonly bytesPerSecond: number;
  /** Whether no data passes while both connections stay open. */
  readonly isStalled: boolean;
}

/** The names of a connection's two members, and the way to the called one. */
export interface Route {
  readonly from: string;
  readonly to: string;
  readonly target: { readonly host: string; readonly port: number; readonly localAddress?: string };
}

const GOOD: LinkQuality = { delayMs: 0, bytesPerSecond: Infinity, isStalled: false };
/** A few TCP windows, like the data in flight on a slow link. */
const HELD_BYTES_MAX = 1024 * 1024;

interface Connection extends Route {
  readonly caller: Socket;
  readonly called: Socket;
}

export class PeerRelay {
  readonly #clock: Clock;
  readonly #servers: Server[] = [];
  /** Connections that are open at both ends. */
  readonly #connections = new Set<Connection>();
  readonly #sockets = new Set<Socket>();
  readonly #qualities = new Map<string, LinkQuality>();
  /** Work that waits for a stalled link. It is tried again after each change of a link. */
  readonly #stalled = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves with the port. `findRoute` returns undefined to refuse a connection. */
  async listen(
    address: { readonly host: string; readonly port: number },
    findRoute: (caller: Socket) => Route | undefined | Promise<Route | undefined>,
  ): Promise<number> {
    const accept = async (caller: Socket): Promise<void> => {
      this.#own(caller);
      const route = await findRoute(caller);
      if (route && !caller.destroyed) this.#open(caller, route);
      else caller.destroy();
    };
    const server = createServer((caller) => void accept(caller));
    await once(server.listen(address), "listening");
    this.#servers.push(server);
    return (server.address() as AddressInfo).port; // The server listens on TCP.
  }

  /** Sets the quality of the traffic from `from` to `to`, whichever member opened the connection. */
  setLink(from: string, to: string, quality: Partial<LinkQuality>): void {
    this.#qualities.set(`${from} > ${to}`, { ...this.#quality(from, to), ...quality });
    this.#retryStalled();
  }

  heal(): void {
    this.#qualities.clear();
    this.#retryStalled();
  }

  /** Resets the connections between two members at both ends and returns their number. */
  reset(a: string, b: string): number {
    const connections = this.#connectionsBetween(a, b);
    for (const { caller, called } of connections) {
      caller.resetAndDestroy();
      called.resetAndDestroy();
    }
    return connections.length;
  }

  /** Resets only the called end. The caller is not notified and continues to send. */
  makeHalfOpen(a: string, b: string): number {
    const connections = this.#connectionsBetween(a, b);
    for (const connection of connections) {
      this.#connections.delete(connection);
      const { caller, called } = connection;
      called.removeAllListeners("close").removeAllListeners("data").resetAndDestroy();
      this.#sockets.delete(called);
      caller.removeAllListeners("data").resume();
    }
    return connections.length;
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all(this.#servers.splice(0).map((server) => once(server.close(), "close")));
  }

  #own(socket: Socket): Socket {
    this.#sockets.add(socket);
    // An error closes the socket, and the other member learns of that.
    socket.setNoDelay(true).on("error", () => socket.destroy());
    return socket.on("close", () => this.#sockets.delete(socket));
  }

  #open(caller: Socket, route: Route): void {
    const { from, to, target } = route;
    if (this.#quality(from, to).isStalled) {
      const retry = (): void => {
        caller.off("close", forget);
        this.#open(caller, route);
      };
      const forget = (): void => void this.#stalled.delete(retry);
      this.#stalled.add(retry);
      caller.once("close", forget);
      return;
    }
    const called = this.#own(connect(target));
    const connection = { ...route, caller, called };
    this.#connections.add(connection);
    for (const socket of [caller, called]) {
      socket.on("close", () => this.#connections.delete(connection));
    }
    this.#forward(caller, called, () => this.#quality(from, to));
    this.#forward(called, caller, () => this.#quality(to, from));
  }

  /** Forwards one direction of a connection. Its end closes both, because no peer half-closes. */
  #forward(source: Socket, target: Socket, qualityNow: () => LinkQuality): void {
    const held: { readonly bytes: Buffer | undefined; readonly dueMs: number }[] = [];
    let heldBytes = 0;
    let freeAtMs = 0;
    let timer: Timer | undefined;
    const release = (): void => {
      timer?.cancel();
      for (let first = held[0]; first && !target.writableNeedDrain; first = held[0]) {
        if (qualityNow().isStalled) return void this.#stalled.add(release);
        const waitMs = first.dueMs - this.#clock.monotonicMs();
        if (waitMs > 0) {
          timer = this.#clock.schedule(waitMs, release);
          break;
        }
        held.shift();
        heldBytes -= first.bytes?.length ?? 0;
        if (first.bytes) target.write(first.bytes);
        else target.destroySoon();
      }
      if (heldBytes < HELD_BYTES_MAX) source.resume();
    };
    const hold = (bytes: Buffer | undefined): void => {
      if (target.destroyed) return;
      const { delayMs, bytesPerSecond } = qualityNow();
      const { length = 0 } = bytes ?? {};
      freeAtMs = Math.max(freeAtMs, this.#clock.monotonicMs()) + (length / bytesPerSecond) * 1000;
      held.push({ bytes, dueMs: freeAtMs + delayMs });
      heldBytes += length;
      if (heldBytes >= HELD_BYTES_MAX) source.pause();
      if (held.length === 1) release();
    };
    source.on("data", hold).on("close", () => hold(undefined));
    source.resume();
    target.on("drain", release).on("close", () => {
      timer?.cancel();
      this.#stalled.delete(release);
      source.resume();
    });
  }

  #retryStalled(): void {
    const waiting = [...this.#stalled];
    this.#stalled.clear();
    for (const retry of waiting) retry();
  }

  #connectionsBetween(a: string, b: string): readonly Connection[] {
    const ends = [a, b].toSorted().join();
    return [...this.#connections].filter(({ from, to }) => [from, to].toSorted().join() === ends);
  }

  #quality(from: string, to: string): LinkQuality {
    return this.#qualities.get(`${from} > ${to}`) ?? GOOD;
  }
}
