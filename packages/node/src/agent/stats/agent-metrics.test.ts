import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import type { PodStatus } from "@sagong/api/gen/core-v1";
import { type Clock, MetricsRegistry } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { openPki } from "@sagong/client/pki";
import { expect, it } from "vitest";
import { AgentMetrics } from "./agent-metrics.ts";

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

it("AgentMetrics counts each end of a container once, but none that an earlier agent reported", () => {
  const registry = new MetricsRegistry();
  const metrics = new AgentMetrics("node-1", { clock: realClock(), metrics: registry });
  const ended = (containerID: string) => ({
    terminated: { containerID, exitCode: 3, reason: "Error" },
  });
  const statusWith = (state: object, lastState: object) =>
    ({ containerStatuses: [{ name: "main", state, lastState }] }) as unknown as PodStatus;
  const pod = { metadata: { uid: "u" }, status: statusWith({ running: {} }, ended("0")) };
  metrics.followPod(pod, pod.status);
  metrics.followPod(pod, statusWith(ended("1"), ended("0")));
  metrics.followPod(pod, statusWith({ running: {} }, ended("1")));
  metrics.followPod(pod, statusWith({ waiting: {} }, ended("2")));
  expect(registry.render()).toContain(
    'kubelet_terminated_containers_total{container_type="container",exit_code="3",reason="Error"} 2\n',
  );
});
