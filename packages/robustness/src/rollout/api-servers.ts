/**
 * The API servers. Each has the real registry, watch caches and client, and its own link to the
 * shared store. Servers can be stopped and started. Programs that are connected to a stopped server
 * are notified at once.
 */
import { POD_METRICS, type PodMetrics } from "@sagong/api/kinds";
import { loadSchema } from "@sagong/api/load-schema";
import { InProcessClient, Registry } from "@sagong/apiserver/registry";
import { type Random, randomBelow, silentLogger } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { World } from "../world/world.ts";
import { SimulatedProcess } from "./simulated-process.ts";
import { StoreLink, type SimulatedStore } from "./simulated-store.ts";

/** One run of an API server. */
export class ApiServer {
  readonly client: ObjectClient;
  readonly process: SimulatedProcess;
  readonly #registry: Registry;
  readonly #onDown = new Set<() => void>();

  constructor(process: SimulatedProcess, registry: Registry, client: ObjectClient) {
    this.process = process;
    this.#registry = registry;
    this.client = client;
  }

  get isRunning(): boolean {
    return this.process.isAlive;
  }

  onDown(listener: () => void): () => void {
    this.#onDown.add(listener);
    return () => this.#onDown.delete(listener);
  }

  kill(): void {
    this.process.kill();
    for (const listener of this.#onDown) listener();
    this.#onDown.clear();
  }

  /** SIGTERM: watches end in an orderly way. */
  async stop(): Promise<void> {
    await this.#registry.close();
    this.kill();
  }
}

export interface ApiServersOptions {
  readonly world: World;
  readonly store: SimulatedStore;
  readonly count: number;
  /** Maximum one-way delay between a server and the store. */
  readonly storeDelayMs: number;
  /** The current resource usage of pods. */
  readonly metrics: () => readonly PodMetrics[];
}

export class ApiServers {
  readonly #options: ApiServersOptions;
  readonly #running: (ApiServer | undefined)[];
  readonly #heldUntilMs: number[];
  readonly #schema = loadSchema();

  constructor(options: ApiServersOptions) {
    this.#options = options;
    this.#running = Array.from({ length: options.count }, () => undefined);
    this.#heldUntilMs = Array.from({ length: options.count }, () => 0);
    for (let i = 0; i < options.count; i++) this.start(i);
  }

  /** A random running server; undefined if there is none. */
  pick(random: Random): ApiServer | undefined {
    const running = this.#running.filter((server) => server !== undefined);
    return running[randomBelow(random, Math.max(1, running.length))];
  }

  at(index: number): ApiServer | undefined {
    return this.#running[index];
  }

  start(index: number): void {
    if (this.#running[index]) return;
    const { world, store, storeDelayMs, metrics } = this.#options;
    const process = new SimulatedProcess(world, `apiserver-${index}`);
    const { clock, random } = process;
    const storage = new StoreLink({
      world,
      store,
      process,
      delayMs: () => (storeDelayMs === 0 ? 0 : randomBelow(random, storeDelayMs + 1)),
      heldUntilMs: () => this.#heldUntilMs[index] ?? 0,
    });
    const registry = new Registry({
      schema: this.#schema,
      storage,
      clock,
      random,
      logger: silentLogger,
      newUid: () => uid(random),
      maxDecoded: 4, // Most pods are packed, as in a large cluster.
    });
    registry.serveComputed(POD_METRICS, () => Promise.resolve(metrics()));
    const client = new InProcessClient({ registry, schema: this.#schema, clock });
    const server = new ApiServer(process, registry, client);
    server.onDown(() => {
      this.#running[index] = undefined;
    });
    this.#running[index] = server;
  }

  /** Hides changes of the store from the server's watch caches until `untilMs`. */
  delayWatchCache(index: number, untilMs: number): void {
    this.#heldUntilMs[index] = untilMs;
  }

  /** Starts all servers, and stops delaying their caches. */
  heal(): void {
    this.#heldUntilMs.fill(0);
    for (let i = 0; i < this.#running.length; i++) this.start(i);
  }
}

/** A UID in the format of RFC 9562, derived from the seed so that runs are repeatable. */
function uid(random: Random): string {
  const hex = Array.from({ length: 4 }, () => random.nextUint32().toString(16).padStart(8, "0"));
  const text = hex.join("");
  return `${text.slice(0, 8)}-${text.slice(8, 12)}-4${text.slice(13, 16)}-a${text.slice(17, 20)}-${text.slice(20)}`;
}
