/**
 * The trace of one simulated run. The digest does not depend on whether events are kept. It
 * includes an event's kind, its member and its phase, but not the text, which is for people and
 * only created if it is kept. The information in the text reaches the digest in other ways: the
 * world adds the time and order of every event, and the network the bytes of every message.
 */
import { type Digest, hashText } from "./digest.js";
import type { Trace, TraceEvent } from "./trace.js";

type NewEvent = Parameters<Trace["add"]>[0];

export class RunTrace implements Trace {
  readonly #digest: Digest;
  readonly #nowMs: () => number;
  readonly #keepEvents: number;
  readonly #names = new Map<string | undefined, number>();
  #events: TraceEvent[] = [];
  #pairs = 0;

  /** Keeps the last `keepEvents` events; 0 keeps none. */
  constructor(
    digest: Digest,
    options: { readonly nowMs: () => number; readonly keepEvents: number },
  ) {
    this.#digest = digest;
    this.#nowMs = options.nowMs;
    this.#keepEvents = options.keepEvents;
  }

  /** If false, events only have to be created for the digest. */
  get isKeeping(): boolean {
    return this.#keepEvents > 0;
  }

  get events(): readonly TraceEvent[] {
    return this.#events.slice(-this.#keepEvents || this.#events.length);
  }

  /** A new number that connects the beginning and the end of an event. */
  nextPair(): number {
    return ++this.#pairs;
  }

  add(event: NewEvent): void {
    this.#digest.word(this.#hashName(event.kind));
    this.#digest.word(this.#hashName(event.who));
    this.#digest.word(this.#hashName(event.phase));
    this.note(event);
  }

  /**
   * Adds an event that is only for people, and not part of the digest. Used for texts that are only
   * created if they are kept (log lines, descriptions of messages), so that keeping them does not
   * change the run.
   */
  note(event: NewEvent): void {
    if (this.#keepEvents === 0) return;
    const text = typeof event.text === "string" ? event.text : event.text();
    this.#events.push({ ...event, atMs: this.#nowMs(), text });
    // Wait until there are twice as many, so that old events are removed in blocks and not one by
    // one.
    if (this.#events.length >= 2 * this.#keepEvents) {
      this.#events = this.#events.slice(-this.#keepEvents);
    }
  }

  #hashName(name: string | undefined): number {
    const known = this.#names.get(name);
    if (known !== undefined) return known;
    const number = name === undefined ? 0 : hashText(name);
    this.#names.set(name, number);
    return number;
  }
}
