/**
 * All data of all pages comes through this hook, so every answer has an age. The latest answer stays
 * while its source is down or fails, and counts as old until a new one arrives. A failed request is
 * repeated, and every request is repeated when an outage ends.
 */
import { computed, type ReadonlySignal, type Signal, signal, useSignal } from "@preact/signals";
import type { Timer } from "@sagong/base";
import { useEffect, useMemo } from "preact/hooks";
import { type Age, type Outage, type Source, worseAge } from "../protocol/age.ts";
import type { PartKind, PartMessage, Requests, Updates } from "../protocol/stream.ts";
import { pageClock } from "./clock.ts";
import { past } from "./past.ts";
import { route, STORE } from "./route.ts";
import { openSubscription, outages, type Subscription } from "./stream.ts";

export interface Question<K extends PartKind, T> {
  readonly kind: K;
  /** Default: `cluster`. */
  readonly source?: Source;
  /** Another key is another question. The old answer stays until the new one arrives or fails. */
  readonly key?: string;
  /** A new version asks the same question again. */
  readonly version?: unknown;
  /** `known` is the latest answer to this question, from which a stream can continue. */
  readonly request: (known: T | undefined) => Requests[K];
  /** Sent to the open part whenever it changes. */
  readonly message?: PartMessage<K>;
  /** Returns the new answer, or undefined if the update does not complete one. */
  readonly take: (update: Updates[K], known: T | undefined) => T | undefined;
  /** For a request with one answer: the time until it is asked again. Streams have none. */
  readonly refreshMs?: (answer: T) => number;
  /** Whether the data only serves the menu, and so does not count for the page's age. */
  readonly isOfFrame?: boolean;
}

export interface Data<T> {
  /** The latest answer. Undefined until the first one. */
  readonly output?: T | undefined;
  /** The reason why there is no answer. Undefined during an outage, which the frame shows. */
  readonly error?: string | undefined;
  /** The key of the question that was answered. */
  readonly key?: string | undefined;
}

const RETRY_MS = 3_000;
/** An answer that takes longer is overdue. The request goes on. */
const OVERDUE_MS = 30_000;
/** The pause before a refresh is at least this multiple of the time that the answer took. */
const PAUSE_FACTOR = 4;
const MAX_PAUSE_MS = 60_000;

/** The age of each reader whose data is old or unknown. */
const ages = signal<ReadonlyMap<object, Age & Outage>>(new Map());

/** The worst age of all data on the page. */
export const pageAge: ReadonlySignal<Age> = computed(() => {
  const outage = outages.value[route.value.type === STORE ? "store" : "cluster"];
  const best: Age = outage ? { ...outage, kind: "old" } : { kind: past.value ? "past" : "current" };
  return ages.value.values().reduce(worseAge, best);
});

export function useData<K extends PartKind, T>(question: Question<K, T>): Data<T> {
  const data = useSignal<Data<T>>({});
  const reader = useMemo(() => new Reader(question, data), []);
  reader.question = question;
  useEffect(() => reader.ask(), [question.key]);
  useEffect(() => reader.refresh(), [question.version]);
  useEffect(() => reader.sendMessage(), [JSON.stringify(question.message)]);
  useEffect(() => reader.followSource(), []);
  return data.value;
}

class Reader<K extends PartKind, T> {
  question: Question<K, T>;
  readonly #data: Signal<Data<T>>;
  #part: Subscription<K> | undefined;
  #timer: Timer | undefined;
  #askedVersion: unknown;
  #isWaiting = false;
  #answeredMs = pageClock.wallMs();
  #outage: Outage | undefined;

  constructor(question: Question<K, T>, data: Signal<Data<T>>) {
    this.question = question;
    this.#data = data;
  }

  /** Cancels the running request, and sends a new one. */
  ask(): void {
    const { kind, key, version } = this.question;
    const askedMs = pageClock.monotonicMs();
    this.#part?.close();
    this.#askedVersion = version;
    this.#isWaiting = true;
    this.#schedule(OVERDUE_MS, () => this.#setAge(this.#trouble("the answer is overdue")));
    this.#part = openSubscription(kind, {
      at: past.peek()?.revision,
      request: () => this.question.request(this.#known),
      take: (update) => key === this.question.key && this.#take(update, askedMs),
      fail: (reason, isRefusal) => key === this.question.key && this.#fail(reason, isRefusal),
    });
  }

  /** Waits for the running request. Otherwise constantly changing data would never get an answer. */
  refresh(): void {
    if (!this.#isWaiting && this.question.version !== this.#askedVersion) this.ask();
  }

  sendMessage(): void {
    if (this.question.message) this.#part?.send(this.question.message);
  }

  /** Returns the function that ends the reader. */
  followSource(): () => void {
    const stop = outages.subscribe((all) => {
      const wasDown = this.#outage !== undefined;
      this.#outage = all[this.question.source ?? "cluster"];
      if (this.#outage) this.#setAge(this.#outage);
      else if (wasDown) this.ask();
    });
    return () => {
      stop();
      this.#part?.close();
      this.#timer?.cancel();
      this.#setAge(undefined);
    };
  }

  get #known(): T | undefined {
    const { key, output } = this.#data.peek();
    return key === this.question.key ? output : undefined;
  }

  #take(update: Updates[K], askedMs: number): void {
    const { key, take, refreshMs } = this.question;
    const output = take(update, this.#known);
    if (output === undefined) return;
    this.#isWaiting = false;
    this.#answeredMs = pageClock.wallMs();
    if (output !== this.#known) this.#data.value = { output, key };
    this.#setAge(this.#outage);
    const pauseMs = Math.min(PAUSE_FACTOR * (pageClock.monotonicMs() - askedMs), MAX_PAUSE_MS);
    this.#schedule(Math.max(pauseMs, refreshMs?.(output) ?? Infinity), () => this.ask());
    this.refresh();
  }

  /** A refusal, such as a missing right, is a current answer unless an earlier one is still shown. */
  #fail(reason: string, isRefusal: boolean): void {
    const { key } = this.question;
    const hasAnswer = this.#known !== undefined;
    this.#isWaiting = false;
    if (!hasAnswer) this.#data.value = { key, error: this.#outage ? undefined : reason };
    this.#setAge(isRefusal && !hasAnswer ? this.#outage : this.#trouble(reason));
    this.#schedule(RETRY_MS, () => this.ask());
  }

  /** A stream is current until it fails. A single answer is as old as its arrival. */
  #trouble(reason: string): Outage {
    const sinceMs = this.question.refreshMs ? this.#answeredMs : pageClock.wallMs();
    return this.#outage ?? { reason, sinceMs };
  }

  #setAge(trouble: Outage | undefined): void {
    const before = ages.peek().get(this);
    if (this.question.isOfFrame || (!before && !trouble)) return;
    const next = new Map(ages.peek());
    const kind = this.#known === undefined ? "unknown" : "old";
    if (trouble) next.set(this, { ...trouble, kind, sinceMs: (before ?? trouble).sinceMs });
    else next.delete(this);
    ages.value = next;
  }

  #schedule(delayMs: number, work: () => void): void {
    this.#timer?.cancel();
    this.#timer = Number.isFinite(delayMs) ? pageClock.schedule(delayMs, work) : undefined;
  }
}
