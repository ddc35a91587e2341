/**
 * The audit log records who requested what, and the result. Events are encoded once and sent to a
 * file, a webhook, or both. Requests never wait for these sinks. If a sink cannot accept an event,
 * the event is dropped and counted.
 */
import type { Clock, MetricsRegistry } from "@sagong/base";
import type { AuditEvent } from "./audit-event.ts";
import { AUDIT_LEVELS, type AuditPolicy } from "./audit-policy.ts";
import { encodeEvent } from "./encode-event.ts";
import { type AuditListener, type AuditStart, RequestAudit } from "./request-audit.ts";

export interface AuditSink {
  /** Adds an event as one line of JSON. */
  add(event: string): void;
  close(): Promise<void>;
}

export interface AuditTrailOptions {
  readonly policy: AuditPolicy;
  readonly sinks: readonly AuditSink[];
  readonly clock: Clock;
  readonly metrics: MetricsRegistry;
}

/**
 * Maximum size of an event. Larger events are recorded without their objects, as kube-apiserver
 * does.
 */
const MAX_EVENT_CHARACTERS = 10 * 1024 * 1024;
const EVENTS = {
  name: "apiserver_audit_event_total",
  help: "Counter of audit events generated and sent to the audit backend.",
};
const LEVELS = {
  name: "apiserver_audit_level_total",
  help: "Counter of policy levels for audit events (1 per request).",
};

export class AuditTrail {
  readonly #options: AuditTrailOptions;
  readonly #listener: AuditListener;
  readonly #count: () => void;
  readonly #countLevel: ReadonlyMap<string, () => void>;

  constructor(options: AuditTrailOptions) {
    this.#options = options;
    const { metrics, clock } = options;
    this.#listener = { clock, emit: (event) => this.#emit(event) };
    const events = metrics.counter(EVENTS);
    this.#count = () => events.increment();
    this.#countLevel = new Map(
      AUDIT_LEVELS.map((level) => {
        const counter = metrics.counter(LEVELS, { level });
        return [level, () => counter.increment()];
      }),
    );
  }

  /** Undefined if the policy records nothing. */
  begin(start: AuditStart): RequestAudit | undefined {
    const decision = this.#options.policy.decide(start.about);
    this.#countLevel.get(decision?.level ?? "None")?.();
    return decision && new RequestAudit(start, decision, this.#listener);
  }

  async close(): Promise<void> {
    await Promise.all(this.#options.sinks.map((sink) => sink.close()));
  }

  #emit(event: AuditEvent): void {
    this.#count();
    let text = encodeEvent(event);
    if (text.length > MAX_EVENT_CHARACTERS) {
      const annotations = { ...event.annotations, "audit.k8s.io/truncated": "true" };
      const objects = { requestObject: undefined, responseObject: undefined };
      text = encodeEvent({ ...event, ...objects, annotations });
    }
    for (const sink of this.#options.sinks) sink.add(text);
  }
}

/** Counts events that a sink has lost. */
export function createLostEventCounter(
  metrics: MetricsRegistry,
  plugin: "log" | "webhook",
): (n: number) => void {
  const counter = metrics.counter(
    {
      name: "apiserver_audit_error_total",
      help: "Counter of audit events that failed to be audited properly. Plugin identifies the plugin affected by the error.",
    },
    { plugin },
  );
  return (count) => counter.increment(count);
}
