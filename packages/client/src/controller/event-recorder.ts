/**
 * Records events about objects, as `kubectl describe` shows them. Their number is limited almost as by
 * client-go's EventCorrelator:
 * - The same message again increases the count of its Event.
 * - Many different messages with one reason are combined into one Event.
 * - An object with too many events is throttled. Its normal events have one limit together, as in
 *   client-go. Its warnings have a limit for each reason, so that a frequent one does not suppress the
 *   one that names the cause. Throttled events are written later, oldest first, so that a repeating
 * event does not expire.
 * - The first event with a message is always written.
 *
 * Events that are recorded while others are being written are written together in the next batch. The
 * events of a thousand pods therefore need only a few batches. An Event waits only once, with its
 * latest count, so a count never overtakes the creation of its Event. There are no retries: an event
 * that cannot be written is logged and dropped.
 */
import { EVENTS, isApiError, isNamespaceTerminating } from "@sagong/api";
import { EVENT_DETAILS, type EventDetails, eventDetailsAnnotations } from "@sagong/api/extensions";
import type { Event, ObjectReference } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import {
  BoundedMap,
  type Clock,
  errorText,
  type Logger,
  type Random,
  TaskGroup,
} from "@sagong/base";
import type { ObjectClient } from "../object-client.ts";

export interface EventRecorderDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export interface RecordedEvent {
  readonly about: ObjectReference;
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
  readonly details?: EventDetails | undefined;
  /**
   * Time at which the reported state began. An earlier recorder may have reported the same state.
   * If this time moves forward, a new Event is created.
   */
  readonly sinceMs?: number | undefined;
}

interface TokenBucket {
  tokens: number;
  atMs: number;
  /**
   * The latest content of each throttled Event, by name. The Event that has waited longest comes
   * first.
   */
  readonly held: Map<string, Event>;
}

/** An Event that was written or is being written. */
interface CachedEvent {
  readonly name: string;
  readonly firstTimestamp: string;
  count: number;
}

interface WaitingEvent {
  readonly event: Event;
  /** Whether no earlier count of this Event was sent. */
  readonly isNew: boolean;
}

/** The messages of one object, type and reason. */
interface SimilarEvents {
  readonly messages: Set<string>;
  atMs: number;
}

/**
 * client-go's spam filter: a burst of events, and then one every five minutes. A container in a
 * crash loop restarts about as often, so each crash renews its events.
 */
const BURST = 25;
const REFILL_MS = 300_000;
/**
 * Messages are combined once this many different ones arrive within ten minutes, as in client-go's
 * aggregator.
 */
const SIMILAR = 10;
const SIMILAR_MS = 600_000;
const COMBINED = "(combined from similar events): ";
/**
 * Maximum number of cached messages and reasons. If an evicted message recurs, it gets a new Event.
 */
const MAX_KNOWN = 4_096;
/**
 * Maximum number of queued events, about 10 MB. Further events are dropped. For scale: a pod that
 * preempts three other pods causes five events.
 */
const MAX_WAITING = 10_000;
/** Maximum number of events per batch. One call to the API server accepts no more. */
const MAX_TOGETHER = 256;
/** Time after `close` in which batches may begin. A supervisor kills a process that stops slowly. */
const CLOSE_LIMIT_MS = 2_000;
const NS_PER_MS = 1_000_000n;
/**
 * Maximum distance between two timestamps. Below a thousand events per millisecond, the timestamps
 * do not run ahead of the clock.
 */
const STAMP_STEP_NS = 1_000;

export class EventRecorder {
  readonly #component: string;
  readonly #host: string;
  readonly #dependencies: EventRecorderDependencies;
  readonly #known = new BoundedMap<string, CachedEvent>(MAX_KNOWN);
  readonly #similar = new BoundedMap<string, SimilarEvents>(MAX_KNOWN);
  readonly #budgets = new BoundedMap<string, TokenBucket>(MAX_KNOWN);
  readonly #tasks: TaskGroup;
  readonly #logDropped: (error: unknown) => void;
  /** By name, oldest first. */
  readonly #waiting = new Map<string, WaitingEvent>();
  /** Whether a full queue has been logged since the queue was last empty. */
  #hasWarned = false;
  #isWriting = false;
  /** Timestamp in the name of the newest Event. */
  #stampNs = 0n;

