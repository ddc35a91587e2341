/** Metrics of priority and fairness, with the names of kube-apiserver. */
import type { Counter, MetricsRegistry } from "@sagong/base";
import type { Flow } from "./priority-and-fairness.ts";
import type { PriorityLevel } from "./priority-level.ts";

const DISPATCHED = {
  name: "apiserver_flowcontrol_dispatched_requests_total",
  help: "Number of requests executed by API Priority and Fairness subsystem",
};
const REJECTED = {
  name: "apiserver_flowcontrol_rejected_requests_total",
  help: "Number of requests rejected by API Priority and Fairness subsystem",
};
const WAITED = {
  name: "apiserver_flowcontrol_request_wait_duration_seconds",
  help: "Length of time a request spent waiting in its queue",
  /** kube-apiserver uses the same buckets. */
  buckets: [0, 0.005, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30],
};
const GAUGES = [
  [
    "apiserver_flowcontrol_current_inqueue_requests",
    "Number of requests currently pending in queues of the API Priority and Fairness subsystem",
    ({ waiting }: PriorityLevel) => waiting,
  ],
  [
    "apiserver_flowcontrol_current_executing_requests",
    "Number of requests in initial (for a WATCH) or any (for a non-WATCH) execution stage in the API Priority and Fairness subsystem",
    ({ executing }: PriorityLevel) => executing,
  ],
  [
    "apiserver_flowcontrol_current_executing_seats",
    "Concurrency (number of seats) occupied by the currently executing (initial stage for a WATCH, any stage otherwise) requests in the API Priority and Fairness subsystem",
    ({ seatsInUse }: PriorityLevel) => seatsInUse,
  ],
  [
    "apiserver_flowcontrol_nominal_limit_seats",
    "Nominal number of execution seats configured for each priority level",
    ({ nominalSeats }: PriorityLevel) => nominalSeats,
  ],
] as const;

export class FairnessMetrics {
  readonly #registry: MetricsRegistry;
  readonly #dispatched = new WeakMap<Flow, Counter>();

  constructor(registry: MetricsRegistry) {
    this.#registry = registry;
  }

  registerLevelGauges(level: PriorityLevel): void {
    for (const [name, help, value] of GAUGES) {
      const labels = { priority_level: level.name };
      this.#registry.read({ name, help, kind: "gauge" }, () => value(level), labels);
    }
  }

  recordDispatch(flow: Flow): void {
    let counter = this.#dispatched.get(flow);
    if (!counter) {
      counter = this.#registry.counter(DISPATCHED, labelsOf(flow));
      this.#dispatched.set(flow, counter);
    }
    counter.increment();
  }

  recordRejection(flow: Flow, reason: string): void {
    this.#registry.counter(REJECTED, { ...labelsOf(flow), reason }).increment();
  }

  recordWait(flow: Flow, seconds: number): void {
    const labels = { ...labelsOf(flow), execute: "true" };
    this.#registry.histogram(WAITED, labels).observe(seconds);
  }
}

function labelsOf({ schema, level }: Flow): Readonly<Record<string, string>> {
  return { priority_level: level.name, flow_schema: schema.metadata.name ?? "" };
}
