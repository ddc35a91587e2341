/**
 * The trace of one simulated run. The digest does not depend on whether events are kept. It covers
 * an event's kind, member and phase, but not its text. The text is for people, and is only built
 * for kept events. The same information reaches the digest in other ways: the world adds the time
 * and order of every event, and the network adds the bytes of every message.
 */
import { hashText } from "@sagong/base";
import type { Digest } from "./digest.ts";
import type { Trace, TraceEvent } from "./trace.ts";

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
  nextPairId(): number {
    return ++this.#pairs;
  }

  add(event: NewEvent): void {
    this.#digest.addUint32(this.#hashName(event.kind));
    this.#digest.addUint32(this.#hashName(event.who));
    this.#digest.addUint32(this.#hashName(event.phase));
    this.addWithoutDigest(event);
  }

  /**
   * Adds an event for people only; it is not part of the digest. Use it for texts that are only
   * built when events are kept (log lines, message descriptions), so that keeping them does not
   * change the run.
   */
  addWithoutDigest(event: NewEvent): void {
    if (this.#keepEvents === 0) return;
    const text = typeof event.text === "string" ? event.text : event.text();
    this.#events.push({ ...event, atMs: this.#nowMs(), text });
    // Trim only at twice the limit, so that old events are removed in blocks and not one by one.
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
