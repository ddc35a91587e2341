import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { expect, it, onTestFinished } from "vitest";
import { KeptLogs } from "../logs/kept-logs.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { keepRemovedRuns } from "./keep-removed-runs.ts";

it("keepRemovedRuns() replaces the log of an earlier run by its last lines", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "sagong-kept-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const kept = new KeptLogs({ dataDir }, { clock: realClock(), logger: silentLogger });
  const logPath = join(dataDir, "0.log");
  writeFileSync(logPath, "2026-01-01T00:00:00Z stdout F crashed\n");
  const removed: string[] = [];
  const runtime = {
    listContainers: async () => [{ id: "id-0", sandboxId: "s", startedAtMs: 1, logPath }],
    listPodSandboxes: async () => [{ id: "s", config: { namespace: "shop", uid: "uid" } }],
    removeContainer: async (id: string) => void removed.push(id),
  } as unknown as ContainerRuntime; // A removal makes only these calls.
  await keepRemovedRuns(runtime, kept).removeContainer("id-0");
  expect(removed).toEqual(["id-0"]);
  const path = await kept.find({ namespace: "shop", uid: "uid", containerId: "id-0" });
  expect(readFileSync(path ?? "", "utf8")).toContain("crashed");
  expect(readdirSync(dataDir)).toEqual(["logs"]);
});
