import { MetricsRegistry } from "./metrics.ts";

/** Results of health checks, as Kubernetes' components serve them at `/metrics/slis` (KEP-3466). */
export class HealthMetrics {
  readonly #registry = new MetricsRegistry();

  /** `type`: the endpoint to which the check belongs, such as `readyz`. */
  record(
    { name, type }: { readonly name: string; readonly type: string },
    isHealthy: boolean,
  ): void {
    const last = {
      name: "kubernetes_healthcheck",
      help: "Whether the last health check succeeded.",
    };
    this.#registry.gauge(last, { name, type }).set(Number(isHealthy));
    const total = { name: "kubernetes_healthchecks_total", help: "Health checks by result." };
    const status = isHealthy ? "success" : "error";
    this.#registry.counter(total, { name, type, status }).increment();
  }

  /** Records that this process answers. For components without other checks. */
  recordPingAndRender(): string {
    this.record({ name: "ping", type: "healthz" }, true);
    return this.render();
  }

  render(): string {
    return this.#registry.render();
  }
}
