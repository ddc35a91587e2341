/**
 * Keeps the last lines of container runs that the node has removed: those of deleted pods, and
 * earlier runs of restarted containers. Each run is one file in the CRI's format, named after its
 * namespace, its pod's uid and its container's id. The next agent reads the folder again.
 *
 * Owns `logs/kept/` in the agent's data folder.
 */
import { mkdir, readdir, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, errorText, ifExists, type Logger, Mutex, type Timer } from "@sagong/base";
import { KEPT_RUN_BYTES, type RunIdentity } from "@sagong/client/agent";
import { type KeptLog, KeptLogIndex } from "./kept-log-index.ts";
import { recordsBackwards } from "./log-records.ts";
import { openLogFiles } from "./open-log-files.ts";

export interface KeptLogOptions {
  readonly dataDir: string;
  /** Disk space for the last lines of removed containers. 0 keeps none. Default: 128 MiB. */
  readonly keptLogBytes?: number | undefined;
  /** The retention time of those lines: that of the API server's history. Default: one day. */
  readonly historyMs?: number | undefined;
}

interface KeptLogDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
}

const DEFAULT_BYTES = 128 * 2 ** 20;
const DEFAULT_AGE_MS = 24 * 60 * 60_000;
/** Without a history, the store itself keeps past states for up to this time. */
const MIN_AGE_MS = 10 * 60_000;
const EXPIRE_PERIOD_MS = 5 * 60_000;

export class KeptLogs {
  readonly #folder: string;
  readonly #isOn: boolean;
  readonly #index: KeptLogIndex;
  readonly #dependencies: KeptLogDependencies;
  /** Only one operation at a time uses the folder, so many deletions open few files. */
  readonly #turns = new Mutex();
  #timer: Timer | undefined;

  constructor(options: KeptLogOptions, dependencies: KeptLogDependencies) {
    const { dataDir, keptLogBytes: maxBytes = DEFAULT_BYTES, historyMs = DEFAULT_AGE_MS } = options;
    this.#folder = join(dataDir, "logs", "kept");
    this.#isOn = maxBytes > 0;
    this.#index = new KeptLogIndex({ maxBytes, maxAgeMs: Math.max(historyMs, MIN_AGE_MS) });
    this.#dependencies = dependencies;
  }

  /** Reads the folder in the background, and applies the present limits to it. */
  start(): void {
    void this.#takeTurn(() => this.#load());
    this.#expireRegularly();
  }

  /** Never rejects: a full disk must not stop the removal of a pod. */
  async keep(run: RunIdentity, logPath: string): Promise<void> {
    if (!this.#isOn) return;
    await this.#takeTurn(async () => {
      const tail = await readTail(logPath);
      if (tail.length === 0) return;
      const file = fileOf(run);
      const keptAtMs = this.#dependencies.clock.wallMs();
      await this.#delete(
        this.#index.add({ namespace: run.namespace, file, bytes: tail.length, keptAtMs }),
      );
      if (!this.#index.has({ namespace: run.namespace, file })) return;
      await mkdir(this.#folder, { recursive: true, mode: 0o700 });
      await writeFile(join(this.#folder, file), tail, { mode: 0o600 });
    });
  }

  /** Resolves with the path of the run's lines, or undefined if none are kept. */
  find(run: RunIdentity): Promise<string | undefined> {
    const file = fileOf(run);
    return this.#turns.run(async () =>
      this.#index.has({ namespace: run.namespace, file }) ? join(this.#folder, file) : undefined,
    );
  }

  async close(): Promise<void> {
    this.#timer?.cancel();
    await this.#turns.run(async () => undefined);
  }

  async #load(): Promise<void> {
    const logs: KeptLog[] = [];
    for (const file of (await ifExists(readdir(this.#folder))) ?? []) {
      const [namespace = ""] = file.split("_");
      const { size: bytes, mtimeMs: keptAtMs } = await stat(join(this.#folder, file));
      logs.push({ namespace, file, bytes, keptAtMs });
    }
    for (const log of logs.toSorted((a, b) => a.keptAtMs - b.keptAtMs))
      await this.#delete(this.#index.add(log));
  }

  #expireRegularly(): void {
    const { clock } = this.#dependencies;
    void this.#takeTurn(() => this.#delete(this.#index.expire(clock.wallMs())));
    this.#timer = clock.schedule(EXPIRE_PERIOD_MS, () => this.#expireRegularly());
  }

  async #delete(logs: readonly KeptLog[]): Promise<void> {
    for (const { file } of logs) await rm(join(this.#folder, file), { force: true });
  }

  async #takeTurn(work: () => Promise<void>): Promise<void> {
    try {
      await this.#turns.run(work);
    } catch (error) {
      this.#dependencies.logger.warn("the last lines of containers cannot be kept", {
        error: errorText(error),
      });
    }
  }
}

function fileOf({ namespace, uid, containerId }: RunIdentity): string {
  return `${[namespace, uid, containerId].map(encodeURIComponent).join("_")}.log`;
}

/** Reads as many whole records from the end of a log as a run may keep, also across a rotation. */
async function readTail(path: string): Promise<Buffer> {
  const files = await openLogFiles(path);
  const records: string[] = [];
  const joined = (): Buffer => Buffer.from(records.toReversed().join(""), "latin1");
  let bytes = 0;
  try {
    for (const { handle } of files.toReversed()) {
      for await (const { record } of recordsBackwards(handle)) {
        bytes += record.length + 1;
        if (bytes > KEPT_RUN_BYTES) return joined();
        records.push(`${record}\n`);
      }
    }
    return joined();
  } finally {
    await Promise.all(files.map(({ handle }) => handle.close()));
  }
}
