/**
 * The watches, caches and mirrors of the shipped client, across its failovers.
 *
 * Verified:
 * - `client-watch-exact`: a watch yields the store's events once and in order. After `onLost` it may
 *   omit an event that a later one of the same key replaces;
 * - `client-never-back`: no change and no copy takes a key back to an older state;
 * - `client-copy-true`: a copy equals the store at its revision, so it has only whole transactions;
 * - `client-goes-on`: each event arrives in time (steady-times.ts), unless the feed has ended;
 * - `client-says-stale`: a mirror that lacks an event for long says so, whatever the faults are.
 */
import type { Violation } from "../../history/history.ts";
import { eventRevision } from "../../history/recording.ts";
import type { Feed, FeedStep } from "../../history/service-history.ts";
import type { Guarantee } from "../guarantees.ts";
import { describeEvent, describePair, isSameEvent, isSamePair } from "../model/compare-answers.ts";
import { keyOf, type RevisionEvent } from "../model/versioned-store.ts";
import type { ClientFacts } from "./check-client.ts";
import { deadlineAfter } from "./steady-times.ts";

type Fault = readonly [guarantee: Guarantee, text: string];
type Copy = Extract<FeedStep, { readonly kind: "copy" }>;

/** A probe every second with a timeout of two, a second of old events, and the interval of our looks. */
const STALE_MS = 4_500;

/** Returns only the first violation, because the later ones follow from it. */
export function checkFeed(feed: Feed, facts: ClientFacts): readonly Violation[] {
  const reader = new FeedReader(feed, facts);
  const report = ([guarantee, text]: Fault, atMs: number): Violation[] => [
    { guarantee, text: `${feed.client}'s ${feed.kind} after ${feed.after}: ${text}`, atMs },
  ];
  for (const step of feed.steps) {
    const fault = reader.findDelay(step.atMs) ?? reader.read(step);
    if (fault) return report(fault, step.atMs);
  }
  const fault = reader.findDelay(feed.endedMs);
  return fault ? report(fault, feed.endedMs) : [];
}

class FeedReader {
  readonly #feed: Feed;
  readonly #facts: ClientFacts;
  readonly #events: readonly RevisionEvent[];
  /** The index of the first event that the program does not have. */
  #next = 0;
  /** The revision of the last copy. */
  #copied: number | undefined;
  /** The time since which a mirror has said that it is current. */
  #currentSinceMs = Infinity;

  constructor(feed: Feed, facts: ClientFacts) {
    this.#feed = feed;
    this.#facts = facts;
    this.#events = facts.store.eventsIn(feed.prefix, feed.after);
  }

  findDelay(nowMs: number): Fault | undefined {
    const { seenMs, steady } = this.#facts;
    const due = this.#events[this.#next];
    if (!due || !steady) return undefined;
    const staleMs = Math.max(seenMs(due.revision), this.#currentSinceMs) + STALE_MS;
    if (nowMs > staleMs)
      return [
        "client-says-stale",
        `isCurrent was true at ${staleMs} ms without ${describeEvent(due.event)}`,
      ];
    const deadlineMs = deadlineAfter(seenMs(due.revision), steady, {
      calledMs: this.#feed.startedMs,
    });
    if (nowMs <= deadlineMs) return undefined;
    return ["client-goes-on", `${describeEvent(due.event)} was due at ${deadlineMs} ms`];
  }

  read(step: FeedStep): Fault | undefined {
    if (step.kind === "copy") return this.#readCopy(step);
    if (step.kind === "status") {
      this.#currentSinceMs = step.isCurrent ? step.atMs : Infinity;
      return undefined;
    }
    const { event } = step;
    const { store } = this.#facts;
    const key = keyOf(event);
    const copied = this.#copied;
    if (copied !== undefined && eventRevision(event) <= copied) {
      const shown = store.get(key, copied);
      if (isSamePair(shown, event.kind === "put" ? event.kv : undefined)) return undefined;
      return ["client-never-back", `${describeEvent(event)} came after ${describePair(shown)}`];
    }
    const at = this.#events.findIndex((one, i) => i >= this.#next && isSameEvent(one.event, event));
    const isReplaced = ({ event: old, revision }: RevisionEvent): boolean =>
      copied !== undefined &&
      this.#events.some(
        (one) => one.revision >= revision && one.event !== old && keyOf(one.event) === keyOf(old),
      );
    if (at < 0 || !this.#events.slice(this.#next, at).every(isReplaced)) {
      const due = this.#events[this.#next];
      const expected = due ? describeEvent(due.event) : "nothing";
      return ["client-watch-exact", `${describeEvent(event)} came, expected ${expected}`];
    }
    this.#next = at + 1;
    return undefined;
  }

  #readCopy({ revision, kvs }: Copy): Fault | undefined {
    const { store } = this.#facts;
    const known = Math.max(this.#copied ?? 0, this.#events[this.#next - 1]?.revision ?? 0);
    if (revision < known) return ["client-never-back", `revision ${revision} came after ${known}`];
    this.#copied = revision;
    while ((this.#events[this.#next]?.revision ?? Infinity) <= revision) this.#next++;
    const shown = new Map(kvs.map((kv) => [kv.key, kv]));
    const { prefix } = this.#feed;
    const keys = [...store.keysIn({ key: prefix, rangeEnd: `${prefix}\uffff` }), ...shown.keys()];
    const wrong = keys.find((key) => !isSamePair(shown.get(key), store.get(key, revision)));
    if (wrong === undefined) return undefined;
    const [got, expected] = [shown.get(wrong), store.get(wrong, revision)].map(describePair);
    return ["client-copy-true", `revision ${revision} has ${got}, expected ${expected}`];
  }
}
