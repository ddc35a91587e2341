/**
 * The tables that the server watches. Pages that show the same type share one table. An unused
 * table is kept for a while.
 */
import type { Clock, Timer } from "@sagong/base";
import type { ObjectSession } from "@sagong/client/objects";
import { TableReflector, type TableReflectorOptions } from "./table-reflector.ts";

interface SharedSource {
  readonly source: TableReflector;
  users: number;
  /** Closes the source when nobody has used it for a while. */
  timer: Timer | undefined;
}

/** Time for which an unused source is kept, so that going back shows its rows immediately. */
const KEEP_MS = 60_000;

export class SharedTableReflectors {
  readonly #session: ObjectSession;
  readonly #isPast: boolean;
  readonly #clock: Clock;
  readonly #sources = new Map<string, SharedSource>();

  /** `isPast`: the objects do not change. */
  constructor(session: ObjectSession, isPast: boolean) {
    this.#session = session;
    this.#isPast = isPast;
    this.#clock = session.clock;
  }

  /** Call `release` once for each call of this method. */
  acquire(options: Omit<TableReflectorOptions, "isPast">): {
    readonly source: TableReflector;
    readonly release: () => void;
  } {
    const { resource, namespace } = options;
    const key = [resource.group, resource.version, resource.resource, namespace].join("/");
    if (this.#sources.get(key)?.source.failure) this.#sources.delete(key);
    const shared = this.#sources.getOrInsertComputed(key, () => ({
      source: new TableReflector({ ...options, isPast: this.#isPast }, this.#session),
      users: 0,
      timer: undefined,
    }));
    shared.timer?.cancel();
    shared.users++;
    const close = (): void => {
      if (this.#sources.get(key) === shared) this.#sources.delete(key);
      shared.source.close();
    };
    const release = (): void => {
      if (--shared.users > 0) return;
      if (shared.source.failure || this.#sources.get(key) !== shared) close();
      else shared.timer = this.#clock.schedule(KEEP_MS, close);
    };
    return { source: shared.source, release };
  }

  close(): void {
    for (const { source, timer } of this.#sources.values()) {
      timer?.cancel();
      source.close();
    }
    this.#sources.clear();
  }
}
