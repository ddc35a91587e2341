/**
 * Checks every second whether the API server and the store answer, while a page is open. An open
 * watch cannot tell: it is as silent on a frozen server as on an idle one.
 */
import { isApiError } from "@sagong/api";
import { type Clock, errorText, sleep } from "@sagong/base";
import type { ApiCalls } from "@sagong/client/objects";
import { withTimeout } from "@sagong/client/session";
import type { Outages, Source } from "../protocol/age.ts";
import type { StoreAccess } from "./store/store-access.ts";

export interface Sources {
  readonly clock: Clock;
  readonly calls: ApiCalls | undefined;
  readonly store: StoreAccess;
  /** Called when the API server answers again, before the pages learn it. */
  readonly onReturn: () => void;
}

const PULSE_MS = 1_000;
const TIMEOUT_MS = 5_000;

export class SourceMonitor {
  readonly #sources: Sources;
  readonly #pages = new Set<(outages: Outages) => void>();
  #outages: Outages = {};
  #running: AbortController | undefined;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Calls `tell` now, every second, and at each change. Returns the function that ends this. */
  follow(tell: (outages: Outages) => void): () => void {
    this.#pages.add(tell);
    tell(this.#outages);
    this.#running ??= this.#start();
    return () => {
      this.#pages.delete(tell);
      if (this.#pages.size > 0) return;
      this.#running?.abort();
      this.#running = undefined;
    };
  }

  #start(): AbortController {
    const running = new AbortController();
    const { signal } = running;
    const { calls, store, clock } = this.#sources;
    if (calls) void this.#check("cluster", (limit) => checkReadiness(calls, limit), signal);
    if (store.isGiven) void this.#check("store", (limit) => store.checkQuorum(limit), signal);
    const pulse = async (): Promise<void> => {
      for (; !signal.aborted; await sleep(clock, PULSE_MS, signal)) this.#tell();
    };
    void pulse();
    return running;
  }

  async #check(
    source: Source,
    ask: (limit: AbortSignal) => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, onReturn } = this.#sources;
    const name = source === "store" ? "the store" : "the API server";
    const limit = { ms: TIMEOUT_MS, message: () => `${name} does not answer` };
    for (let goodMs = clock.wallMs(); !signal.aborted; await sleep(clock, PULSE_MS, signal)) {
      const reason = await withTimeout({ clock, signal }, limit, ask).then(
        () => undefined,
        errorText,
      );
      if (signal.aborted) return;
      const before = this.#outages[source];
      if (reason === undefined) goodMs = clock.wallMs();
      if (reason === before?.reason) continue;
      if (reason === undefined && source === "cluster") onReturn();
      const sinceMs = before?.sinceMs ?? goodMs;
      const outage = reason === undefined ? undefined : { reason, sinceMs };
      this.#outages = { ...this.#outages, [source]: outage };
      this.#tell();
    }
  }

  #tell(): void {
    for (const tell of this.#pages) tell(this.#outages);
  }
}

/** An API server without its store still answers lists from its cache, but it is not ready. */
async function checkReadiness(calls: ApiCalls, signal: AbortSignal): Promise<void> {
  try {
    await (await calls.stream("/readyz", signal)).toArray();
  } catch (error) {
    if (!isApiError(error) || error.code === 401) throw error;
    if (error.code < 500) return; // The user may not read this path, but the server has answered.
    const failed = /\[-\]([^\n\\"]+)/.exec(error.message)?.[1] ?? error.message;
    throw new Error(`the API server is not ready: ${failed}`, { cause: error });
  }
}
