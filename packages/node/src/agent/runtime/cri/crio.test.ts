import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ContainerPhase } from "@sagong/api/gen/grpc/cri";
import { silentLogger, VirtualClock } from "@sagong/base";
import { eventually } from "@sagong/fixtures/agent-cluster";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { ContainerRuntime } from "../runtime.ts";
import { openCriRuntime } from "./cri-runtime.ts";
import { crioImage, MockCrio } from "./testing/mock-crio.ts";

const IMAGE = "registry.test/web";

describe("a pod on CRI-O", () => {
  const clock = new VirtualClock();
  let folder: string;
  let crio: MockCrio;
  let runtime: ContainerRuntime;
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), "sagong-crio-"));
    crio = new MockCrio(join(folder, "crio.sock"));
    await crio.serve();
    runtime = await openCriRuntime(
      { rootDir: folder, endpoint: `unix://${crio.path}` },
      { clock, logger: silentLogger },
    );
  });
  afterEach(async () => {
    await runtime.close();
    await crio.close();
    rmSync(folder, { recursive: true });
  });

  const create = async (): Promise<string> => {
    const pod = { namespace: "default", name: "web", uid: "u-1", logDirectory: "/logs" };
    return runtime.createContainer(await runtime.runPodSandbox(pod), {
      name: "c",
      attempt: 0,
      image: `${IMAGE}:1`,
      imageId: crioImage(IMAGE).id,
      command: [],
      args: [],
      workingDir: undefined,
      env: [],
      mounts: [],
      user: undefined,
      logPath: "c/0.log",
      annotations: {},
    });
  };

  it("creates containers with the image name that signature checks need", async () => {
    const id = await create();
    expect(crio.containers.get(id)?.image).toEqual({
      image: crioImage(IMAGE).id,
      userSpecifiedImage: `${IMAGE}:1`,
    });
    expect(await runtime.listPodSandboxes()).toMatchObject([
      { id: "u-1", isReady: true, ips: ["10.85.0.7", "1100:200::7"] },
    ]);
    expect([...(runtime.handlers?.keys() ?? [])]).toEqual(["runc", "crun"]);
  });

  it("reports an exit code that CRI-O writes late", async () => {
    const id = await create();
    crio.setPhase(id, ContainerPhase.CONTAINER_EXITED);
    expect(await runtime.listContainers()).toMatchObject([
      { phase: "exited", exitCode: -1, startedAtMs: undefined },
    ]);
    crio.exitCode = 0;
    expect(await runtime.listContainers()).toMatchObject([{ exitCode: 0, reason: "Completed" }]);
  });

  it("is tracked without container events, because CRI-O disables them by default", async () => {
    const id = await create();
    const told = vi.fn<(id: string) => void>();
    runtime.onChange(told);
    await eventually(() => {
      clock.advance(1_000);
      expect(told).toHaveBeenCalledTimes(1);
      expect(crio.eventCalls).toBeGreaterThan(1);
    });
    crio.setPhase(id, ContainerPhase.CONTAINER_RUNNING);
    await eventually(() => {
      clock.advance(1_000);
      expect(told).toHaveBeenCalledTimes(2);
    });
  });

  it("handles CRI-O's responses for container usage and exec timeouts", async () => {
    const id = await create();
    expect(await runtime.listContainerUsage?.()).toEqual([]);
    expect(await runtime.execSync(id, ["sleep", "9"], 60_000)).toMatchObject({ timedOut: true });
  });

  it("can be removed twice without an error", async () => {
    const id = await create();
    for (const _ of [1, 2]) {
      await runtime.stopContainer(id, 0);
      await runtime.removeContainer(id);
      await runtime.removePodSandbox("u-1");
    }
    expect([crio.containers.size, crio.sandboxes.size]).toEqual([0, 0]);
  });

  it("identifies images by digest, and reports pinned images", async () => {
    crio.images = [crioImage(IMAGE), crioImage("registry.test/pause", { pinned: true })];
    expect(await runtime.images?.pullImage(`${IMAGE}:1`, { credentials: [] })).toMatchObject({
      image: { id: crioImage(IMAGE).id },
    });
    expect(await runtime.images?.listImages()).toMatchObject([
      { isPinned: false },
      { isPinned: true },
    ]);
  });

  it.each([
    ["RegistryUnavailable", "RegistryUnavailable: dial: refused", "the registry is unavailable"],
    ["SignatureValidationFailed", "SignatureValidationFailed: x", "signature validation failed: x"],
    ["ErrImagePull", "manifest unknown", "manifest unknown"],
  ])("reports %s if an image cannot be pulled", async (reason, refusal, words) => {
    crio.refusal = refusal;
    await expect(runtime.images?.pullImage(IMAGE, { credentials: [] })).rejects.toMatchObject({
      reason,
      message: expect.stringContaining(words),
    });
  });
});
