/** Uses this machine's own control groups. Skipped if none can be created. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { eventually, PROCESS_TEST_TIMEOUT_MS } from "@sagong/fixtures/agent-cluster";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { readCgroupFacts } from "../cgroups/find-cgroups.ts";
import { PodCgroups, readGroup } from "../cgroups/pod-cgroups.ts";
import type { ContainerConfig } from "../model/container-config.ts";
import type { ContainerState } from "../model/container-state.ts";
import type { ResourceLimits } from "../model/resource-limits.ts";
import type { ContainerRuntime } from "../runtime.ts";
import { openProcessRuntime } from "./process-runtime.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

const MIB = 1024 * 1024;

const hasGroups = ((): boolean => {
  const folder = mkdtempSync(`${tmpdir()}/sagong-groups-`);
  const groups = PodCgroups.open(folder, readCgroupFacts());
  if (typeof groups !== "string") groups.close();
  rmSync(folder, { recursive: true });
  return typeof groups !== "string";
})();

describe.skipIf(!hasGroups)("a container with limits", () => {
  let rootDir: string;
  let runtime: ContainerRuntime;
  let sandboxId: string;
  const open = (): Promise<ContainerRuntime> =>
    openProcessRuntime(
      { rootDir, podCidr: "127.98.0.0/16" },
      { clock: realClock(), random: seededRandom(Date.now()), logger: silentLogger },
    );
  const create = (script: string, limits: ResourceLimits): Promise<string> => {
    const config: ContainerConfig = {
      name: "c",
      attempt: 0,
      image: "none",
      command: ["/bin/sh", "-c", script],
      args: [],
      workingDir: undefined,
      env: [{ name: "PATH", value: process.env["PATH"] ?? "" }],
      mounts: [],
      limits,
      user: undefined,
      logPath: "c/0.log",
      annotations: {},
    };
    return runtime.createContainer(sandboxId, config);
  };
  const run = async (script: string, limits: ResourceLimits): Promise<string> => {
    const id = await create(script, limits);
    await runtime.startContainer(id);
    return id;
  };
  const state = async (id: string): Promise<ContainerState | undefined> =>
    (await runtime.listContainers()).find((one) => one.id === id);
  const waitForExit = (id: string): Promise<ContainerState | undefined> =>
    eventually(async () => {
      expect((await state(id))?.phase).toBe("exited");
      return state(id);
    });
  const foldersOf = (id: string): readonly string[] =>
    readGroup(join(rootDir, "containers", id))?.folders ?? [];
  /**
   * Returns the contents of a container's cgroup files. Ignores files that belong to the other
   * cgroup version.
   */
  const read = (id: string, ...names: readonly string[]): readonly string[] =>
    foldersOf(id)
      .flatMap((folder) => names.map((name) => join(folder, name)))
      .filter(existsSync)
      .map((path) => readFileSync(path, "utf8").trim());
  /** Returns the folders that still exist. */
  const filterExisting = (folders: readonly string[]): readonly string[] =>
    folders.filter(existsSync);

  beforeEach(async () => {
    rootDir = mkdtempSync(`${tmpdir()}/sagong-limits-`);
    runtime = await open();
    sandboxId = await runtime.runPodSandbox({
      namespace: "default",
      name: "p",
      uid: "u",
      logDirectory: join(rootDir, "logs"),
      qosClass: "Burstable",
    });
  });
  afterEach(async () => {
    for (const { id } of await runtime.listPodSandboxes()) await runtime.removePodSandbox(id);
    const top = readGroup(rootDir)?.folders ?? [];
    await runtime.close();
    rmSync(rootDir, { recursive: true, force: true });
    if (filterExisting(top).length > 0)
      throw new Error(`Control groups are left: ${filterExisting(top).join()}`);
  });

  it("is OOMKilled above its memory limit, and leaves no cgroup", async () => {
    const id = await run("tail /dev/zero", { memoryBytes: 16 * MIB });
    const folders = foldersOf(id);
    expect(folders.length).toBeGreaterThan(0);
    expect(await waitForExit(id)).toMatchObject({ exitCode: 137, reason: "OOMKilled" });
    expect(filterExisting(folders)).toEqual([]);
  });

  it("is OOMKilled while the agent is down, and the next agent removes its cgroup", async () => {
    const script = 'until [ -e "$SAGONG_ROOT/go" ]; do sleep 0.02; done; tail /dev/zero';
    const id = await run(script, { memoryBytes: 16 * MIB });
    const folders = foldersOf(id);
    await runtime.close();
    expect(filterExisting(folders)).toEqual(folders);
    writeFileSync(join(rootDir, "containers", id, "root", "go"), "");
    await eventually(() => expect(existsSync(join(rootDir, "containers", id, "exit"))).toBe(true));
    runtime = await open();
    expect(await state(id)).toMatchObject({ exitCode: 137, reason: "OOMKilled" });
    expect(filterExisting(folders)).toEqual([]);
  });

  it("leaves no cgroup if the agent closes before it sees the exit", async () => {
    const id = await run('until [ -e "$SAGONG_ROOT/go" ]; do sleep 0.02; done', {});
    const top = readGroup(rootDir)?.folders ?? [];
    expect(filterExisting(top)).toEqual(top);
    // The command blocks this process, so it cannot notice the container's end.
    const end = ": >root/go; until [ -e exit ]; do sleep 0.02; done";
    execFileSync("sh", ["-c", end], { cwd: join(rootDir, "containers", id) });
    await runtime.close();
    expect(filterExisting(top)).toEqual([]);
    runtime = await open();
    expect(await state(id)).toMatchObject({ phase: "exited", exitCode: 0 });
  });

  it.each([
    ["has just started", async (started: Promise<void>) => started],
    ["is being started", async () => {}],
  ])("joins its cgroup even if the agent closes when it %s", async (_when, wait) => {
    const script = 'until [ -e "$SAGONG_ROOT/go" ]; do sleep 0.02; done';
    for (let turn = 0; turn < 8; turn++) {
      const id = await create(script, { memoryBytes: 64 * MIB });
      const started = runtime.startContainer(id);
      await wait(started);
      await runtime.close();
      await started;
      runtime = await open();
      await eventually(() => {
        const processes = read(id, "cgroup.procs");
        expect(processes).toHaveLength(foldersOf(id).length);
        expect(processes).not.toContain("");
      });
      writeFileSync(join(rootDir, "containers", id, "root", "go"), "");
      expect(await waitForExit(id)).toMatchObject({ exitCode: 0 });
    }
  });

  it("is resized while it runs, but not to less than its memory usage", async () => {
    const id = await run("exec sleep 1000", { memoryBytes: 64 * MIB, cpuMilli: 500 });
    const text = (): string => read(id, "memory.limit_in_bytes", "memory.max").join();
    expect(text()).toBe(String(64 * MIB));
    const annotations = { size: "large" };
    await runtime.updateContainer(id, { limits: { memoryBytes: 128 * MIB }, annotations });
    expect(text()).toBe(String(128 * MIB));
    expect((await state(id))?.annotations).toEqual(annotations);
    // The kernel updates the memory usage with a short delay.
    await eventually(() =>
      expect(Number(read(id, "memory.usage_in_bytes", "memory.current")[0])).toBeGreaterThan(1),
    );
    const less = runtime.updateContainer(id, { limits: { memoryBytes: 1 }, annotations: {} });
    await expect(less).rejects.toThrow("memory limit (1) below current usage");
    expect(text()).toBe(String(128 * MIB));
  });

  it("stops together with all its child and exec processes, even detached ones", async () => {
    const id = await run("setsid sleep 1001 & exec sleep 1000", {});
    const folders = foldersOf(id);
    const pids = (): string[] =>
      readFileSync(join(folders[0] ?? "", "cgroup.procs"), "utf8")
        .split("\n")
        .filter(Boolean);
    await eventually(() => expect(pids()).toHaveLength(2));
    const beside = await runtime.exec(id, { command: ["sleep", "1002"], stdin: false, tty: false });
    expect(pids()).toHaveLength(3);
    await runtime.stopContainer(id, 1_000);
    expect(filterExisting(folders)).toEqual([]);
    expect(await beside.exited).toBeGreaterThan(128);
  });
});
