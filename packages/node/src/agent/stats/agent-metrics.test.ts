import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { type Clock, MetricsRegistry } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { openPki } from "@sagong/client/pki";
import { expect, it } from "vitest";
import { AgentMetrics } from "./agent-metrics.js";

const DAY_MS = 86_400_000;

it("AgentMetrics reports container restarts, and the time until the certificate expires", async () => {
  const folder = mkdtempSync(`${tmpdir()}/sagong-agent-metrics-`);
  const pki = await openPki(folder, { clock: realClock() });
  const { cert } = await pki.nodeCertificate("node-1", ["127.0.0.1"]);
  rmSync(folder, { recursive: true });
  const later: Clock = { ...realClock(), wallMs: () => Date.now() + 300 * DAY_MS };
  const metrics = new AgentMetrics("node-1", { clock: later, metrics: new MetricsRegistry() });
  metrics.trackCertificateExpiry(cert);
  const config = { namespace: "shop", name: "web", uid: "u", logDirectory: "" };
  const attempt = (number: number, phase: "running" | "exited") =>
    ({ sandboxId: "s", name: "main", attempt: number, phase }) as const;
  const text = metrics.render({
    containers: [attempt(3, "running"), attempt(2, "exited")],
    sandboxes: [{ id: "s", config }],
    pods: [],
  });
  expect(text).toContain("# TYPE sagong_container_restarts_total counter\n");
  expect(text).toContain(
    'sagong_container_restarts_total{container="main",namespace="shop",pod="web"} 3\n',
  );
  const left = Number(/^kubelet_certificate_manager_server_ttl_seconds (\d+)$/m.exec(text)?.[1]);
  expect(left / 86_400).toBeGreaterThan(60);
  expect(left / 86_400).toBeLessThan(66);
});
