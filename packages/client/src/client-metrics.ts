/** Metrics of requests to the API server, with the names of client-go (k8s.io/component-base). */
import { isApiError } from "@sagong/api";
import type { Clock, MetricsRegistry } from "@sagong/base";
import { WrappedClient } from "./intercepting-client.ts";
import type { ObjectClient } from "./object-client.ts";

export interface ClientMetricsOptions {
  readonly clock: Clock;
  readonly registry: MetricsRegistry;
  /** URL of the API server. */
  readonly server: string;
}

/** HTTP methods of the calls. Watches are not measured: they last for as long as the client wants. */
const METHODS = {
  get: "GET",
  list: "GET",
  create: "POST",
  update: "PUT",
  patch: "PATCH",
  delete: "DELETE",
} as const;
const REQUESTS = {
  name: "rest_client_requests_total",
  help: "Requests to the API server by method and status code, without watches.",
};
const DURATION = {
  name: "rest_client_request_duration_seconds",
  help: "Time until the API server has answered a request, in seconds, by method.",
  buckets: [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60],
};

export function withClientMetrics(
  client: ObjectClient,
  { clock, registry, server }: ClientMetricsOptions,
): ObjectClient {
  const { host } = new URL(server);
  const meters = new Map(
    Object.values(METHODS).map((method) => [
      method,
      {
        successes: registry.counter(REQUESTS, { code: "200", host, method }),
        duration: registry.histogram(DURATION, { host, verb: method }),
      },
    ]),
  );
  return new WrappedClient(client, async (send, verb) => {
    const method = METHODS[verb];
    const meter = meters.get(method);
    const beganMs = clock.monotonicMs();
    try {
      const result = await send();
      meter?.successes.increment();
      return result;
    } catch (error) {
      // client-go's value for requests without an answer.
      const code = isApiError(error) ? String(error.code) : "<error>";
      registry.counter(REQUESTS, { code, host, method }).increment();
      throw error;
    } finally {
      meter?.duration.observe((clock.monotonicMs() - beganMs) / 1_000);
    }
  });
}
