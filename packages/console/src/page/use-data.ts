/**
 * All data of all pages comes through this hook, so every answer has an age. The latest answer stays
 * while its source is down or fails, and counts as old until a new one arrives. A failed request is
 * repeated, and every request is repeated when an outage ends.
 */
import { computed, type ReadonlySignal, signal, useSignal } from "@preact/signals";
import type { Timer } from "@sagong/base";
import { useEffect, useRef } from "preact/hooks";
import { type Age, worseAge } from "../protocol/age.ts";
import type { DataRequest, Outage, Source, StreamUpdate } from "../protocol/stream.ts";
import { pageClock } from "./clock.ts";
import { past } from "./past.ts";
import { route, STORE } from "./route.ts";
import { openSubscription, outages, type SubscriptionHandle } from "./stream.ts";

export interface Question<T> {
  readonly source: Source;
  /** Another key is another question. The old answer stays until the new one arrives or fails. */
  readonly key: string;
  /** A new version asks the same question again. */
  readonly version?: unknown;
  /** `known` is the latest answer to this question, from which a stream can continue. */
  readonly request: (known: T | undefined) => DataRequest;
  /** Returns the new answer, or undefined if the update does not complete one. */
  readonly take: (update: StreamUpdate, known: T | undefined) => T | undefined;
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

const RETRY_MS = 2_000;
/** An answer that takes longer is overdue. The request goes on. */
const OVERDUE_MS = 30_000;
/** The pause before a refresh is at least this multiple of the time that the answer took. */
const PAUSE_FACTOR = 4;
const MAX_PAUSE_MS = 60_000;

const ages = signal<ReadonlyMap<object, Age>>(new Map());

/** The worst age of all data on the page. */
export const pageAge: ReadonlySignal<Age> = computed(() => {
  const outage = outages.value[route.value.type === STORE ? "store" : "cluster"];
  const best: Age = outage ? { ...outage, kind: "old" } : { kind: past.value ? "past" : "current" };
  return ages.value.values().reduce(worseAge, best);
});

export function useData<T>(question: Question<T>): ReadonlySignal<Data<T>> {
  const data = useSignal<Data<T>>({});
  const reader = useRef<Reader<T> | undefined>(undefined);
  reader.current ??= new Reader(question, (next) => (data.value = next));
  const { current } = reader;
  current.question = question;
  useEffect(() => current.ask(), [question.key]);
  useEffect(() => current.refresh(), [question.version]);
  useEffect(() => current.sendChange());
  useEffect(() => current.followSource(), []);
  return data;
}

class Reader<T> {
  question: Question<T>;
  readonly #show: (data: Data<T>) => void;
  #data: Data<T> = {};
  #part: SubscriptionHandle | undefined;
  #timer: Timer | undefined;
  #askedVersion: unknown;
  #isWaiting = false;
  #answeredMs = pageClock.wallMs();
  #outage: Outage | undefined;

  constructor(question: Question<T>, show: (data: Data<T>) => void) {
    this.question = question;
    this.#show = show;
  }

  /** Cancels the running request, and sends a new one. */
  ask(): void {
    const { key, version } = this.question;
    const askedMs = pageClock.monotonicMs();
    this.#part?.close();
    this.#askedVersion = version;
    this.#isWaiting = true;
    this.#schedule(OVERDUE_MS, () => this.#setAge(this.#trouble("the answer is overdue")));
    this.#part = openSubscription(
      () => ({ ...this.question.request(this.#known), at: past.peek()?.revision }),
      (update) => {
        if (key !== this.question.key) return;
        if (update.kind === "failed") this.#fail(update.message, update.isRefusal);
        else this.#take(update, pageClock.monotonicMs() - askedMs);
      },
    );
  }

  /** Waits for the running request. Otherwise constantly changing data would never get an answer. */
  refresh(): void {
    if (!this.#isWaiting && this.question.version !== this.#askedVersion) this.ask();
  }

  /** A table changes its order and its window within one request. */
  sendChange(): void {
    if (this.question.request(undefined).kind === "table") this.#part?.sendChange();
  }

  /** Returns the function that ends the reader. */
  followSource(): () => void {
    const stop = outages.subscribe((all) => {
      const hasEnded = this.#outage !== undefined;
      this.#outage = all[this.question.source];
      if (this.#outage) this.#setAge(this.#outage);
      else if (hasEnded) this.ask();
    });
    return () => {
      stop();
      this.#part?.close();
      this.#timer?.cancel();
      this.#setAge(undefined);
    };
  }

  get #known(): T | undefined {
    return this.#data.key === this.question.key ? this.#data.output : undefined;
  }

  #take(update: StreamUpdate, tookMs: number): void {
    const { key, take, refreshMs } = this.question;
    const output = take(update, this.#known);
    if (output === undefined) return;
    this.#isWaiting = false;
    this.#answeredMs = pageClock.wallMs();
    if (output !== this.#known) this.#setData({ output, key });
    this.#setAge(this.#outage);
    const pauseMs = past.peek() ? Infinity : (refreshMs?.(output) ?? Infinity);
    this.#schedule(Math.max(pauseMs, Math.min(PAUSE_FACTOR * tookMs, MAX_PAUSE_MS)), () =>
      this.ask(),
    );
    this.refresh();
  }

  /** A refusal, such as a missing right, is a current answer unless an earlier one is still shown. */
  #fail(message: string, isRefusal: boolean): void {
    const hasAnswer = this.#known !== undefined;
    const trouble = isRefusal && !hasAnswer ? undefined : this.#trouble(message);
    const error = this.#outage ? undefined : message;
    this.#isWaiting = false;
    this.#part?.close();
    if (!hasAnswer) this.#setData({ error, key: this.question.key });
    this.#setAge(this.#outage ?? trouble);
    this.#schedule(isRefusal ? 2 * RETRY_MS : RETRY_MS, () => this.ask());
  }

  /** A stream is current until it fails. A single answer is as old as its arrival. */
  #trouble(reason: string): Outage {
    return { reason, sinceMs: this.question.refreshMs ? this.#answeredMs : pageClock.wallMs() };
  }

  #setData(data: Data<T>): void {
    this.#data = data;
    this.#show(data);
  }

  #setAge(trouble: Outage | undefined): void {
    const before = ages.peek().get(this);
    if (this.question.isOfFrame || (!before && !trouble)) return;
    const next = new Map(ages.peek());
    if (trouble) {
      const sinceMs = Math.min(
        trouble.sinceMs,
        before && "sinceMs" in before ? before.sinceMs : Infinity,
      );
      next.set(this, { ...trouble, sinceMs, kind: this.#known === undefined ? "unknown" : "old" });
    } else {
      next.delete(this);
    }
    ages.value = next;
  }

  #schedule(delayMs: number, work: () => void): void {
    this.#timer?.cancel();
    this.#timer = Number.isFinite(delayMs) ? pageClock.schedule(delayMs, work) : undefined;
  }
}
