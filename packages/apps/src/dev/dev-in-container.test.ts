import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ContainerCluster } from "@sagong/orchestrator/in-container";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { prepareContainerOpener } from "./dev-in-container.ts";

describe("prepareContainerOpener() with a cluster that already runs", () => {
  async function open(hostProcesses: string, forbidsHostProcesses?: boolean): Promise<unknown> {
    const dataDir = mkdtempSync(join(tmpdir(), "sagong-dev-in-"));
    onTestFinished(() => {
      vi.restoreAllMocks();
      rmSync(dataDir, { recursive: true });
    });
    const pair = { cert: "c", key: "k" };
    const access = { members: 1, ca: "ca", pair, storeFiles: {}, forbidsHostProcesses };
    vi.spyOn(ContainerCluster.prototype, "isRunning").mockResolvedValue(true);
    vi.spyOn(ContainerCluster.prototype, "runSagong").mockResolvedValue(JSON.stringify(access));
    const context = { io: { env: {} }, progress: { say: () => {} } };
    const options = { dataDir, in: "docker", hostProcesses } as const;
    return (await prepareContainerOpener(options, { workloads: [] }, context as never))?.();
  }

  it.each([false, undefined])("refuses never if the cluster answers %s", async (forbids) => {
    await expect(open("never", forbids)).rejects.toThrow(/--host-processes never.*`sagong stop`/);
  });

  it.each([
    ["never", true],
    ["allow", false],
  ])("accepts %s if the cluster has it", async (policy, forbids) => {
    expect(await open(policy, forbids)).toMatchObject({ isOwn: false });
  });
});
