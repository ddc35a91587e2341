/** A watch of all keys from the first revision. The store's client resumes it after failures. */
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import { EventType, type EtcdClient } from "@sagong/kv/client";
import { retryUntil } from "../../support/until.ts";

/** The first write of a store has revision 2. */
const FIRST_REVISION = 2;

export interface KvEvent {
  readonly revision: number;
  readonly key: string;
  /** Undefined for a deletion. */
  readonly value: string | undefined;
}

export class EventCollector {
  readonly events: KvEvent[] = [];
  readonly #stopped = new AbortController();
  readonly #running: Promise<void>;
  #revision = 0;

  constructor(store: EtcdClient) {
    this.#running = this.#run(store);
  }

  /** Resolves when all events up to `revision` have arrived. */
  async waitForRevision(revision: number, limitMs: number): Promise<void> {
    await retryUntil(`a watch reaches revision ${revision}`, limitMs, async () => {
      if (this.#revision < revision) throw new Error(`it is at ${this.#revision}`);
    });
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#running;
  }

  async #run(store: EtcdClient): Promise<void> {
    const { signal } = this.#stopped;
    const key = encodeUtf8("\0");
    const watch = store.watch({ key, rangeEnd: key, startRevision: FIRST_REVISION, signal });
    for await (const { revision, events } of watch) {
      for (const { type, kv } of events) {
        if (!kv) throw new Error("an event without a key");
        this.events.push({
          revision: kv.modRevision,
          key: decodeUtf8(kv.key),
          value: type === EventType.DELETE ? undefined : decodeUtf8(kv.value),
        });
      }
      this.#revision = revision;
    }
  }
}
