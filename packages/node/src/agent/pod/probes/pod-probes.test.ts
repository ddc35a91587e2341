import type { Pod } from "@sagong/api/gen/core-v1";
import { VirtualClock } from "@sagong/base";
import { advanceClock } from "@sagong/insight/fork";
import { expect, it } from "vitest";
import type { ContainerState } from "../../runtime/model/container-state.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import { PodProbes } from "./pod-probes.ts";
import { ProbeMetrics } from "./probe-metrics.ts";

const pod: Pod = {
  metadata: { name: "web", uid: "1" },
  spec: { containers: [{ name: "c", readinessProbe: { exec: { command: ["true"] } } }] },
};
const running = [
  { id: "id", name: "c", createdAtMs: 0, startedAtMs: 0, annotations: {} },
] as unknown as readonly ContainerState[];

function createPodProbes() {
  const clock = new VirtualClock();
  let asked = 0;
  const command = { exitCode: 0 };
  const execSync = async () => {
    asked++;
    return { ...command, stdout: "", stderr: "", timedOut: false };
  };
  const counts = new ProbeMetrics();
  const probes = new PodProbes({
    clock,
    runtime: { execSync } as unknown as ContainerRuntime,
    scheme: () => "process",
    otherAt: async () => undefined,
    onChange: () => {},
    onEvent: () => {},
    counts,
  });
  return { clock, command, counts, probes, asked: () => asked };
}

it("probes a running container", async () => {
  const { clock, probes, asked } = createPodProbes();
  probes.keep(pod, running, "127.0.0.1");
  await advanceClock(clock, 15_000);
  expect(asked()).toBe(2);
});

it("counts probe results by kind, until the pod is removed", async () => {
  const { clock, counts, probes } = createPodProbes();
  probes.keep(pod, running, "127.0.0.1");
  await advanceClock(clock, 15_000);
  expect(counts.render()).toMatch(
    /^prober_probe_total\{.*probe_type="Readiness",result="successful"\} 2$/m,
  );
  counts.forget(pod.metadata.uid ?? "");
  expect(counts.render()).toBe("");
});

it("does not probe after stop(), even for a container that appears later", async () => {
  const { clock, probes, asked } = createPodProbes();
  probes.stop();
  probes.keep(pod, running, "127.0.0.1");
  await advanceClock(clock, 15_000);
  expect(asked()).toBe(0);
});

it("continues only the readiness probe while the pod terminates", async () => {
  const { clock, command, counts, probes } = createPodProbes();
  const probe = { exec: { command: ["check"] }, failureThreshold: 1 };
  const spec = { containers: [{ name: "c", readinessProbe: probe, livenessProbe: probe }] };
  probes.keep({ ...pod, spec }, running, "127.0.0.1");
  await advanceClock(clock, 5_000);
  const metadata = { ...pod.metadata, deletionTimestamp: "now" };
  probes.keep({ metadata, spec }, running, "127.0.0.1");
  await advanceClock(clock, 10_000);
  expect(probes.results.get("id")?.ready).toBe(true);
  command.exitCode = 1;
  await advanceClock(clock, 10_000);
  expect(probes.results.get("id")).toEqual({ started: true, ready: false, unhealthy: undefined });
  expect(counts.render()).not.toContain('probe_type="Liveness",result="failed"');
});
