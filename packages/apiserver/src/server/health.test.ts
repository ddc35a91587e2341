import { expect, it } from "vitest";
import { HealthMetrics } from "@sagong/base";
import { type HealthCheck, runHealthChecks } from "./health.ts";

const HOOK = "poststarthook/start-system-namespaces-controller";

function partChecks(hasNamespaces: boolean): readonly HealthCheck[] {
  const problem = "the first namespaces do not exist yet";
  return [
    { name: HOOK, requiredFor: "readiness", passes: () => hasNamespaces, problem },
    { name: "log", passes: () => false, problem: "it is closed" },
  ];
}

it.each([
  ["/readyz/log", { store: true, namespaces: true }, 500],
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
      partChecks: partChecks(namespaces),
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
    partChecks: partChecks(false),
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

it("runHealthChecks() shows failures that do not decide, and skips excluded checks", async () => {
  const report = await runHealthChecks({
    path: "/livez",
    verbose: true,
    excluded: [HOOK],
    isStoreReady: () => Promise.resolve(false),
    partChecks: partChecks(false),
    metrics: new HealthMetrics(),
  });
  expect(report?.code).toBe(200);
  expect(report?.body.split("\n")).toEqual([
    "[+]ping ok",
    "[!]etcd failed, but is not required: the store does not answer",
    `[+]${HOOK} excluded: ok`,
    "[!]log failed, but is not required: it is closed",
    "livez check passed",
    "",
  ]);
});
