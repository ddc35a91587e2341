/** Runs pods with the machine's runc and with a recent runc, which refuses more configurations. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { seededRandom, silentLogger } from "@sagong/base";
import { randomSeed, realClock } from "@sagong/base/real";
import { eventually, PROCESS_TEST_TIMEOUT_MS } from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { buildImage } from "../../../images/archive/build-image.ts";
import { ImageStore } from "../../../images/store/image-store.ts";
import type { ContainerConfig } from "../model/container-config.ts";
import type { PodSandboxConfig } from "../model/pod-sandbox.ts";
import { LoopbackNetwork } from "../network/loopback-network.ts";
import { openOciRuntime } from "./oci-runtime.ts";
import { missingForImages, writeShellRoot } from "./testing/shell-image.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

const IMAGE = "localhost/shell:1";
const RECENT_RUNC = fileURLToPath(
  new URL("../../../../../../.tools/recent-runc/bin/runc", import.meta.url),
);

function lacksRecentRunc(): boolean {
  if (existsSync(RECENT_RUNC)) return false;
  if (process.env["CI"] === "true") {
    throw new Error("A recent runc is not installed: run node scripts/install-tools.mjs");
  }
  console.log("skipped: needs a recent runc");
  return true;
}

describe.skipIf(missingForImages(process.env) !== undefined).each([
  { name: "the machine's runc", program: undefined },
  { name: "a recent runc", program: RECENT_RUNC },
])("OciRuntime with $name", ({ program }) => {
  let dir: string;

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "sagong-runc-"));
    const folder = join(dir, "root");
    writeShellRoot(folder);
    await buildImage(await ImageStore.open(dir, realClock()), IMAGE, { folder, config: {} });
  });
  beforeEach(({ skip }) => skip(program !== undefined && lacksRecentRunc()));
  afterAll(() => rmSync(dir, { recursive: true, force: true }));

  /** Runs a script in a new pod. Returns its log lines, which include the warnings of runc. */
  async function runPod(
    script: string,
    pod: Partial<PodSandboxConfig>,
    container: Partial<ContainerConfig> = {},
  ): Promise<readonly string[]> {
    const rootDir = mkdtempSync(join(dir, "node-"));
    const runtime = await openOciRuntime(
      { rootDir, imageDir: dir, program, network: new LoopbackNetwork("127.92.0.0/16") },
      { clock: realClock(), random: seededRandom(randomSeed()), logger: silentLogger },
    );
    const names = { namespace: "default", name: "web", uid: "1", logDirectory: rootDir };
    const sandboxId = await runtime.runPodSandbox({ ...names, ...pod });
    try {
      const id = await runtime.createContainer(sandboxId, {
        name: "web",
        image: IMAGE,
        command: ["sh", "-c"],
        args: [script],
        logPath: "web.log",
        attempt: 0,
        annotations: {},
        env: [],
        mounts: [],
        workingDir: undefined,
        user: undefined,
        ...container,
      });
      await runtime.startContainer(id);
      await eventually(async () => {
        expect(await runtime.listContainers()).toMatchObject([{ phase: "exited", exitCode: 0 }]);
      });
      return readFileSync(join(rootDir, "web.log"), "utf8").match(/(?<= F ).*/g) ?? [];
    } finally {
      await runtime.removePodSandbox(sandboxId);
      await runtime.close();
    }
  }

  it("runs a pod on a writable overlay that is hidden from the host", async () => {
    expect(await runPod("echo written > /file && cat /file", {})).toEqual(["written"]);
    expect(readFileSync("/proc/self/mountinfo", "utf8")).not.toContain(dir);
  });

  it("runs a pod in a user namespace, and logs no warning", async () => {
    const userNamespace = { hostId: 0x1235_0000, length: 65_536 };
    const lines = await runPod("echo $(cat /proc/self/uid_map)", { userNamespace });
    expect(lines).toEqual([`0 ${userNamespace.hostId} 65536`]);
  });

  it("propagates a mount in a bidirectional volume on the node's own file system", async () => {
    const hostPath = join(dir, "volume");
    mkdirSync(hostPath);
    execFileSync("mount", ["--bind", "--make-private", dir, dir]);
    onTestFinished(() => void execFileSync("umount", ["--recursive", dir]));
    execFileSync("mount", ["--make-shared", dir]);
    await runPod(
      "mkdir /volume/inner && mount -t tmpfs tmpfs /volume/inner && echo seen > /volume/inner/file",
      {},
      {
        security: { privileged: true },
        mounts: [
          { hostPath, containerPath: "/volume", readOnly: false, propagation: "bidirectional" },
        ],
      },
    );
    expect(readFileSync(join(hostPath, "inner/file"), "utf8")).toBe("seen\n");
    expect(readFileSync("/proc/self/mountinfo", "utf8")).not.toContain(`${dir}/node-`);
  });
});