  constructor(
    source: { readonly component: string; readonly host?: string },
    dependencies: EventRecorderDependencies,
  ) {
    this.#component = source.component;
    this.#host = source.host ?? "";
    this.#dependencies = dependencies;
    this.#logDropped = (error) =>
      dependencies.logger.warn("event was not recorded", { error: errorText(error) });
    this.#tasks = new TaskGroup(this.#logDropped);
  }

  record(event: RecordedEvent): void {
    const { key, message } = this.#aggregate(event);
    const known = this.#findOngoingEvent(key, event) ?? this.#startEvent(event);
    known.count++;
    this.#known.set(key, known);
    const admitted = this.#throttle(this.#buildEvent({ ...event, message }, known));
    if (admitted) this.#enqueue(admitted);
  }

  /** Resolves when no event waits to be written, except for those that are throttled. */
  flush(): Promise<void> {
    return this.#tasks.settled();
  }

  /** Resolves when every recorded event is written or dropped. Drops those that wait too long. */
  async close(): Promise<void> {
    if (!this.#isWriting) return;
    const { clock, logger } = this.#dependencies;
    const limit = clock.schedule(CLOSE_LIMIT_MS, () => {
      const { size: count } = this.#waiting;
      if (count > 0) logger.warn("events dropped: the component is stopping", { count });
      this.#waiting.clear();
    });
    await this.#tasks.settled();
    limit.cancel();
  }

  #enqueue(event: Event): void {
    const { name = "" } = event.metadata;
    const waiting = this.#waiting.get(name);
    if (!waiting && this.#waiting.size >= MAX_WAITING) return this.#warnOfFullQueue(event);
    this.#waiting.set(name, { event, isNew: waiting?.isNew ?? event.count === 1 });
    if (!this.#isWriting) this.#tasks.run("events", () => this.#writePendingEvents());
  }

  #warnOfFullQueue({ reason = "" }: Event): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const { logger } = this.#dependencies;
    logger.warn("event dropped: too many events are waiting to be written", { reason });
  }

  /** The key of the Event that counts this message, and the message to write. */
  #aggregate({ about, type, reason, message }: RecordedEvent): { key: string; message: string } {
    const nowMs = this.#dependencies.clock.monotonicMs();
    const key = `${objectKey(about)}/${type}/${reason}`;
    const known = this.#similar.get(key);
    const fresh = known === undefined || nowMs - known.atMs > SIMILAR_MS;
    const similar = fresh ? { messages: new Set<string>(), atMs: nowMs } : known;
    similar.atMs = nowMs;
    similar.messages.add(message);
    this.#similar.set(key, similar);
    // Two containers of one pod can have the same message.
    const part = about.fieldPath ?? "";
    if (similar.messages.size < SIMILAR) return { key: `${key}/${part}/${message}`, message };
    similar.messages.delete(message); // The set must not grow beyond the limit.
    return { key, message: COMBINED + message };
  }

