/**
 * Counts and durations of requests, with the metric names and labels of kube-apiserver.
 *
 * Invariant: labels contain only served resources and fixed words, never text from a client.
 * Therefore there are at most a few thousand time series.
 */
import type { Counter, Histogram, Labels, MetricsRegistry } from "@sagong/base";

/** The labels of a request's metrics, except the response code. */
export interface RequestLabels {
  readonly verb: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly subresource: string;
  readonly scope: "" | "cluster" | "namespace" | "resource";
  readonly dryRun: string;
}

export interface CompletedRequest extends RequestLabels {
  readonly code: number;
  /** Undefined for watches and logs, which last as long as their clients want. */
  readonly seconds: number | undefined;
  /**
   * The time within `seconds` that the request spent queued at its priority level. Undefined if the
   * request was refused before it was handled.
   */
  readonly queuedSeconds: number | undefined;
}

const TOTAL = {
  name: "apiserver_request_total",
  help: "Counter of apiserver requests broken out for each verb, dry run value, group, version, resource, scope, component, and HTTP response code.",
};
const DURATION = {
  name: "apiserver_request_duration_seconds",
  help: "Response latency distribution in seconds for each verb, dry run value, group, version, resource, subresource, scope and component.",
  /** kube-apiserver uses the same buckets. */
  buckets: [
    0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45,
    60,
  ],
};

/** Alerts on the speed of the API server use this metric. */
const SLI = {
  name: "apiserver_request_sli_duration_seconds",
  help: "Response latency in seconds, without the wait for a priority level.",
  /** kube-apiserver uses the same buckets. */
  buckets: [0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60],
};
const TERMINATED = {
  name: "apiserver_request_terminations_total",
  help: "Requests that the API server refused because of its load, or ended after their timeout.",
};

const HOUR = 3_600;
const CERTIFICATES = {
  name: "apiserver_client_certificate_expiration_seconds",
  help: "Remaining lifetime of the client certificates of requests, in seconds.",
  /** Buckets of kube-apiserver, up to a year. */
  buckets: [0, 0.5, 1, 2, 6, 12, 24, 48, 96, 168, 720, 2_160, 4_320, 8_640].map(
    (hours) => hours * HOUR,
  ),
};

/** Metrics shared by requests whose labels differ only in the response code. */
interface Series {
  readonly labels: Readonly<Record<string, string>>;
  readonly totals: Map<number, Counter>;
  durations: Histogram | undefined;
  slis: Histogram | undefined;
}

export class RequestMetrics {
  readonly #registry: MetricsRegistry;
  readonly #certificates: Histogram;
  readonly #series = new Map<string, Series>();

  constructor(registry: MetricsRegistry) {
    this.#registry = registry;
    this.#certificates = registry.histogram(CERTIFICATES);
  }

  /** Records the remaining lifetime of a request's client certificate. */
  recordCertificateLifetime(seconds: number): void {
    this.#certificates.observe(seconds);
  }

  record({ code, seconds, queuedSeconds, ...answered }: CompletedRequest): void {
    const { verb, group, version, resource, subresource, scope, dryRun } = answered;
    // This code runs for every request, so the labels are created only once per combination.
    const key = `${verb} ${group} ${version} ${resource} ${subresource} ${scope} ${dryRun}`;
    let series = this.#series.get(key);
    if (!series) {
      series = {
        labels: labelsOf(answered),
        totals: new Map(),
        durations: undefined,
        slis: undefined,
      };
      this.#series.set(key, series);
    }
    let total = series.totals.get(code);
    if (!total) {
      total = this.#registry.counter(TOTAL, { ...series.labels, code: String(code) });
      series.totals.set(code, total);
    }
    total.increment();
    const isRefused = code === 429 && queuedSeconds === undefined;
    if (isRefused || code === 504) this.#recordTermination(series, code);
    if (seconds === undefined) return;
    series.durations ??= this.#registry.histogram(DURATION, series.labels);
    series.durations.observe(seconds);
    series.slis ??= this.#registry.histogram(SLI, withoutDryRun(series.labels));
    series.slis.observe(seconds - (queuedSeconds ?? 0));
  }

  #recordTermination({ labels }: Series, code: number): void {
    const own = { ...withoutDryRun(labels), code: String(code) };
    this.#registry.counter(TERMINATED, own).increment();
  }
}

function withoutDryRun({ dry_run: _, ...labels }: Labels): Labels {
  return labels;
}

function labelsOf({ dryRun, ...rest }: RequestLabels): Labels {
  return { component: "apiserver", dry_run: dryRun, ...rest };
}
