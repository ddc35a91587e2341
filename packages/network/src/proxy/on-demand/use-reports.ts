/**
 * Reports the use of on-demand services as Events, one per service and node. The autoscaler's
 * controller reads these Events. Events are the only objects that every node's proxy may write:
 * permission to change Services would also let a node redirect their traffic. No timer runs while
 * there are no connections.
 */
import { EVENTS, isApiError, SERVICES } from "@sagong/api";
import { SERVICE_IN_USE, USE_REPORT_MS } from "@sagong/api/extensions";
import type { Event, Service } from "@sagong/api/gen/core-v1";
import { errorText, TaskGroup, type Timer } from "@sagong/base";
import { type ControllerContext, referenceTo } from "@sagong/client/controller";
import type { OnDemandTraffic } from "../on-demand-traffic.ts";

export interface UsageReporterParts {
  readonly nodeName: string;
  readonly traffic: OnDemandTraffic;
  /** The service with the key `namespace/name`. */
  readonly serviceOf: (key: string) => Service | undefined;
}

const COMPONENT = "sagong-proxy";
/** Time between a failed report and the next attempt. */
const RETRY_MS = 1_000;

interface WrittenEvent {
  readonly name: string;
  readonly firstTimestamp: string;
  count: number;
}

export class UsageReporter {
  readonly #context: ControllerContext;
  readonly #parts: UsageReporterParts;
  /** The Event of each service, by the service's UID. */
  readonly #written = new Map<string, WrittenEvent>();
  readonly #tasks: TaskGroup;
  #next: { readonly atMs: number; readonly timer: Timer } | undefined;
  #lastMs = Number.NEGATIVE_INFINITY;
  readonly #closing = new AbortController();

  constructor(context: ControllerContext, parts: UsageReporterParts) {
    this.#context = context;
    this.#parts = parts;
    this.#tasks = new TaskGroup((error) => this.#warnNotReported(error));
    parts.traffic.onUse((isWaiting) => {
      this.#schedule(isWaiting ? 0 : this.#lastMs + USE_REPORT_MS - context.clock.monotonicMs());
    });
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    this.#next?.timer.cancel();
    await this.#tasks.settled();
  }

  /** Reports after `delayMs`, unless an earlier report is planned. */
  #schedule(delayMs: number): void {
    const { clock } = this.#context;
    const atMs = clock.monotonicMs() + Math.max(0, delayMs);
    if (this.#closing.signal.aborted || (this.#next && this.#next.atMs <= atMs)) return;
    this.#next?.timer.cancel();
    const timer = clock.schedule(Math.max(0, delayMs), () => {
      this.#next = undefined;
      this.#tasks.run("report", () => this.#report());
    });
    this.#next = { atMs, timer };
  }

  async #report(): Promise<void> {
    const { traffic, serviceOf } = this.#parts;
    this.#lastMs = this.#context.clock.monotonicMs();
    const used = [...traffic.takeUsedServices()].flatMap((key) => serviceOf(key) ?? []);
    try {
      await Promise.all(used.map((service) => this.#writeUsageEvent(service)));
      if (traffic.hasConnections) this.#schedule(USE_REPORT_MS);
    } catch (error) {
      if (this.#closing.signal.aborted) return;
      this.#warnNotReported(error);
      this.#schedule(RETRY_MS);
    }
  }

  async #writeUsageEvent(service: Service): Promise<void> {
    const { client } = this.#context;
    const { signal } = this.#closing;
    const { namespace, name = "", uid = "" } = service.metadata;
    const lastTimestamp = this.#context.nowText();
    const known = this.#written.get(uid);
    if (known) {
      known.count++;
      const patch = { count: known.count, lastTimestamp };
      try {
        await client.patch(EVENTS, { namespace, name: known.name }, patch, {
          type: "merge",
          signal,
        });
        return;
      } catch (error) {
        if (!isApiError(error, "NotFound")) throw error; // The Event has expired and is created again.
      }
    }
    const stamp = this.#context.random.nextUint32().toString(16);
    const event = { name: `${name}.in-use.${stamp}`, firstTimestamp: lastTimestamp, count: 1 };
    const object: Event = {
      metadata: { namespace, name: event.name },
      involvedObject: referenceTo(SERVICES, service),
      type: "Normal",
      reason: SERVICE_IN_USE,
      message: `Connections arrive on node ${this.#parts.nodeName}`,
      count: event.count,
      firstTimestamp: lastTimestamp,
      lastTimestamp,
      source: { component: COMPONENT, host: this.#parts.nodeName },
      reportingComponent: COMPONENT,
      reportingInstance: this.#parts.nodeName,
    };
    await client.create(EVENTS, object, { signal });
    this.#written.set(uid, event);
  }

  #warnNotReported(error: unknown): void {
    this.#context.logger.warn("the use of a service was not reported: retrying", {
      error: errorText(error),
    });
  }
}
