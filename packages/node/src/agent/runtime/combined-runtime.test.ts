import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, silentLogger } from "@sagong/base";
import { randomSeed, realClock } from "@sagong/base/real";
import { PROCESS_TEST_TIMEOUT_MS } from "@sagong/fixtures/agent-cluster";
import { describe, expect, it, onTestFinished } from "vitest";
import { chooseRuntime, handlerOf } from "./combined-runtime.ts";
import type { PodSandboxConfig } from "./model/pod-sandbox.ts";
import { openProcessRuntime } from "./process/process-runtime.ts";
import type { ContainerRuntime } from "./runtime.ts";

const pod = (uid: string, runtimeHandler?: string): PodSandboxConfig => ({
  namespace: "default",
  name: uid,
  uid,
  logDirectory: "/none",
  runtimeHandler,
});

describe("chooseRuntime()", { timeout: PROCESS_TEST_TIMEOUT_MS }, () => {
  it("assigns a pod to its handler's runtime, and finds it there after a restart", async () => {
    const dir = mkdtempSync(join(tmpdir(), "sagong-choice-"));
    const parts = { clock: realClock(), random: seededRandom(randomSeed()), logger: silentLogger };
    const open = async (): Promise<[ContainerRuntime, ContainerRuntime, ContainerRuntime]> => {
      const [one, two] = await Promise.all(
        ["one", "two"].map((name, i) =>
          openProcessRuntime({ rootDir: join(dir, name), podCidr: `127.9${6 + i}.0.0/16` }, parts),
        ),
      );
      if (!one || !two) throw new Error("There are two");
      const choices = [
        { handler: "one", runtime: one },
        { handler: "two", runtime: two },
      ];
      return [chooseRuntime(choices), one, two];
    };
    let [both, one, two] = await open();
    onTestFinished(async () => {
      for (const { id } of await both.listPodSandboxes()) await both.removePodSandbox(id);
      await both.close();
      rmSync(dir, { recursive: true });
    });
    await both.runPodSandbox(pod("a"));
    const id = await both.runPodSandbox(pod("b", "two"));
    expect((await one.listPodSandboxes()).map(({ config }) => config.uid)).toEqual(["a"]);
    expect((await two.listPodSandboxes()).map((sandbox) => sandbox.id)).toEqual([id]);
    expect(handlerOf(both, "two").features).toBe(two.features);
    const handlers = (await both.listPodSandboxes()).map(({ config }) => config.runtimeHandler);
    expect(handlers).toEqual(["one", "two"]);
    await expect(both.runPodSandbox(pod("c", "kata"))).rejects.toThrow(
      'no runtime for "kata" is configured, expected one of one, two',
    );

    await both.close();
    [both, one, two] = await open();
    await both.removePodSandbox(id);
    expect((await both.listPodSandboxes()).map(({ config }) => config.uid)).toEqual(["a"]);
  });
});
