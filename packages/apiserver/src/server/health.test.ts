import { expect, it } from "vitest";
import { HealthMetrics } from "@sagong/base";
import { runHealthChecks } from "./health.js";

const HOOK = "poststarthook/start-system-namespaces-controller";

it.each([
  ["/readyz", { store: true, namespaces: true }, 200],
  ["/readyz", { store: false, namespaces: true }, 500],
  ["/readyz", { store: true, namespaces: false }, 500],
  ["/healthz", { store: true, namespaces: false }, 500],
  ["/livez", { store: false, namespaces: false }, 200],
  ["/readyz/etcd", { store: true, namespaces: false }, 200],
  [`/readyz/${HOOK}`, { store: true, namespaces: false }, 500],
  [`/readyz/${HOOK}/`, { store: true, namespaces: true }, 200],
  ["/readyz/poststarthook", { store: true, namespaces: true }, 404],
])(
  "runHealthChecks() answers %s in the state %j with %i",
  async (path, { store, namespaces }, code) => {
    const report = await runHealthChecks({
      path,
      verbose: false,
      isStoreReady: () => Promise.resolve(store),
      hasNamespaces: () => namespaces,
      metrics: new HealthMetrics(),
    });
    expect(report?.code).toBe(code);
  },
);

it("runHealthChecks() reports which check failed, and why", async () => {
  const metrics = new HealthMetrics();
  const report = await runHealthChecks({
    path: "/readyz",
    verbose: false,
    isStoreReady: () => Promise.resolve(true),
    hasNamespaces: () => false,
    metrics,
  });
  const text = metrics.render();
  expect(text).toContain('kubernetes_healthcheck{name="etcd",type="readyz"} 1\n');
  expect(text).toContain(
    `kubernetes_healthchecks_total{name="${HOOK}",status="error",type="readyz"} 1\n`,
  );
  expect(report?.body).toBe(
    `[+]ping ok\n[+]etcd ok\n[-]${HOOK} failed: the first namespaces do not exist yet\nreadyz check failed\n`,
  );
});
