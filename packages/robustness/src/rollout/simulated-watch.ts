/** The state of a program's network, and the watches over it. Each watch shows its objects late, but in order. */
import type { KubeObject, Resource, Stored, WatchEvent } from "@sagong/api";
import { randomBelow } from "@sagong/base";
import type { WatchOptions } from "@sagong/client";
import type { World } from "../world/world.ts";
import type { ApiServer } from "./api-servers.ts";
import type { SimulatedProcess } from "./simulated-process.ts";

/** The kind of a program's request. `change` is an update or a patch, `scale` only changes the size. */
export type Verb = "create" | "change" | "scale" | "delete" | "evict";

/** The context that both directions of a link share. */
export interface LinkContext {
  readonly world: World;
  readonly process: SimulatedProcess;
  readonly state: NetworkState;
  readonly observer: RequestObserver;
}

/** The current state of a program's network. Faults change it. */
export class NetworkState {
  /** Maximum one-way delay. */
  delayMs = 5;
  /** Maximum additional delay of watches. Not a fault, so healing does not change it. */
  readonly watchDelayMs: number;
  loseRequestShare = 0;
  loseAnswerShare = 0;
  isCut = false;
  /** The time until which watches deliver nothing, keyed by resource or "*". */
  readonly heldUntilMs: Map<string, number> = new Map<string, number>();
  readonly watches: Set<() => void> = new Set<() => void>();

  constructor(watchDelayMs = 0) {
    this.watchDelayMs = watchDelayMs;
  }

  heal(): void {
    this.delayMs = 5;
    this.loseRequestShare = 0;
    this.loseAnswerShare = 0;
    this.isCut = false;
    this.heldUntilMs.clear();
  }

  breakWatches(): void {
    for (const end of this.watches) end();
  }
}

/** Tells the checker which requests a program sends and which objects it has seen. */
export interface RequestObserver {
  /** Called when a program sends a write. */
  onWrite(process: SimulatedProcess, verb: Verb, key: string): void;
  /** Called when a watch shows an object to a program. */
  onWatchEvent(process: SimulatedProcess, resource: string, object: KubeObject): void;
}

/** One watch. The server's events are read immediately, and shown to the program when they arrive. */
export class SimulatedWatch<T extends KubeObject> {
  readonly #resource: Resource<T>;
  readonly #options: LinkContext & { readonly server: ApiServer };
  readonly #abort = new AbortController();
  #arrived: WatchEvent<Stored<T>>[] = [];
  #wake: (() => void) | undefined;
  #lastMs = 0;
  #isOver = false;
  #error: unknown;
  #leave: () => void = () => {};

  constructor(resource: Resource<T>, options: LinkContext & { readonly server: ApiServer }) {
    this.#resource = resource;
    this.#options = options;
  }

  begin(options: Omit<WatchOptions, "signal">): void {
    const { server, state, process, world } = this.#options;
    const breakConnection = (): void => {
      this.#abort.abort(new Error("the connection is broken"));
      world.defer(() => process.gate.enter(() => this.end(undefined)));
    };
    state.watches.add(breakConnection);
    const offDown = server.onDown(breakConnection);
    const offKill = process.onKill(() => this.#abort.abort(new Error("the client is dead")));
    this.#leave = (): void => {
      state.watches.delete(breakConnection);
      offDown();
      offKill();
    };
    void this.#read(
      server.client.watch(this.#resource, { ...options, signal: this.#abort.signal }),
    );
  }

  /** The next event; undefined at the end. Rejects with the server's error. */
  async next(): Promise<WatchEvent<Stored<T>> | undefined> {
    while (this.#arrived.length === 0 && !this.#isOver) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    const event = this.#arrived.shift();
    if (!event && this.#error !== undefined) throw this.#error;
    return event;
  }

  end(error: unknown): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#error = error;
    this.#leave();
    this.#abort.abort(new Error("the watch is over"));
    this.#wake?.();
  }

  async #read(events: AsyncIterable<WatchEvent<Stored<T>>>): Promise<void> {
    try {
      for await (const event of events) {
        if (this.#abort.signal.aborted) return;
        this.#scheduleDelivery(() => this.#deliverEvent(event));
      }
      this.#scheduleDelivery(() => this.end(undefined));
    } catch (error) {
      this.#scheduleDelivery(() => this.end(error));
    }
  }

  /** Delivers an event after all earlier ones, and not while watches of this resource are delayed. */
  #scheduleDelivery(arrive: () => void): void {
    const { world, state, process } = this.#options;
    const held = Math.max(
      state.heldUntilMs.get(this.#resource.resource) ?? 0,
      state.heldUntilMs.get("*") ?? 0,
    );
    const wayMs = 1 + randomBelow(process.random, state.delayMs + state.watchDelayMs);
    this.#lastMs = Math.max(this.#lastMs, held, world.nowMs + wayMs);
    process.gate.after(this.#lastMs - world.nowMs, () => {
      if (!this.#isOver && !this.#abort.signal.aborted) arrive();
    });
  }

  #deliverEvent(event: WatchEvent<Stored<T>>): void {
    const { observer, process } = this.#options;
    if (event.type === "ADDED" || event.type === "MODIFIED") {
      observer.onWatchEvent(process, this.#resource.resource, event.object);
    }
    this.#arrived.push(event);
    this.#wake?.();
  }
}
