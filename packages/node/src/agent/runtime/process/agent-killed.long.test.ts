import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, silentLogger } from "@sagong/base";
import { identifyProcess, randomSeed, realClock } from "@sagong/base/real";
import { eventually, PROCESS_TEST_TIMEOUT_MS, processesIn } from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { ContainerState } from "../model/container-state.ts";
import type { ContainerRuntime } from "../runtime.ts";
import { type KillPoint, emitAgent, runAndKill } from "../testing/kill-agent.ts";
import { openProcessRuntime } from "./process-runtime.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

const POD_CIDR = "127.104.0.0/16";

let dir: string;
let program: string;
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), "sagong-killed-"));
  program = await emitAgent(join(dir, "program"));
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const kill = (rootDir: string, { script, ...doom }: KillPoint & { readonly script: string }) =>
  runAndKill(program, { rootDir, podCidr: POD_CIDR, command: ["sh", "-c", script] }, doom);

const open = (rootDir: string): Promise<ContainerRuntime> =>
  openProcessRuntime(
    { rootDir, podCidr: POD_CIDR },
    { clock: realClock(), random: seededRandom(randomSeed()), logger: silentLogger },
  );

/** The process ids that the container has written, one per start. */
const readStartedPids = (rootDir: string): number[] =>
  existsSync(join(rootDir, "note"))
    ? readFileSync(join(rootDir, "note"), "utf8").trim().split("\n").map(Number)
    : [];

describe("the process runtime after its agent was killed", () => {
  const moments: [string, number][] = [
    ["sandbox", 0],
    ["starting", 0],
    ["starting", 2],
    ["starting", 5],
    ["starting", 9],
    ["starting", 14],
    ["started", 0],
  ];

  it.each(moments)(
    "a container runs once and is tracked, or never runs (agent killed at '%s' after %i ms)",
    async (step, afterMs) => {
      const rootDir = mkdtempSync(join(dir, "root-"));
      const script = `echo $$ >> ${rootDir}/note; exec sleep 1000`;
      await kill(rootDir, { step, afterMs, script });
      const runtime = await open(rootDir);
      const [container] = await runtime.listContainers();
      const isRunning = container?.phase === "running";
      expect(container?.startedAtMs !== undefined).toBe(isRunning);
      const runs = isRunning ? 1 : 0;
      await eventually(() => expect(readStartedPids(rootDir)).toHaveLength(runs));
      const alive = readStartedPids(rootDir).filter((pid) => identifyProcess(pid));
      expect(alive).toHaveLength(runs);
      // A wrapper that starts too late exits by itself.
      await eventually(() => expect(processesIn(rootDir)).toHaveLength(runs));
      for (const { id } of await runtime.listPodSandboxes()) await runtime.removePodSandbox(id);
      await eventually(() => expect(processesIn(rootDir)).toEqual([]));
      expect(readStartedPids(rootDir)).toHaveLength(runs);
      await runtime.close();
    },
  );

  it("continues the log, and finds the exit code if the agent missed the exit", async () => {
    const rootDir = mkdtempSync(join(dir, "root-"));
    const script = `echo one; while [ ! -e ${rootDir}/go ]; do sleep 0.02; done; echo two; exit 6`;
    // Output that an agent has read but not written yet is lost when it is killed.
    const log = join(rootDir, "logs/c/0.log");
    const after = (): Promise<void> =>
      eventually(() => expect(readFileSync(log, "utf8")).toContain("one"));
    await kill(rootDir, { step: "started", after, script });
    const runtime = await open(rootDir);
    const getOnlyContainer = async (): Promise<ContainerState> => {
      const [only] = await runtime.listContainers();
      if (!only) throw new Error("the container is lost");
      return only;
    };
    const { id, logPath, phase } = await getOnlyContainer();
    expect(phase).toBe("running");
    await runtime.execSync(id, ["touch", `${rootDir}/go`], 5_000);
    await eventually(async () => expect(await getOnlyContainer()).toMatchObject({ exitCode: 6 }));
    expect(readFileSync(logPath, "utf8").match(/(one|two)$/gm)).toEqual(["one", "two"]);
    for (const one of await runtime.listPodSandboxes()) await runtime.removePodSandbox(one.id);
    await runtime.close();
  });
});
