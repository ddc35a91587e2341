/** EventRateLimit: limits the rate of events. Changes nothing. */
import { ApiError } from "@sagong/api";
import type { Event } from "@sagong/api/gen/core-v1";
import { BoundedMap } from "@sagong/base";
import type { AdmissionPlugin, AdmissionRequest } from "./admission.ts";
import { AdmissionSettingsError } from "./settings-error.ts";

interface Limit {
  readonly type: keyof typeof KEYS;
  readonly qps: number;
  readonly burst: number;
  /** Maximum number of namespaces, users or sources whose rates are tracked. The most recent ones are kept. */
  readonly cacheSize?: number;
}

/** Functions that return the rate limit key of an event, by type of limit. */
const KEYS = {
  Server: () => "",
  Namespace: ({ object }: AdmissionRequest) => object.metadata.namespace ?? "",
  User: ({ context }: AdmissionRequest) => context.user.name,
  SourceAndObject: ({ object }: AdmissionRequest) => {
    const { source, involvedObject: about } = object as Event; // The plug-in runs only for this resource.
    const parts = [source?.component, source?.host, about.kind, about.namespace, about.name];
    return [...parts, about.uid, about.apiVersion].map((part) => part ?? "").join("");
  },
};

const CACHE_SIZE = 4_096;

/**
 * Keeps one token bucket per key. A bucket holds at most `burst` tokens and gains `qps` tokens per
 * second.
 */
class Limiter {
  readonly #limit: Limit;
  readonly #buckets: BoundedMap<string, { tokens: number; atMs: number }>;

  constructor(limit: Limit) {
    this.#limit = limit;
    this.#buckets = new BoundedMap(limit.cacheSize ?? CACHE_SIZE);
  }

  /** Counts one event. Returns the error if the limit is reached, else undefined. */
  tryAccept(request: AdmissionRequest, nowMs: number): string | undefined {
    const { type, qps, burst } = this.#limit;
    const key = KEYS[type](request);
    const known = this.#buckets.get(key) ?? { tokens: burst, atMs: nowMs };
    const tokens = Math.min(burst, known.tokens + ((nowMs - known.atMs) / 1_000) * qps);
    this.#buckets.set(key, { tokens: tokens < 1 ? tokens : tokens - 1, atMs: nowMs });
    return tokens < 1 ? `limit reached on type ${type} for key ${key}` : undefined;
  }
}

/** Throws `AdmissionSettingsError`. */
export function eventRateLimit(configuration: unknown): AdmissionPlugin {
  const { limits } = Object(configuration ?? {}) as { readonly limits?: unknown };
  if (!Array.isArray(limits) || limits.length === 0)
    throw new AdmissionSettingsError("EventRateLimit: limits: expected at least one");
  const limiters = (limits as readonly unknown[]).map((limit, i) => new Limiter(limitOf(limit, i)));
  return {
    name: "EventRateLimit",
    operations: ["create", "update"],
    resources: ["events", "events.events.k8s.io"],
    validate: (request, { clock }) => {
      if (request.context.dryRun) return;
      const nowMs = clock.monotonicMs();
      const errors = limiters.flatMap((limiter) => limiter.tryAccept(request, nowMs) ?? []);
      if (errors.length === 0) return;
      const text = errors.length === 1 ? errors[0] : `[${errors.join(", ")}]`;
      throw new ApiError("TooManyRequests", text ?? "");
    },
  };
}

function limitOf(given: unknown, i: number): Limit {
  const limit = Object(given) as Limit;
  const at = `EventRateLimit: limits[${i}]`;
  if (!Object.hasOwn(KEYS, limit.type)) {
    const types = Object.keys(KEYS).join(", ");
    throw new AdmissionSettingsError(`${at}.type: expected one of ${types}`);
  }
  for (const field of ["qps", "burst"] as const)
    if (!(Number.isInteger(limit[field]) && limit[field] > 0))
      throw new AdmissionSettingsError(`${at}.${field}: expected a number greater than zero`);
  return limit;
}
