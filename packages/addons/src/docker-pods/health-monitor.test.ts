import type { Pod, Probe } from "@sagong/api/gen/core-v1";
import { VirtualClock } from "@sagong/base";
import { advanceClock } from "@sagong/insight/fork";
import type { ContainerRuntime, ContainerState } from "@sagong/node/runtime";
import { describe, expect, it } from "vitest";
import { imageHealthCheck } from "../../../node/src/agent/runtime/oci/images/image-health-check.ts";
import { type Health, HEALTH_CHECK, HEALTH_DEFAULTS } from "../annotations/index.ts";
import { healthAnnotations, type HealthCheck, healthCheckOf } from "./health-check.ts";
import { HealthMonitor } from "./health-monitor.ts";

/** Runs a check for 40 s, and returns the changes of health with their times in seconds. */
async function simulateHealthChanges(
  settings: Partial<HealthCheck>,
  passesAt: (seconds: number) => boolean,
  former?: Health,
): Promise<readonly string[]> {
  const clock = new VirtualClock();
  const startedAtMs = clock.wallMs();
  const seconds = (): number => (clock.wallMs() - startedAtMs) / 1_000;
  const execSync = async () => ({
    exitCode: passesAt(seconds()) ? 0 : 1,
    stdout: "",
    stderr: "",
    timedOut: false,
  });
  const changes: string[] = [];
  const check = { ...HEALTH_DEFAULTS, command: ["check"], ...settings };
  const monitor: HealthMonitor = new HealthMonitor(
    { check, containerId: "id", startedAtMs, firstInMs: 250, former },
    {
      clock,
      runtime: { execSync } as unknown as ContainerRuntime,
      onChange: () => changes.push(`${seconds()} ${monitor.health.state}`),
      onOutcome: () => {},
    },
  );
  monitor.start();
  await advanceClock(clock, 40_000);
  monitor.stop();
  return changes;
}

describe("HealthMonitor", () => {
  it("detects a container that becomes healthy before the first interval ends", async () => {
    expect(await simulateHealthChanges({}, () => true)).toEqual(["0.25 healthy"]);
    expect(await simulateHealthChanges({}, (at) => at > 1)).toEqual(["5.25 healthy"]);
  });

  it("counts failures only at the intervals at which Docker would check", async () => {
    expect(await simulateHealthChanges({ intervalMs: 12_000 }, () => false)).toEqual([
      "36 unhealthy",
    ]);
  });

  it("uses the start interval and ignores failures during the start period", async () => {
    const settings = {
      intervalMs: 4_000,
      startPeriodMs: 10_000,
      startIntervalMs: 1_000,
      retries: 2,
    };
    expect(await simulateHealthChanges(settings, () => false)).toEqual(["14 unhealthy"]);
    // The first success ends the start period.
    expect(await simulateHealthChanges(settings, (at) => at === 1)).toEqual([
      "1 healthy",
      "9 unhealthy",
    ]);
  });

  it("distinguishes a late start from a recovery", async () => {
    const settings = { intervalMs: 1_000, retries: 1 };
    expect(await simulateHealthChanges(settings, (at) => at > 1)).toEqual([
      "1 unhealthy",
      "2 late",
    ]);
    expect(await simulateHealthChanges(settings, (at) => at !== 1.25)).toEqual([
      "0.25 healthy",
      "1.25 unhealthy",
      "2.25 healthy",
    ]);
  });

  it("waits at least half a second between two checks", async () => {
    expect(await simulateHealthChanges({ intervalMs: 1, retries: 4 }, () => false)).toEqual([
      "2 unhealthy",
    ]);
  });

  it("keeps the health status that the previous agent recorded", async () => {
    expect(await simulateHealthChanges({}, () => false, { state: "healthy" })).toEqual([]);
  });
});

describe("healthAnnotations()", () => {
  const Healthcheck = { Test: ["CMD-SHELL", "of image"], Interval: 2e9, Timeout: 0, Retries: 7 };
  const checkOf = (text: string, config: object, readinessProbe?: Probe) => {
    const container = { name: "c", readinessProbe };
    const pod: Pod = {
      metadata: { annotations: { [HEALTH_CHECK]: text } },
      spec: { containers: [container] },
    };
    const image = imageHealthCheck({ config, rootfs: { type: "layers", diff_ids: [] } });
    return healthCheckOf({
      annotations: healthAnnotations(pod, container, image),
    } as ContainerState);
  };

  it("takes each setting from the pod first, then from the image, then from Docker's defaults", () => {
    const command = ["/bin/sh", "-c", "of image"];
    const expected = { ...HEALTH_DEFAULTS, command, intervalMs: 2_000, retries: 1 };
    expect(checkOf("retries=1", { Healthcheck })).toEqual(expected);
  });

  it("runs the probe's command line in the image's shell", () => {
    const probe = { exec: { command: ["/bin/sh", "-c", "own"] } };
    const check = checkOf("default", { Healthcheck, Shell: ["bash", "-c"] }, probe);
    expect(check).toMatchObject({ command: ["bash", "-c", "own"], retries: 7 });
  });

  it("returns no check if the image defines none", () => {
    expect(checkOf("default", {})).toBeUndefined();
    expect(checkOf("default", { Healthcheck: { Test: ["NONE"] } })).toBeUndefined();
  });

  it("names an invalid setting in the error", () => {
    expect(() => checkOf("retries=x", {})).toThrow(
      `annotation ${HEALTH_CHECK}: "retries=x" is invalid`,
    );
  });
});
