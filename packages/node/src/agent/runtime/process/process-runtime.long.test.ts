import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { seededRandom, silentLogger } from "@sagong/base";
import { identifyProcess, realClock } from "@sagong/base/real";
import { eventually, PROCESS_TEST_TIMEOUT_MS, processesIn } from "@sagong/fixtures/agent-cluster";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { ContainerConfig } from "../model/container-config.ts";
import type { ContainerState } from "../model/container-state.ts";
import type { ContainerRuntime } from "../runtime.ts";
import { openProcessRuntime } from "./process-runtime.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

let rootDir: string;
let runtime: ContainerRuntime;

const open = (): Promise<ContainerRuntime> =>
  openProcessRuntime(
    { rootDir, podCidr: "127.99.0.0/16" },
    { clock: realClock(), random: seededRandom(Date.now()), logger: silentLogger },
  );

const config = (command: string[], more: Partial<ContainerConfig> = {}): ContainerConfig => ({
  name: "c",
  attempt: 0,
  image: "none",
  command,
  args: [],
  workingDir: undefined,
  env: [{ name: "PATH", value: process.env["PATH"] ?? "" }],
  mounts: [],
  user: undefined,
  logPath: "c/0.log",
  annotations: {},
  ...more,
});

const startSandbox = (): Promise<string> =>
  runtime.runPodSandbox({
    namespace: "default",
    name: "p",
    uid: "u",
    logDirectory: `${rootDir}/logs`,
  });

async function run(sandboxId: string, container: ContainerConfig): Promise<string> {
  const id = await runtime.createContainer(sandboxId, container);
  await runtime.startContainer(id);
  return id;
}

async function state(id: string): Promise<ContainerState> {
  const found = (await runtime.listContainers()).find((container) => container.id === id);
  if (!found) throw new Error(`no container ${id}`);
  return found;
}

const waitForExit = (id: string): Promise<ContainerState> =>
  eventually(async () => {
    const now = await state(id);
    expect(now.phase).toBe("exited");
    return now;
  });

beforeEach(async () => {
  rootDir = mkdtempSync(`${tmpdir()}/sagong-runtime-`);
  runtime = await open();
});

afterEach(async () => {
  for (const { id } of await runtime.listPodSandboxes()) await runtime.removePodSandbox(id);
  await runtime.close();
  rmSync(rootDir, { recursive: true, force: true });
});

