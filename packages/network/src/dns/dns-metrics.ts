/**
 * Metrics of the DNS server. They use CoreDNS's names and labels, so that its public dashboards
 * work. The labels match a CoreDNS server with a single block for all names, so the zone is ".".
 */
import type { SocketAddress } from "@sagong/api/meta";
import {
  type Clock,
  type Counter,
  errorText,
  exponentialBuckets,
  hostAndPort,
  type Labels,
  type Logger,
  type MetricOptions,
  MetricsRegistry,
  PROMETHEUS_TEXT,
} from "@sagong/base";
import { registerProcessMetrics } from "@sagong/base/real";
import type { ListeningServer } from "@sagong/client/controller";
import { DNSSEC_OK } from "dns-packet";
import { startHttpServer } from "../proxy/health/http-responses.ts";
import type { Query } from "./query.ts";
import type { AnswerCache, CacheCounts } from "./upstream/answer-cache.ts";

export interface AnsweredQuery {
  readonly query: Query;
  /** Size of the query's message. */
  readonly bytes: number;
  readonly response: Buffer;
  /** The plugin that answers such a query in CoreDNS. */
  readonly plugin: "kubernetes" | "forward";
  readonly beganMs: number;
}

const LABELS: Labels = { server: "dns://:53", view: "", zone: "." };
const CACHE_LABELS: Labels = { server: "dns://:53", view: "", zones: "." };
const SECONDS = exponentialBuckets(0.00025, 2, 16);
const BYTES = [0, 100, 200, 300, 400, 511, 1023, 2047, 4095, 8291, 16e3, 32e3, 48e3, 64e3];
/**
 * Query types that get their own label value. All other types share one, because clients can send
 * any type.
 */
const TYPES: ReadonlySet<string> = new Set(
  "A AAAA ANY AXFR CNAME DNSKEY DS HTTPS IXFR MX NS NSEC NSEC3 PTR RRSIG SOA SRV SVCB TXT".split(
    " ",
  ),
);
const CODES = ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"];
const ANSWER_TYPES = ["success", "denial"] as const;
const REQUESTS = {
  name: "coredns_dns_requests_total",
  help: "Queries by protocol, address family and type.",
};
const RESPONSES = {
  name: "coredns_dns_responses_total",
  help: "Responses by response code.",
};

export interface DnsMetricsOptions {
  readonly clock: Clock;
  /** Address on which the server listens for queries. */
  readonly host: string;
  /** Undefined if no queries are forwarded. */
  readonly cache: Pick<AnswerCache, "counts"> | undefined;
}

export class DnsMetrics {
  readonly #registry = new MetricsRegistry();
  readonly #clock: Clock;
  readonly #family: string;
  readonly #counters = new Map<string, Counter>();
  readonly #seconds;
  readonly #sizes;
  readonly #dnssec;

  constructor({ clock, host, cache }: DnsMetricsOptions) {
    const registry = this.#registry;
    registerProcessMetrics(registry, clock);
    if (cache) this.#registerCacheMetrics(cache);
    this.#clock = clock;
    this.#family = host.includes(":") ? "2" : "1";
    const duration = {
      name: "coredns_dns_request_duration_seconds",
      help: "Time to answer a query, in seconds.",
      buckets: SECONDS,
    };
    this.#seconds = registry.histogram(duration, LABELS);
    const request = {
      name: "coredns_dns_request_size_bytes",
      help: "Size of queries in bytes.",
      buckets: BYTES,
    };
    const response = {
      name: "coredns_dns_response_size_bytes",
      help: "Size of responses in bytes.",
      buckets: BYTES,
    };
    const sizesOf = (proto: string) => ({
      request: registry.histogram(request, { ...LABELS, proto }),
      response: registry.histogram(response, { ...LABELS, proto }),
    });
    this.#sizes = { udp: sizesOf("udp"), tcp: sizesOf("tcp") };
    const help = "Queries that ask for DNSSEC records.";
    this.#dnssec = registry.counter({ name: "coredns_dns_do_requests_total", help }, LABELS);
  }

  nowMs(): number {
    return this.#clock.monotonicMs();
  }

  recordAnswer({ query, bytes, response, plugin, beganMs }: AnsweredQuery): void {
    const { protocol: proto, questions, edns } = query;
    const asked: string = questions[0]?.type ?? "";
    const type = TYPES.has(asked) ? asked : "other";
    const code = (response[3] ?? 0) & 15;
    const rcode = CODES[code] ?? String(code);
    this.#count(`${proto} ${type}`, REQUESTS, { proto, family: this.#family, type });
    this.#count(`${rcode} ${plugin}`, RESPONSES, { rcode, plugin });
    if (edns && (edns.flags & DNSSEC_OK) !== 0) this.#dnssec.increment();
    this.#seconds.observe((this.#clock.monotonicMs() - beganMs) / 1_000);
    this.#sizes[proto].request.observe(bytes);
    this.#sizes[proto].response.observe(response.length);
  }

  /**
   * Serves the metrics. Returns undefined if the address is not available, because DNS must work
   * even without metrics.
   */
  async serve(
    at: SocketAddress,
    { logger }: { readonly logger: Logger },
  ): Promise<ListeningServer | undefined> {
    try {
      return await startHttpServer(at, (path) =>
        path === "/metrics" ? { type: PROMETHEUS_TEXT, body: this.#registry.render() } : undefined,
      );
    } catch (error) {
      const address = hostAndPort(at.host, at.port);
      logger.warn("metrics of DNS are not served", { address, error: errorText(error) });
      return undefined;
    }
  }

  /** Registers the metrics of the cache of upstream answers. */
  #registerCacheMetrics(cache: Pick<AnswerCache, "counts">): void {
    const total = (name: string, help: string, read: (counts: CacheCounts) => number): void =>
      this.#registry.registerMultiCallback({ name, help, kind: "counter" }, () => [
        [CACHE_LABELS, read(cache.counts())],
      ]);
    const byType = (name: string, help: string, key: "hits" | "entries"): void =>
      this.#registry.registerMultiCallback(
        { name, help, kind: key === "hits" ? "counter" : "gauge" },
        () => {
          const counts = cache.counts();
          return ANSWER_TYPES.map((type) => [{ ...CACHE_LABELS, type }, counts[type][key]]);
        },
      );
    total("coredns_cache_misses_total", "Queries without a cached answer.", ({ misses }) => misses);
    total(
      "coredns_cache_requests_total",
      "Queries of the cache.",
      ({ misses, success, denial }) => misses + success.hits + denial.hits,
    );
    byType("coredns_cache_hits_total", "Queries with a cached answer.", "hits");
    byType("coredns_cache_entries", "Answers in the cache.", "entries");
  }

  /** The labels are only created for the first query of each kind. */
  #count(key: string, options: MetricOptions, labels: Labels): void {
    let counter = this.#counters.get(key);
    if (!counter) {
      counter = this.#registry.counter(options, { ...LABELS, ...labels });
      this.#counters.set(key, counter);
    }
    counter.increment();
  }
}
