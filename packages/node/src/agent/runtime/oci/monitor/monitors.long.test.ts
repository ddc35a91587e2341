/** Tests containers whose agent or monitor is killed, or comes from a different release. */
import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { seededRandom, silentLogger } from "@sagong/base";
import { randomSeed, realClock } from "@sagong/base/real";
import { eventually, PROCESS_TEST_TIMEOUT_MS } from "@sagong/fixtures/agent-cluster";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { buildImage } from "../../../../images/archive/build-image.ts";
import { ImageStore } from "../../../../images/store/image-store.ts";
import type { ContainerConfig } from "../../model/container-config.ts";
import type { ContainerState } from "../../model/container-state.ts";
import { LoopbackNetwork } from "../../network/loopback-network.ts";
import type { ContainerRuntime } from "../../runtime.ts";
import { emitAgent, runAndKill } from "../../testing/kill-agent.ts";
import { type OciRuntimeOptions, openOciRuntime } from "../oci-runtime.ts";
import { findTool } from "../runc.ts";
import { missingForImages, writeShellRoot } from "../testing/shell-image.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

const IMAGE = "localhost/shell:1";
const POD_CIDR = "127.93.0.0/16";
const LINES = 2_000;
/** Writes numbered lines. Waits in the middle until the file `go` exists. */
const COUNT = `i=0; while [ $i -lt ${LINES} ]; do echo $i; i=$((i+1)); [ $i != 1000 ] || until [ -e /data/go ]; do sleep 0.02; done; done; exit 7`;