  #findOngoingEvent(key: string, { sinceMs }: RecordedEvent): CachedEvent | undefined {
    const known = this.#known.get(key);
    const isNew = known && sinceMs !== undefined && timeText(sinceMs) > known.firstTimestamp;
    return isNew ? undefined : known;
  }

  #startEvent({ about, sinceMs }: RecordedEvent): CachedEvent {
    const name = `${about.name}.${this.#nextStampNs().toString(16)}`;
    const firstTimestamp = sinceMs === undefined ? this.#nowText() : timeText(sinceMs);
    return { name, firstTimestamp, count: 0 };
  }

  /**
   * Unique timestamp in nanoseconds for the Event's name, as in client-go. Events are listed by
   * name, and therefore in order of time; the timestamps inside the Events only have seconds. The
   * digits below the clock's precision are random, so that two recorders do not create the same
   * name.
   */
  #nextStampNs(): bigint {
    const { clock, random } = this.#dependencies;
    const nowNs = BigInt(Math.floor(clock.wallMs())) * NS_PER_MS;
    const baseNs = nowNs > this.#stampNs ? nowNs : this.#stampNs;
    this.#stampNs = baseNs + 1n + BigInt(random.nextUint32() % STAMP_STEP_NS);
    return this.#stampNs;
  }

  #buildEvent({ about, type, reason, message, details }: RecordedEvent, known: CachedEvent): Event {
    return {
      metadata: {
        name: known.name,
        namespace: about.namespace ?? "default",
        ...(details && { annotations: eventDetailsAnnotations(details) }),
      },
      involvedObject: about,
      type,
      reason,
      message,
      count: known.count,
      firstTimestamp: known.firstTimestamp,
      lastTimestamp: this.#nowText(),
      source: { component: this.#component, ...(this.#host === "" ? {} : { host: this.#host }) },
      reportingComponent: this.#component,
      reportingInstance: this.#host,
    };
  }

  async #writePendingEvents(): Promise<void> {
    this.#isWriting = true;
    while (this.#waiting.size > 0) {
      const together: WaitingEvent[] = [];
      for (const [name, waiting] of this.#waiting) {
        this.#waiting.delete(name);
        if (together.push(waiting) === MAX_TOGETHER) break;
      }
      await Promise.all(together.map((one) => this.#write(one).catch(this.#logDropped)));
    }
    this.#isWriting = false;
    this.#hasWarned = false;
  }

  async #write({ event, isNew }: WaitingEvent): Promise<void> {
    const { client } = this.#dependencies;
    const { count, message, lastTimestamp } = event;
    if (!isNew) {
      const { namespace, name = "", annotations = { [EVENT_DETAILS]: null } } = event.metadata;
      try {
        // Only a combined Event changes its message, and the details with it.
        const details = message?.startsWith(COMBINED) ? { metadata: { annotations } } : {};
        const patch = { count, message, lastTimestamp, ...details };
        await client.patch(EVENTS, { namespace, name }, patch, { type: "merge" });
        return;
      } catch (error) {
        if (!isApiError(error, "NotFound")) throw error; // The Event has expired and is created again below.
      }
    }
    try {
      await client.create(EVENTS, event, { isUnread: true });
    } catch (error) {
      if (!isNamespaceTerminating(error)) throw error;
    }
  }

  #nowText(): string {
    return timeText(this.#dependencies.clock.wallMs());
  }

  /** Returns the Event to write now. Undefined if the object's events are throttled. */
  #throttle(event: Event): Event | undefined {
    const { involvedObject, type, reason, count, metadata } = event;
    const { name = "" } = metadata;
    const budget = this.#refillBudget(
      `${objectKey(involvedObject)}/${type === "Normal" ? type : reason}`,
    );
    const isAllowed = budget.tokens > 0;
    if (isAllowed) budget.tokens--;
    else if (count === 1) return event;
    budget.held.set(name, event); // An Event that is already throttled keeps its position.
    const [next] = isAllowed ? budget.held : [];
    if (next) budget.held.delete(next[0]);
    return next?.[1];
  }

  #refillBudget(key: string): TokenBucket {
    const nowMs = this.#dependencies.clock.monotonicMs();
    const budget = this.#budgets.get(key) ?? { tokens: BURST, atMs: nowMs, held: new Map() };
    const refilled = Math.floor((nowMs - budget.atMs) / REFILL_MS);
    budget.tokens = Math.min(BURST, budget.tokens + refilled);
    budget.atMs += refilled * REFILL_MS;
    this.#budgets.set(key, budget);
    return budget;
  }
}

function objectKey({ kind, namespace, name, uid }: ObjectReference): string {
  return `${kind}/${namespace ?? ""}/${name}/${uid ?? ""}`;
}
