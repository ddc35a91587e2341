/** Serves an operator's health and metrics over HTTP, for probes and Prometheus. */
import { createServer } from "node:http";
import { type MetricsRegistry, PROMETHEUS_TEXT, websiteRefusal } from "@sagong/base";
import { listen, type ListenAddress, type ListeningServer } from "@sagong/client/controller";

const HEALTH: readonly (string | undefined)[] = ["/healthz", "/livez"];

/** `obstacles` returns the reasons why the operator is not ready. */
export function serveHealth(
  address: ListenAddress,
  metrics: MetricsRegistry,
  obstacles: () => readonly string[],
): Promise<ListeningServer> {
  const server = createServer((request, response) => {
    const [path] = (request.url ?? "").split("?");
    const answer = (code: number, body: string, type = "text/plain; charset=utf-8"): void => {
      response.writeHead(code, { "content-type": type }).end(body);
    };
    // Without the socket, only browsers are checked: a sidecar forwards any host name over loopback.
    const refusal = websiteRefusal({ method: request.method, headers: request.headers });
    if (refusal !== undefined) return answer(403, `${refusal}\n`);
    if (request.method !== "GET") return answer(405, "method not allowed\n");
    if (HEALTH.includes(path)) return answer(200, "ok");
    if (path === "/readyz") {
      const reasons = obstacles();
      return reasons.length === 0 ? answer(200, "ok") : answer(503, `${reasons.join("\n")}\n`);
    }
    if (path === "/metrics") return answer(200, metrics.render(), PROMETHEUS_TEXT);
    answer(404, "404 page not found\n");
  });
  return listen(server, address);
}
