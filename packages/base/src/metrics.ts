/**
 * A small registry of metrics, and their Prometheus text (exposition format 0.0.4). The registry
 * owns names, label values and counts. Each metric is documented where it is created.
 *
 * Invariant: a metric's label names are fixed when it is created, and each set of label values is
 * one child. Callers on a hot path keep the child, so that an update costs one addition.
 */
export interface Counter {
  increment(by?: number): void;
}

export interface Gauge {
  set(value: number): void;
}

export interface Histogram {
  observe(value: number): void;
}

export type Labels = Readonly<Record<string, string>>;

export interface MetricOptions {
  readonly name: string;
  readonly help: string;
}

export interface HistogramOptions extends MetricOptions {
  /** Upper bounds in ascending order, without +Inf. */
  readonly buckets: readonly number[];
}

/** The content type of a scrape's response. */
export const PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

/**
 * Maximum number of label sets per metric. Exceeding it means that a label has unbounded values.
 */
const CHILDREN_MAX = 10_000;

export class MetricsRegistry {
  readonly #families = new Map<string, MetricFamily>();
  readonly #appended: (() => string)[] = [];

  counter(options: MetricOptions, labels: Labels = {}): Counter {
    return this.#getOrCreateChild(options, "counter", labels, () => new ScalarSeries());
  }

  gauge(options: MetricOptions, labels: Labels = {}): Gauge {
    return this.#getOrCreateChild(options, "gauge", labels, () => new ScalarSeries());
  }

  /** Adds a counter or gauge whose value is read when the text is rendered. The last registered `value` is used. */
  read(
    options: MetricOptions & { kind: "counter" | "gauge" },
    value: () => number,
    labels: Labels = {},
  ): void {
    this.#getOrCreateChild(options, options.kind, labels, () => new CallbackSeries()).value = value;
  }

  /** Like `read`, for a metric whose label values change over time, such as peers. */
  registerMultiCallback(
    options: MetricOptions & { kind: "counter" | "gauge" },
    values: () => Iterable<readonly [Labels, number]>,
  ): void {
    this.#getOrCreateChild(options, options.kind, {}, () => new MultiCallbackSeries()).values =
      values;
  }

  histogram(options: HistogramOptions, labels: Labels = {}): Histogram {
    return this.#getOrCreateChild(
      options,
      "histogram",
      labels,
      () => new HistogramSeries(options.buckets),
    );
  }

  /** Adds metrics that are already text. They are read when the registry is rendered, and come last. */
  appendText(text: () => string): void {
    this.#appended.push(text);
  }

  /** Renders the whole registry, with the metrics ordered by name. */
  render(): string {
    let text = "";
    for (const name of [...this.#families.keys()].toSorted()) {
      const family = this.#families.get(name);
      if (!family) continue;
      text += `# HELP ${name} ${escapeHelp(family.help)}\n# TYPE ${name} ${family.kind}\n`;
      for (const [labels, child] of family.children) text += child.render(name, labels);
    }
    for (const appended of this.#appended) text += appended();
    return text;
  }

  #getOrCreateChild<T extends MetricSeries>(
    options: MetricOptions,
    kind: Kind,
    labels: Labels,
    make: () => T,
  ): T {
    const family = this.#families.getOrInsertComputed(options.name, () => ({
      kind,
      help: options.help,
      children: new Map(),
    }));
    const key = labelText(labels);
    const existing = family.children.get(key);
    // Each name is always created by the same kind of call, so existing children have the class
    // that this call expects.
    if (existing) return existing as T;
    if (family.kind !== kind || family.children.size >= CHILDREN_MAX) {
      throw new Error(
        `Cannot add ${kind} ${options.name}{${key}}: it is a ${family.kind} with ` +
          `${family.children.size} label sets, expected a ${kind} with below ${CHILDREN_MAX}`,
      );
    }
    const child = make();
    family.children.set(key, child);
    return child;
  }
}

type Kind = "counter" | "gauge" | "histogram";

interface MetricSeries {
  render(name: string, labels: string): string;
}

interface MetricFamily {
  readonly kind: Kind;
  readonly help: string;
  readonly children: Map<string, MetricSeries>;
}

class ScalarSeries implements Counter, Gauge, MetricSeries {
  #value = 0;

  increment(by = 1): void {
    this.#value += by;
  }

  set(value: number): void {
    this.#value = value;
  }

  render(name: string, labels: string): string {
    return formatSample(name, labels, this.#value);
  }
}

class CallbackSeries implements MetricSeries {
  value: () => number = () => 0;

  render(name: string, labels: string): string {
    return formatSample(name, labels, this.value());
  }
}

class MultiCallbackSeries implements MetricSeries {
  values: () => Iterable<readonly [Labels, number]> = () => [];

  render(name: string): string {
    let text = "";
    for (const [labels, value] of this.values())
      text += formatSample(name, labelText(labels), value);
    return text;
  }
}

class HistogramSeries implements Histogram, MetricSeries {
  readonly #bounds: readonly number[];
  /** Counts per bucket, not cumulative. The last one counts values above all bounds. */
  readonly #counts: number[];
  #sum = 0;

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.#counts = Array.from({ length: bounds.length + 1 }, () => 0);
  }

  observe(value: number): void {
    this.#sum += value;
    let slot = 0;
    while (slot < this.#bounds.length && value > (this.#bounds[slot] ?? 0)) slot++;
    this.#counts[slot] = (this.#counts[slot] ?? 0) + 1;
  }

  render(name: string, labels: string): string {
    let text = "";
    let total = 0;
    const separator = labels === "" ? "" : ",";
    for (const [slot, count] of this.#counts.entries()) {
      total += count;
      const bound = this.#bounds[slot];
      const le = bound === undefined ? "+Inf" : numberText(bound);
      text += formatSample(`${name}_bucket`, `${labels}${separator}le="${le}"`, total);
    }
    return (
      text +
      formatSample(`${name}_sum`, labels, this.#sum) +
      formatSample(`${name}_count`, labels, total)
    );
  }
}

function formatSample(name: string, labels: string, value: number): string {
  return `${name}${labels === "" ? "" : `{${labels}}`} ${numberText(value)}\n`;
}

function numberText(value: number): string {
  if (Number.isNaN(value)) return "NaN";
  if (!Number.isFinite(value)) return value > 0 ? "+Inf" : "-Inf";
  return String(value);
}

function labelText(labels: Labels): string {
  return Object.keys(labels)
    .toSorted()
    .map((name) => `${name}="${escapeLabel(labels[name] ?? "")}"`)
    .join(",");
}

function escapeLabel(value: string): string {
  return value.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n");
}

function escapeHelp(text: string): string {
  return text.replaceAll("\\", "\\\\").replaceAll("\n", "\\n");
}

/** `count` bounds: `start, start*factor, …`, as in etcd's histograms. */
export function exponentialBuckets(start: number, factor: number, count: number): number[] {
  return Array.from({ length: count }, (_, i) => Number((start * factor ** i).toPrecision(12)));
}
