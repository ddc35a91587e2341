/**
 * Health of the proxy, as reported by kube-proxy (pkg/proxy/healthcheck/proxy_health.go). The proxy
 * is unhealthy if a change has been waiting for too long. /healthz also tells load balancers
 * whether they should use this node.
 */
import type { Node } from "@sagong/api/gen/core-v1";
import type { Clock } from "@sagong/base";
import type { HttpResponse } from "./http-responses.ts";

/**
 * Maximum waiting time of a change, as in kube-proxy: twice its sync period of 30 s, and at least
 * one minute.
 */
const LATE_MS = 60_000;
/** Taint that the Cluster Autoscaler sets on nodes before it deletes them. */
const LEAVING_TAINT = "ToBeDeletedByClusterAutoscaler";

export class ProxyHealth {
  readonly #clock: Clock;
  readonly #node: () => Node | undefined;
  #pendingSinceMs: number | undefined;
  #updatedMs: number;

  constructor(clock: Clock, node: () => Node | undefined) {
    this.#clock = clock;
    this.#node = node;
    this.#updatedMs = clock.wallMs();
  }

  /** Records that a change is waiting. */
  recordPending(): void {
    this.#pendingSinceMs ??= this.#clock.monotonicMs();
  }

  /** Records that all changes are applied. */
  recordUpdate(): void {
    this.#pendingSinceMs = undefined;
    this.#updatedMs = this.#clock.wallMs();
  }

  get isHealthy(): boolean {
    const since = this.#pendingSinceMs;
    return since === undefined || this.#clock.monotonicMs() - since < LATE_MS;
  }

  /** The answer for `/healthz` and `/livez`. Undefined for other paths. */
  answer(path: string): HttpResponse | undefined {
    if (path !== "/healthz" && path !== "/livez") return undefined;
    const { isHealthy } = this;
    const isEligible = this.#isNodeEligible();
    const isGood = isHealthy && (path === "/livez" || isEligible);
    const now = this.#clock.wallMs();
    // Monitoring tools take a recent time as a sign of life. A healthy proxy therefore reports the
    // current time, even if nothing has changed.
    const lastUpdated = formatTime(isGood ? now : this.#updatedMs);
    const body = {
      lastUpdated,
      currentTime: formatTime(now),
      ...(path === "/healthz" ? { nodeEligible: isEligible } : {}),
      healthy: isHealthy,
    };
    return { status: isGood ? 200 : 503, type: "application/json", body: JSON.stringify(body) };
  }

  #isNodeEligible(): boolean {
    const node = this.#node();
    return (
      node !== undefined &&
      node.metadata.deletionTimestamp === undefined &&
      (node.spec?.taints ?? []).every(({ key }) => key !== LEAVING_TAINT)
    );
  }
}

function formatTime(ms: number): string {
  return new Date(ms).toISOString();
}
