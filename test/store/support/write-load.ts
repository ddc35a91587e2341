/**
 * Clients that write to a store while a test changes its members. Like users' programs, each client
 * has the endpoints of all members and starts with a different one.
 */
import { setTimeout as delay } from "node:timers/promises";
import { encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import { RpcError } from "@sagong/rpc";
import { retryUntil } from "../../support/until.ts";

/** Timeout until all clients know a new member. */
const LIMIT_MS = 200_000;
/** Maximum duration of a write. A slower write indicates a failed election. */
const WRITE_LIMIT_MS = 10_000;
/** Pause between writes, so that the members get enough CPU time. */
const PAUSE_MS = 15;

export interface WriteResults {
  readonly acknowledged: readonly string[];
  /** Errors that the client received. These writes may exist or not. */
  readonly failures: readonly string[];
  /** Longest time for which one of the writers got no acknowledgement. */
  readonly longestGapMs: number;
}

/** Each writer writes its own keys `PREFIX/WRITER/NUMBER`, one after the other. */
export class WriteLoad {
  readonly #clients: readonly EtcdClient[];
  readonly #runs: Promise<readonly void[]>;
  readonly #acknowledged: string[] = [];
  readonly #failures: string[] = [];
  #longestGapMs = 0;
  #isStopped = false;

  constructor(endpoints: readonly string[], { writersPerClient = 1, prefix = "w/" } = {}) {
    const urls = endpoints.map((endpoint) => `http://${endpoint}`);
    this.#clients = urls.map((url) =>
      createEtcdClient(
        { endpoints: [url, ...urls.filter((other) => other !== url)] },
        { clock: realClock() },
      ),
    );
    const writers = Array.from({ length: writersPerClient }, () => this.#clients).flat();
    // With equal pauses, all writers would fall into one batch, and be idle at the same time.
    this.#runs = Promise.all(
      writers.map((client, i) => this.#write(client, `${prefix}${i}/`, PAUSE_MS + i)),
    );
  }

  /**
   * Resolves when all clients know the member. Real clients ask for the list of members from time
   * to time.
   */
  async waitUntilMemberKnown(endpoint: string): Promise<void> {
    for (const client of this.#clients) {
      await retryUntil(`clients know ${endpoint}`, LIMIT_MS, async () => {
        const known = await client.sync({ timeoutMs: LIMIT_MS });
        if (!known.includes(`http://${endpoint}`)) throw new Error(`they know ${known.join(", ")}`);
      });
    }
  }

  async stop(): Promise<WriteResults> {
    this.#isStopped = true;
    await this.#runs;
    await Promise.all(this.#clients.map((client) => client.close()));
    return {
      acknowledged: this.#acknowledged,
      failures: this.#failures,
      longestGapMs: this.#longestGapMs,
    };
  }

  async #write(client: EtcdClient, prefix: string, pauseMs: number): Promise<void> {
    let sinceMs = performance.now();
    for (let i = 0; !this.#isStopped; i++) {
      const key = `${prefix}${i}`;
      const request = { key: encodeUtf8(key), value: encodeUtf8(key) };
      try {
        await client.put(request, { timeoutMs: WRITE_LIMIT_MS });
        this.#acknowledged.push(key);
        const nowMs = performance.now();
        this.#longestGapMs = Math.max(this.#longestGapMs, nowMs - sinceMs);
        sinceMs = nowMs;
      } catch (error) {
        if (!(error instanceof RpcError)) throw error;
        this.#failures.push(error.message);
      }
      await delay(pauseMs);
    }
  }
}
