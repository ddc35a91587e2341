import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { PodSandbox, PodSandboxConfig } from "../runtime/model/pod-sandbox.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { PodCheck } from "./pod-check.ts";

describe("PodCheck with a runtime that starts no container", () => {
  const createContainer = vi.fn<() => Promise<string>>();
  let sandboxes: PodSandbox[];
  let clock: VirtualClock;
  let dataDir: string;
  // A failing check calls no other runtime method.
  const runtime = {
    createContainer,
    runPodSandbox: async (config: PodSandboxConfig) => {
      sandboxes.push({ id: config.uid, config, createdAtMs: 0, ip: "10.244.0.2" });
      return config.uid;
    },
    listPodSandboxes: async () => sandboxes,
    stopPodSandbox: async () => {},
    removePodSandbox: async (id: string) => {
      sandboxes = sandboxes.filter((one) => one.id !== id);
    },
  } as unknown as ContainerRuntime;

  function createPodCheck(hasRoutes = true): PodCheck {
    const node = { node: () => undefined, services: () => [], onChange: () => {} };
    const around = { runtime, clock, random: seededRandom(1), logger: silentLogger };
    const check = new PodCheck({ dataDir, network: { hasRoutes } }, { ...node, ...around });
    check.start();
    return check;
  }

  beforeEach(() => {
    [sandboxes, clock] = [[], new VirtualClock()];
    dataDir = mkdtempSync(join(tmpdir(), "sagong-pod-check-"));
    createContainer.mockReset().mockRejectedValue(new Error("no runc"));
  });
  afterEach(() => rmSync(dataDir, { recursive: true }));

  it("runs one check for two callers, removes its pod, and retries until close() is called", async () => {
    const check = createPodCheck();
    await Promise.all([check.result({ isFresh: true }), check.result({ isFresh: true })]);
    expect([check.failure, sandboxes]).toEqual(["A container does not start: no runc", []]);
    expect(createContainer).toHaveBeenCalledTimes(1);
    clock.advance(5_000);
    await expect.poll(() => createContainer.mock.calls.length).toBe(2);
    await check.close();
    clock.advance(600_000);
    await check.close();
    expect(createContainer).toHaveBeenCalledTimes(2);
  });

  it("fails when the runtime hangs, and the next agent removes only the check's pod", async () => {
    createContainer.mockReturnValue(new Promise(() => {}));
    await runtime.runPodSandbox({
      namespace: "default",
      name: "web",
      uid: "web",
      logDirectory: "",
    });
    const check = createPodCheck();
    const result = check.result({ isFresh: false });
    await expect.poll(() => sandboxes.length).toBe(2);
    clock.advance(60_000);
    await result;
    expect(check.failure).toContain("within 60 s");
    await createPodCheck().removeLeftoverPods();
    expect(sandboxes.map(({ id }) => id)).toEqual(["web"]);
  });

  it("is skipped if third-party plug-ins provide the pod network", async () => {
    const { steps } = await createPodCheck(false).result({ isFresh: true });
    expect(steps).toMatchObject([{ outcome: "skipped" }]);
  });
});
