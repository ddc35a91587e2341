/** Counts probe results for Prometheus (kubelet: pkg/kubelet/prober). */
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Labels, MetricsRegistry } from "@sagong/base";

export type ProbeKind = "Startup" | "Readiness" | "Liveness";

export interface CountedProbe {
  readonly container: string;
  readonly kind: ProbeKind;
  readonly ok: boolean;
}

interface CounterSample {
  readonly labels: Labels;
  value: number;
}

export class ProbeMetrics {
  /** Keyed by pod uid, then by container, kind and result. Removed together with the pod. */
  readonly #counts = new Map<string, Map<string, CounterSample>>();

  add({ metadata }: Pod, { container, kind, ok }: CountedProbe): void {
    const { namespace = "", name = "", uid = "" } = metadata;
    const ofPod = this.#counts.getOrInsert(uid, new Map());
    const result = ok ? "successful" : "failed";
    const key = `${container} ${kind} ${result}`;
    const labels = { container, namespace, pod: name, pod_uid: uid, probe_type: kind, result };
    ofPod.getOrInsert(key, { labels, value: 0 }).value++;
  }

  forget(uid: string): void {
    this.#counts.delete(uid);
  }

  /** Text of `/metrics/probes`. */
  render(): string {
    const registry = new MetricsRegistry();
    const help =
      "Cumulative number of a liveness, readiness or startup probe for a container by result.";
    for (const { labels, value } of [...this.#counts.values()].flatMap((one) => [...one.values()]))
      registry.counter({ name: "prober_probe_total", help }, labels).increment(value);
    return registry.render();
  }
}