describe("ProcessRuntime", () => {
  it("starts no container after close()", async () => {
    const id = await runtime.createContainer(await startSandbox(), config(["sleep", "1000"]));
    await runtime.close();
    await expect(runtime.startContainer(id)).rejects.toThrow("The runtime is closed");
    runtime = await open();
  });

  it("reports a container's exit code even if its record cannot be written", async () => {
    const go = `${rootDir}/go`;
    const command = ["sh", "-c", `until [ -e ${go} ]; do sleep 0.02; done; exit 7`];
    const id = await run(await startSandbox(), config(command));
    // Simulate a full disk: the temporary file of the record cannot be created.
    mkdirSync(`${rootDir}/containers/${id}/container.json.tmp`);
    writeFileSync(go, "");
    expect(await waitForExit(id)).toMatchObject({ exitCode: 7, reason: "Error" });
  });

  it("stopContainer() kills the whole group after the grace period", async () => {
    const id = await run(
      await startSandbox(),
      config(["sh", "-c", "trap '' TERM; sleep 1000 & echo $!; while :; do sleep 0.02; done"]),
    );
    const { logPath } = await state(id);
    const pid = await eventually(() => {
      const match = /F (\d+)/.exec(readFileSync(logPath, "utf8"));
      expect(match).not.toBeNull();
      return Number(match?.[1]);
    });
    await runtime.stopContainer(id, 50);
    expect(await state(id)).toMatchObject({ phase: "exited", exitCode: 137 });
    await eventually(() => expect(identifyProcess(pid)).toBeUndefined());
  });

  it("createContainer() says what to do when there is no command", async () => {
    await expect(runtime.createContainer(await startSandbox(), config([]))).rejects.toMatchObject({
      reason: "CommandRequired",
      message: expect.stringMatching(/: set `command` .*, or .* containers: "images"/),
    });
  });

  it("runs args without a command as the program, as in `kubectl run tmp --image=busybox -- echo hello`", async () => {
    const words = config([], { args: ["echo", "hello"] });
    const id = await run(await startSandbox(), words);
    expect(await waitForExit(id)).toMatchObject({ exitCode: 0 });
    await expect(
      runtime.createContainer(await startSandbox(), config([], { args: ["--port=80"] })),
    ).rejects.toMatchObject({ reason: "CommandRequired" });
  });

  it("mounts appear under the container's root, which is its working folder", async () => {
    const id = await run(
      await startSandbox(),
      config(["sh", "-c", "cat ./etc/config/x"], {
        mounts: [{ containerPath: "/etc/config/x", hostPath: "/etc/hostname", readOnly: true }],
      }),
    );
    expect(await waitForExit(id)).toMatchObject({ exitCode: 0 });
  });

  it("passes the container's root path in an environment variable", async () => {
    const id = await run(
      await startSandbox(),
      config(["sh", "-c", 'test "$(pwd)" = "$SAGONG_ROOT"']),
    );
    expect(await waitForExit(id)).toMatchObject({ exitCode: 0 });
  });

  it.runIf(process.platform === "linux")("sets the OOM score adjustment", async () => {
    const limits = { oomScoreAdjust: 500 };
    const id = await run(
      await startSandbox(),
      config(["sh", "-c", 'test "$(cat /proc/self/oom_score_adj)" = 500'], { limits }),
    );
    expect(await waitForExit(id)).toMatchObject({ exitCode: 0 });
  });

  it("passes variables even if a shell rejects their names or the wrapper uses the same names", async () => {
    // The wrapper has variables with the last two names.
    const given = { "discovery.type": "single-node", dir: "/data", input: "none" };
    const env = [
      ...config([]).env,
      ...Object.entries(given).map(([name, value]) => ({ name, value })),
    ];
    const id = await run(await startSandbox(), config(["sh", "-c", "sleep 1000"], { env }));
    const { stdout } = await runtime.execSync(id, ["env"], 20_000);
    for (const [name, value] of Object.entries(given))
      expect(stdout).toContain(`\n${name}=${value}\n`);
    const program = await run(await startSandbox(), config(["env"], { env, name: "program" }));
    const { logPath } = await waitForExit(program);
    const log = readFileSync(logPath, "utf8");
    for (const [name, value] of Object.entries(given))
      expect(log).toContain(` F ${name}=${value}\n`);
  });

  it("expands references to the container's root in command, arguments and variables", async () => {
    const env = [{ name: "CONF", value: "$(SAGONG_ROOT)/etc" }];
    const args = ["-c", 'test "$1" = "$(pwd)/app" && test "$CONF" = "$(pwd)/etc"', "sh"];
    const place = { env, args: [...args, "$(SAGONG_ROOT)/app"] };
    const id = await run(await startSandbox(), config(["/bin/sh"], place));
    expect(await waitForExit(id)).toMatchObject({ exitCode: 0 });
  });

  it.skipIf(process.getuid?.() !== 0)(
    "runs the container and its commands as its user",
    async () => {
      const user = { uid: 4711, gid: 4712, nonRoot: true };
      const script = "id -u; id -g; echo mine > own; cat etc/c; while :; do sleep 0.02; done";
      const mounts = [{ containerPath: "/etc/c", hostPath: "/etc/hostname", readOnly: true }];
      const id = await run(await startSandbox(), config(["sh", "-c", script], { user, mounts }));
      const { logPath } = await state(id);
      const lines = await eventually(() => {
        const found = readFileSync(logPath, "utf8").match(/(?<=F ).*/g) ?? [];
        expect(found.length).toBeGreaterThanOrEqual(3);
        return found;
      });
      expect(lines.slice(0, 3)).toEqual([
        "4711",
        "4712",
        readFileSync("/etc/hostname", "utf8").trim(),
      ]);
      expect((await runtime.execSync(id, ["id", "-u"], 5000)).stdout).toBe("4711\n");
      await runtime.stopContainer(id, 5000);
      expect(await state(id)).toMatchObject({ phase: "exited", exitCode: 143 });
    },
  );

  it("startContainer() rejects a forbidden user, and a user that the agent cannot switch to", async () => {
    const isRoot = process.getuid?.() === 0;
    const user = isRoot
      ? { uid: undefined, gid: undefined, nonRoot: true }
      : { uid: 4711, gid: undefined, nonRoot: false };
    const id = await runtime.createContainer(await startSandbox(), config(["true"], { user }));
    await expect(runtime.startContainer(id)).rejects.toMatchObject({
      reason: "CreateContainerConfigError",
    });
    expect(await state(id)).toMatchObject({ phase: "created" });
  });

  it("leaves no process behind if the monitor process is killed", async () => {
    const id = await run(
      await startSandbox(),
      config(["sh", "-c", "echo $$ $PPID; while :; do sleep 0.02; done"]),
    );
    const { logPath } = await state(id);
    const { pid, wrapper } = await eventually(() => {
      const match = /F (\d+) (\d+)/.exec(readFileSync(logPath, "utf8"));
      expect(match).not.toBeNull();
      return { pid: Number(match?.[1]), wrapper: Number(match?.[2]) };
    });
    process.kill(wrapper, "SIGKILL");
    expect(await waitForExit(id)).toMatchObject({ exitCode: 137 });
    await eventually(() => expect(identifyProcess(pid)).toBeUndefined());
  });

  it.skipIf(process.platform !== "linux")(
    "kills a container whose folder was removed while the agent was down",
    async () => {
      const id = await run(await startSandbox(), config(["sleep", "1000"]));
      await runtime.close();
      const before = processesIn(rootDir);
      rmSync(`${rootDir}/containers/${id}`, { recursive: true });
      runtime = await open();
      expect(before).toHaveLength(1);
      expect(processesIn(rootDir)).toEqual([]);
    },
  );

  it("keeps the last output of a container that exits while the agent is down", async () => {
    const script = `until [ -e ${rootDir}/go ]; do sleep 0.02; done; echo out; echo err >&2; printf half`;
    const id = await run(await startSandbox(), config(["sh", "-c", script]));
    const { wrapper } = JSON.parse(
      readFileSync(`${rootDir}/containers/${id}/container.json`, "utf8"),
    );
    await runtime.close();
    writeFileSync(`${rootDir}/go`, "");
    await eventually(() => expect(identifyProcess(wrapper.pid)).not.toEqual(wrapper));
    runtime = await open();
    await waitForExit(id);
    const lines = readFileSync(`${rootDir}/logs/c/0.log`, "utf8").trim().split("\n");
    expect(lines.map((line) => line.slice(line.indexOf(" ") + 1)).toSorted()).toEqual([
      "stderr F err",
      "stdout F out",
      "stdout P half",
    ]);
  });

  it("stopContainer() waits for a pending start, and then stops the container", async () => {
    const id = await runtime.createContainer(await startSandbox(), config(["sleep", "1000"]));
    const starting = runtime.startContainer(id);
    const stopping = runtime.stopContainer(id, 0);
    await Promise.all([starting, stopping]);
    expect(await state(id)).toMatchObject({ phase: "exited", exitCode: 137 });
  });

  it("close() does not wait for a stopping container or a running command", async () => {
    const id = await run(
      await startSandbox(),
      config(["sh", "-c", "trap '' TERM; echo ready; while :; do sleep 0.02; done"]),
    );
    const { logPath } = await state(id);
    await eventually(() => expect(readFileSync(logPath, "utf8")).toContain("ready"));
    const stopping = runtime.stopContainer(id, 60_000);
    const command = runtime.execSync(id, ["sleep", "1000"], 60_000);
    const outcomes = Promise.allSettled([stopping, command]);
    await runtime.close();
    for (const outcome of await outcomes) {
      expect(outcome).toMatchObject({ status: "rejected", reason: { reason: "Closed" } });
    }
    runtime = await open();
    expect(await state(id)).toMatchObject({ phase: "running" });
  });
});
