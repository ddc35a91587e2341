/** Metrics of the proxy, with the names of kube-proxy (pkg/proxy/metrics). */
import {
  type Clock,
  type Counter,
  exponentialBuckets,
  type Gauge,
  type Histogram,
  type MetricsRegistry,
} from "@sagong/base";

const SECONDS = exponentialBuckets(0.001, 2, 15);
/**
 * Histogram buckets for the time from a pod's change to the updated rules. Kubernetes' service
 * level objective uses the same buckets.
 */
const PROGRAMMING_SECONDS: readonly number[] = [
  0.25,
  0.5,
  ...Array.from({ length: 59 }, (_, i) => i + 1),
  ...Array.from({ length: 12 }, (_, i) => 60 + 5 * i),
  ...Array.from({ length: 7 }, (_, i) => 120 + 30 * i),
];

export class ProxyMetrics {
  readonly #clock: Clock;
  readonly #duration: Histogram;
  readonly #programming: Histogram;
  readonly #synced: Gauge;
  readonly #queued: Gauge;
  readonly #failures: Counter;
  readonly serviceChanges: Counter;
  readonly endpointChanges: Counter;

  constructor(registry: MetricsRegistry, clock: Clock) {
    this.#clock = clock;
    const metricOptions = (name: string, help: string): { name: string; help: string } => ({
      name: `kubeproxy_${name}`,
      help,
    });
    this.#duration = registry.histogram({
      ...metricOptions("sync_proxy_rules_duration_seconds", "How long a change of the rules took."),
      buckets: SECONDS,
    });
    this.#programming = registry.histogram({
      ...metricOptions(
        "network_programming_duration_seconds",
        "From the change of a pod or service to the rules that follow it.",
      ),
      buckets: PROGRAMMING_SECONDS,
    });
    this.#synced = registry.gauge(
      metricOptions("sync_proxy_rules_last_timestamp_seconds", "When the rules were last changed."),
    );
    this.#queued = registry.gauge(
      metricOptions(
        "sync_proxy_rules_last_queued_timestamp_seconds",
        "When a change was last asked for.",
      ),
    );
    this.#failures = registry.counter(
      metricOptions(
        "sync_proxy_rules_nftables_sync_failures_total",
        "Changes of the rules that failed.",
      ),
    );
    this.serviceChanges = registry.counter(
      metricOptions(
        "sync_proxy_rules_service_changes_total",
        "Changes of services that were seen.",
      ),
    );
    this.endpointChanges = registry.counter(
      metricOptions(
        "sync_proxy_rules_endpoint_changes_total",
        "Changes of endpoint slices that were seen.",
      ),
    );
  }

  recordQueued(): void {
    this.#queued.set(this.#clock.wallMs() / 1_000);
  }

  recordFailure(): void {
    this.#failures.increment();
  }

  /** Records an update. `triggersMs`: times of the changes that led to it. */
  recordSync(sinceMs: number, triggersMs: readonly number[]): void {
    const nowMs = this.#clock.wallMs();
    this.#duration.observe((this.#clock.monotonicMs() - sinceMs) / 1_000);
    this.#synced.set(nowMs / 1_000);
    for (const triggerMs of triggersMs) {
      this.#programming.observe(Math.max(0, nowMs - triggerMs) / 1_000);
    }
  }
}
