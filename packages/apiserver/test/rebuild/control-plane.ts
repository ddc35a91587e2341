/**
 * One store member with a data folder, and two API servers that use it. All run in the test's
 * process. The servers have the real storage, history, registry and HTTPS listener. They create no
 * objects of their own and never compact, so that only the test changes the store.
 */
import { randomUUID } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Clock, MetricsRegistry, seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type KeyPair, openPki } from "@sagong/client/pki";
import { type RunningStore, startStore } from "@sagong/kv";
import { restoreMember, saveSnapshot, SnapshotContents, SnapshotFile } from "@sagong/kv/backup";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import { CustomResources } from "../../src/custom-resources/custom-resources.ts";
import type { History } from "../../src/history/history.ts";
import { TimeSliceScheduler } from "../../src/limits/turns.ts";
import { InProcessClient } from "../../src/registry/in-process-client.ts";
import { ApiServer } from "../../src/server/api-server.ts";
import { Closers } from "../../src/server/parts/closers.ts";
import { openRegistry } from "../../src/server/parts/open-registry.ts";
import { openStorage } from "../../src/server/parts/open-storage.ts";
import { serverNetwork } from "../../src/server/parts/server-network.ts";
import { Transport } from "../fixture.ts";
import { oneMemberConfig } from "../storage/one-member-store.ts";
import { StoreLink } from "./store-link.ts";

export interface TestServer {
  /** Unique among all servers of a run, even across restarts. */
  readonly name: string;
  readonly http: Transport;
  readonly link: StoreLink;
  readonly history: History;
  close(): Promise<void>;
}

/** Client certificates, keyed by their name in `Transport`. */
export const USERS = { admin: "ann", stranger: "bob" } as const;
export const HISTORY_MS: number = 3_600_000;

/**
 * Timers up to this delay run faster. They are pauses before a retry, or timeouts that have a
 * fallback.
 */
const SHORT_TIMER_MS = 500;
const SHORT_TIMER_SPEED = 10;

/** The time of day moves only when the test moves it. */
class ManualWallClock implements Clock {
  readonly #real = realClock();
  readonly #startMs = this.#real.wallMs();
  #addedMs = 0;

  advance(ms: number): void {
    this.#addedMs += ms;
  }

  wallMs = (): number => this.#startMs + this.#addedMs;
  monotonicMs = (): number => this.#real.monotonicMs() + this.#addedMs;
  schedule: Clock["schedule"] = (delayMs, callback) =>
    this.#real.schedule(delayMs > SHORT_TIMER_MS ? delayMs : delayMs / SHORT_TIMER_SPEED, callback);
}

export class ControlPlane {
  readonly clock: ManualWallClock = new ManualWallClock();
  readonly servers: TestServer[] = [];
  /** A client that bypasses the API servers. */
  readonly store: EtcdClient;
  readonly #link = new StoreLink();
  readonly #dir: string;
  #member: RunningStore | undefined;
  #started = 0;
  #storeStarts = 0;

  private constructor(dir: string) {
    this.#dir = dir;
    this.store = createEtcdClient({ channels: [this.#link] }, { clock: this.clock });
  }

  static async open(): Promise<ControlPlane> {
    const plane = new ControlPlane(await mkdtemp(join(tmpdir(), "sagong-rebuild-")));
    await plane.startStore();
    for (const index of [0, 1]) await plane.startServer(index);
    return plane;
  }

  async startStore(): Promise<void> {
    // Lease ids are derived from the seed, so each start needs a new seed, as in production.
    const randomSeed = ++this.#storeStarts;
    const dependencies = { clock: realClock(), logger: silentLogger, randomSeed };
    this.#member = await startStore(oneMemberConfig(join(this.#dir, "data")), dependencies);
    for (const link of this.#links) this.connect(link);
  }

  async stopStore(): Promise<void> {
    for (const link of this.#links) await link.close();
    await this.#member?.close();
    this.#member = undefined;
  }

  connect(link: StoreLink): void {
    if (!this.#member) throw new Error("Cannot connect: the store is stopped");
    link.connect(this.#member.memoryChannel());
  }

  async saveBackup(): Promise<void> {
    await saveSnapshot(this.store.snapshot(), join(this.#dir, "backup.db"));
  }

  /** Replaces the data of the stopped store with the last backup. */
  async restoreBackup(bumpRevision: number): Promise<void> {
    const config = oneMemberConfig(join(this.#dir, "data"));
    await rm(config.dataDir, { recursive: true });
    const file = await SnapshotFile.open(join(this.#dir, "backup.db"));
    try {
      await restoreMember(new SnapshotContents(file.database), {
        config,
        clock: this.clock,
        bumpRevision,
      });
    } finally {
      await file.close();
    }
  }

  /** The previous server with this index must already be closed. */
  async startServer(index: number): Promise<void> {
    const link = new StoreLink();
    this.connect(link);
    const name = `server-${++this.#started}`;
    this.servers[index] = await openServer({ name, link, clock: this.clock, dir: this.#dir });
  }

  async close(): Promise<void> {
    for (const server of this.servers) await server.close();
    await this.store.close();
    await this.stopStore();
    await rm(this.#dir, { recursive: true });
  }

  get #links(): readonly StoreLink[] {
    return [this.#link, ...this.servers.map(({ link }) => link)];
  }
}

interface ServerSettings extends Pick<TestServer, "name" | "link"> {
  readonly clock: Clock;
  readonly dir: string;
}

async function openServer({ name, link, clock, dir }: ServerSettings): Promise<TestServer> {
  const pki = await openPki(join(dir, "pki"), { clock: realClock() });
  const pairOf = (commonName: string): Promise<KeyPair> =>
    pki.clientCertificate(commonName, { commonName, organization: "system:masters" });
  const pairs = { admin: await pairOf(USERS.admin), stranger: await pairOf(USERS.stranger) };
  const options = {
    storeChannels: [link],
    pkiDir: join(dir, "pki"),
    kubeconfig: join(dir, "kubeconfig"),
    bindAddress: "127.0.0.1",
    securePort: 0,
    version: "0.0.0",
    compactionIntervalMs: 0,
    historyMs: HISTORY_MS,
  };
  const opened = new Closers();
  const metrics = new MetricsRegistry();
  const random = seededRandom(1);
  const { pause, pauseBatched } = new TimeSliceScheduler(clock);
  const dependencies = {
    clock,
    random,
    logger: silentLogger,
    newUid: randomUUID,
    metrics,
    opened,
    pause,
    pauseBatched,
  };
  const storage = await openStorage(options, dependencies);
  const nodeClient = { ...pairs.admin, ca: pki.ca, kubelets: { ca: undefined } };
  const base = { ...dependencies, ...serverNetwork(options), ...storage, nodeClient };
  const local = { ...base, ...(await openRegistry(options, base)) };
  const customResources = new CustomResources({ ...local, client: new InProcessClient(local) });
  opened.add(() => customResources.close());
  const { history } = storage;
  const server = await ApiServer.listen(
    { host: "127.0.0.1", port: 0, tls: { ...pki.apiServer, ca: pki.ca }, version: "0.0.0" },
    { ...local, past: history.past, isStoreReady: () => Promise.resolve(true) },
  );
  opened.add(() => server.close());
  const http = new Transport(server.port, pki.ca, { ...pairs, nobody: undefined });
  opened.add(() => http.close());
  return { name, http, link, history, close: () => opened.close() };
}
