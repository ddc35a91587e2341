/**
 * One store member in this process, as an object that starts and stops. Uses `startStore` of
 * `@sagong/kv` with defaults for port, disk, clock and random numbers.
 */
import {
  createLogger,
  type LogRecord,
  type OptionNames,
  seededRandom,
  silentLogger,
  unknownOptionMessage,
} from "@sagong/base";
import { randomSeed, realClock } from "@sagong/base/real";
import {
  type FlagName,
  loadStoreConfig,
  memoryMemberDisk,
  type RunningStore,
  startStore as startMember,
  type StoreConfig,
} from "@sagong/kv";
import { createEtcdClient } from "@sagong/kv/client";
import { createStoreClient, type StoreClient } from "@sagong/kv/public-client";
import { type StopReminder, stopReminder } from "./testing/stop-reminder.ts";

/** Options of `startStore()`. */
export interface StoreSettings {
  /** Folder for the data. Default: data is in memory, and lost when the store stops. */
  readonly dataDir?: string | undefined;
  /** Client port on 127.0.0.1. Default: a free port. */
  readonly clientPort?: number | undefined;
  /**
   * Other settings, keyed by their `sagong store` flag names, which are the same as etcd's: `{
   * "quota-backend-bytes": 8 * 1024 ** 3 }`.
   */
  readonly flags?: Readonly<Partial<Record<FlagName, string | number | boolean>>> | undefined;
  /** Receives the store's log records of level `info` and above. */
  readonly onLog?: ((record: LogRecord) => void) | undefined;
}

const SETTINGS: OptionNames<StoreSettings> = {
  dataDir: true,
  clientPort: true,
  flags: true,
  onLog: true,
};

/** A running store with the etcd v3 API: etcdctl and every etcd client work with it. */
export interface Store extends AsyncDisposable {
  /** Client URLs: `http://127.0.0.1:…`. */
  readonly endpoints: readonly string[];
  /** Aborted when the store has stopped. The reason is `stop()` or a disk error. */
  readonly stopped: AbortSignal;
  /**
   * Returns a client that calls the store without a network. The client is closed when the store
   * stops.
   */
  client(): StoreClient;
  /** Closes clients, listeners and the store, in this order. */
  stop(): Promise<void>;
}

/** An invalid setting. The message names the setting and the expected value. */
export class StoreSettingsError extends Error {
  override readonly name: string = "StoreSettingsError";
}

/**
 * Starts a single-member store, and resolves when it accepts writes. With the flag
 * `initial-cluster`, starts one member of a larger store instead, and resolves when the member
 * listens. Rejects with `StoreSettingsError`, or with the error that `sagong store` would print.
 */
export async function startStore(settings: StoreSettings = {}): Promise<Store> {
  const unknown = unknownOptionMessage(settings, SETTINGS);
  if (unknown !== undefined) throw new StoreSettingsError(`Cannot start a store: ${unknown}`);
  const { dataDir, flags = {}, onLog } = settings;
  const isKept = dataDir !== undefined || "data-dir" in flags;
  const config = configOf(settings);
  const member = await startMember(config, {
    clock: realClock(),
    logger: onLog ? createLogger(config.logLevel, onLog) : silentLogger,
    randomSeed: randomSeed(),
    ...(isKept ? {} : { disk: memoryMemberDisk() }),
  });
  const say = (text: string): void => process.emitWarning(text, "SagongWarning");
  const store = new MemberStore(member, stopReminder("startStore()", { env: process.env, say }));
  if (config.initialCluster.length === 1) await store.ready();
  return store;
}

function configOf({ dataDir, clientPort = 0, flags = {} }: StoreSettings): StoreConfig {
  const url = `http://127.0.0.1:${clientPort}`;
  const given = {
    ...(dataDir === undefined ? {} : { "data-dir": dataDir }),
    "listen-client-urls": url,
    "advertise-client-urls": url,
    ...flags,
  };
  const args = Object.entries(given).map(([name, value]) => `--${name}=${value}`);
  const loaded = loadStoreConfig(args, {});
  if (loaded.kind !== "config") {
    const why = loaded.kind === "error" ? loaded.error : `${loaded.kind} is no setting`;
    throw new StoreSettingsError(`Cannot start a store: ${why}`);
  }
  // A single member has no peers, so it needs no peer port.
  const isAlone = loaded.config.initialCluster.length === 1 && !("listen-peer-urls" in flags);
  return isAlone ? { ...loaded.config, listenPeerUrls: [] } : loaded.config;
}

class MemberStore implements Store {
  readonly #member: RunningStore;
  readonly #reminder: StopReminder | undefined;
  readonly #clients = new Set<StoreClient>();
  readonly #stop = new AbortController();
  #stopping: Promise<void> | undefined;

  constructor(member: RunningStore, reminder: StopReminder | undefined) {
    this.#member = member;
    this.#reminder = reminder;
    member.onFatal((error) => this.#stop.abort(error));
  }

  get endpoints(): readonly string[] {
    return this.#member.clientUrls;
  }

  get stopped(): AbortSignal {
    return this.#stop.signal;
  }

  /** Resolves when the store has a leader: linearizable reads need one. */
  async ready(): Promise<void> {
    const client = this.client();
    try {
      await client.get("ready");
    } catch (error) {
      await this.stop();
      throw error;
    }
    this.#clients.delete(client);
    await client.close();
  }

  client(): StoreClient {
    const clock = realClock();
    const etcd = createEtcdClient({ channels: [this.#member.memoryChannel()] }, { clock });
    const client = createStoreClient(etcd, clock, seededRandom(randomSeed()));
    this.#clients.add(client);
    return client;
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#close();
    return this.#stopping;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #close(): Promise<void> {
    this.#reminder?.close();
    this.#stop.abort(new Error("the store was stopped"));
    await Promise.all([...this.#clients].map((client) => client.close()));
    await this.#member.close();
  }
}