describe.skipIf(missingForImages(process.env) !== undefined)("container monitors", () => {
  let dir: string;
  let rootDir: string;
  let runtime: ContainerRuntime | undefined;

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "sagong-monitors-"));
    writeShellRoot(join(dir, "root"));
    const store = await ImageStore.open(join(dir, "images"), realClock());
    await buildImage(store, IMAGE, { folder: join(dir, "root"), config: {} });
  });
  afterAll(() => rmSync(dir, { recursive: true, force: true }));
  beforeEach(() => {
    rootDir = mkdtempSync(join(dir, "node-"));
    mkdirSync(join(rootDir, "data"));
  });
  afterEach(async () => {
    for (const { id } of (await runtime?.listPodSandboxes()) ?? []) {
      await runtime?.removePodSandbox(id);
    }
    await runtime?.close();
    runtime = undefined;
    await eventually(() => {
      if (monitors().length > 0) throw new Error("A monitor still runs without a container");
    });
  });

  const open = async (options: Partial<OciRuntimeOptions> = {}): Promise<ContainerRuntime> => {
    runtime = await openOciRuntime(
      {
        rootDir,
        imageDir: join(dir, "images"),
        network: new LoopbackNetwork(POD_CIDR),
        ...options,
      },
      { clock: realClock(), random: seededRandom(randomSeed()), logger: silentLogger },
    );
    return runtime;
  };
  const start = async (script: string, more: Partial<ContainerConfig> = {}): Promise<string> => {
    if (!runtime) throw new Error("There is no runtime");
    const pod = { namespace: "default", name: "p", uid: "u", logDirectory: join(rootDir, "logs") };
    const id = await runtime.createContainer(await runtime.runPodSandbox(pod), {
      name: "c",
      attempt: 0,
      image: IMAGE,
      command: ["sh", "-c", script],
      args: [],
      workingDir: undefined,
      env: [],
      mounts: [{ containerPath: "/data", hostPath: join(rootDir, "data"), readOnly: true }],
      user: undefined,
      logPath: "c/0.log",
      annotations: {},
      ...more,
    });
    await runtime.startContainer(id);
    return id;
  };
  const getOnlyContainer = async (): Promise<ContainerState | undefined> =>
    (await runtime?.listContainers())?.[0];
  const go = (): void => writeFileSync(join(rootDir, "data/go"), "");
  const lines = (): readonly string[] =>
    readFileSync(join(rootDir, "logs/c/0.log"), "utf8").match(/(?<= stdout F ).*/g) ?? [];
  const waitForLine = (line: string): Promise<void> =>
    eventually(() => expect(lines()).toContain(line));
  const waitForExit = (): Promise<ContainerState | undefined> =>
    eventually(async () => {
      const state = await getOnlyContainer();
      expect(state?.phase).toBe("exited");
      return state;
    });
  /** Process ids of the monitors of `rootDir`. */
  const monitors = (): readonly number[] =>
    execFileSync("ps", ["-eo", "pid=,args="], { encoding: "utf8" })
      .split("\n")
      .filter((line) => /\.pl /.test(line) && line.includes(rootDir))
      .map((line) => Number.parseInt(line, 10));
  /** Process ids in the containers' records, where Sagong 0.1 looks for them after a downgrade. */
  const recordedMonitors = (): readonly number[] =>
    readdirSync(join(rootDir, "containers")).map((id) => {
      const record = readFileSync(join(rootDir, "containers", id, "container.json"), "utf8");
      return JSON.parse(record).monitor?.pid;
    });
  const openFiles = (pid: number): readonly string[] =>
    readdirSync(`/proc/${pid}/fd`).map((fd) => basename(readlinkSync(`/proc/${pid}/fd/${fd}`)));
  const numbers = Array.from({ length: LINES }, (_none, i) => String(i));

  it("keep every line and the exit code when the agent is killed", async () => {
    const program = await emitAgent(join(dir, "program"));
    const images = { dir: join(dir, "images"), name: IMAGE };
    const script = COUNT.replace("/data/go", "/go");
    const options = { rootDir, podCidr: POD_CIDR, images, command: ["sh", "-c", script] };
    await runAndKill(program, options, { step: "started", after: () => waitForLine("999") });
    await open();
    expect(await getOnlyContainer()).toMatchObject({ phase: "running" });
    await runtime?.execSync(
      (await getOnlyContainer())?.id ?? "",
      ["touch", "/go"],
      PROCESS_TEST_TIMEOUT_MS,
    );
    expect(await waitForExit()).toMatchObject({ exitCode: 7 });
    expect(lines()).toEqual(numbers);
  });

  it("do not stop the container when they are killed, and only its exit code is lost", async () => {
    await open();
    await start(COUNT);
    await waitForLine("999");
    expect(recordedMonitors()).toEqual(monitors());
    const [killed = 0] = monitors();
    process.kill(killed, "SIGKILL");
    await eventually(() => expect(monitors()).not.toContain(killed));
    await eventually(() => expect(monitors().flatMap(openFiles)).toContain("stdout"));
    await eventually(() => expect(recordedMonitors()).toEqual(monitors()));
    go();
    const message = "The exit code is unknown, because the process that waited for it was killed";
    expect(await waitForExit()).toMatchObject({
      exitCode: 137,
      reason: "ContainerStatusUnknown",
      message,
    });
    expect(lines()).toEqual(numbers);
  });

  it.skipIf(findTool("conmon") === undefined)(
    "take over containers that conmon has started (needs conmon)",
    async () => {
      await open({ usesConmon: true });
      await start(COUNT);
      await waitForLine("999");
      await runtime?.close();
      await open();
      expect(await getOnlyContainer()).toMatchObject({ phase: "running" });
      go();
      expect(await waitForExit()).toMatchObject({ exitCode: 7 });
      expect(lines()).toEqual(numbers);
      expect(existsSync(join(rootDir, "monitor"))).toBe(false);
    },
  );

  it("give a container a terminal that a client can resize and type into", async () => {
    await open();
    const script =
      'stty -echo; until [ "$(stty size)" = "20 70" ]; do sleep 0.02; done; read -r line; echo "got $line"; exit 4';
    const id = await start(script, { tty: true, stdin: "open" });
    const streams = await runtime?.attach(id, { stdin: true });
    streams?.resize({ columns: 70, rows: 20 });
    streams?.stdin?.write("a line\n");
    await waitForLine("got a line");
    expect(await waitForExit()).toMatchObject({ exitCode: 4 });
    streams?.close();
  });
});
