/** A range of the store that a page follows: sends the changes from now on. */
import { errorText, sleep } from "@sagong/base";
import { type Event, EventType } from "@sagong/kv/client";
import type { KeyEvent, KeyRange } from "../../protocol/store.js";
import { keyText } from "../../store/key-text.js";
import { rangeBytes } from "../store/list-keys.js";
import type { PartOptions } from "./part-options.js";

/** Minimum time between two updates. */
const PAUSE_MS = 200;
/** Maximum number of changes in one update. Pages show the latest. */
const MAX_EVENTS = 100;

export class OpenKeys {
  readonly #closing = new AbortController();
  /** Changes that wait for the next update. */
  #events: KeyEvent[] = [];
  #omitted = 0;
  #isSending = false;

  constructor(request: { readonly id: number; readonly range: KeyRange }, options: PartOptions) {
    this.#follow(request, options).catch(async (error: unknown) => {
      if (this.#closing.signal.aborted) return;
      await options.send({ kind: "failed", id: request.id, message: errorText(error) });
    });
  }

  /** Another range is another part. */
  change(): void {}

  close(): void {
    this.#closing.abort(new Error("closed"));
  }

  async #follow(
    { id, range }: { readonly id: number; readonly range: KeyRange },
    options: PartOptions,
  ): Promise<void> {
    const { signal } = this.#closing;
    const watch = options.cluster.store.client.watch({ ...rangeBytes(range), signal });
    for await (const { events } of watch) {
      this.#events.push(...events.map(keyEvent));
      const surplus = this.#events.length - MAX_EVENTS;
      if (surplus > 0) this.#omitted += this.#events.splice(0, surplus).length;
      if (!this.#isSending) void this.#send(id, options);
    }
  }

  /** Sends all waiting changes. Never rejects. */
  async #send(id: number, { cluster, send }: PartOptions): Promise<void> {
    this.#isSending = true;
    const { signal } = this.#closing;
    while (this.#events.length > 0 && !signal.aborted) {
      await sleep(cluster.clock, PAUSE_MS, signal);
      const update = { events: this.#events, omitted: this.#omitted };
      this.#events = [];
      this.#omitted = 0;
      await send({ kind: "keys", id, ...update });
    }
    this.#isSending = false;
  }
}

function keyEvent({ type, kv }: Event): KeyEvent {
  const { key, modRevision = 0, version = 0, value } = kv ?? {};
  return {
    revision: modRevision,
    key: key ? keyText(key) : "",
    what: type === EventType.DELETE ? "deleted" : version === 1 ? "created" : "changed",
    sizeBytes: value?.length ?? 0,
  };
}
