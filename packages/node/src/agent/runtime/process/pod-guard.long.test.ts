/** Tests the containers of a root agent whose home folder only root can enter. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, silentLogger } from "@sagong/base";
import { randomSeed, realClock } from "@sagong/base/real";
import { PROCESS_TEST_TIMEOUT_MS } from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { ContainerConfig } from "../model/container-config.ts";
import type { ContainerRuntime } from "../runtime.ts";
import { POD_USER } from "./pod-user.ts";
import { openProcessRuntime } from "./process-runtime.ts";
import { hostSecrets } from "./view/host-secrets.ts";
import { canOverrideFiles } from "./view/own-files.ts";

const isAble = process.getuid?.() === 0 && canOverrideFiles();
const title = `containers without a requested user${isAble ? "" : " (skipped: needs root)"}`;

describe.skipIf(!isAble)(title, { timeout: PROCESS_TEST_TIMEOUT_MS }, () => {
  let home: string;
  let runtime: ContainerRuntime;
  let sandboxId: string;

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), "sagong-home-"));
    writeFileSync(join(home, "kubeconfig"), "secret");
    mkdirSync(join(home, "project"));
    writeFileSync(join(home, "project/file"), "visible");
    const rootDir = join(home, "node-1/runtime");
    mkdirSync(join(home, "node-1/volumes/data"), { recursive: true });
    writeFileSync(join(home, "node-1/volumes/data/old"), "kept", { mode: 0o600 });
    runtime = await openProcessRuntime(
      { rootDir, podCidr: "127.98.0.0/16", secrets: hostSecrets({ HOME: home }) },
      { clock: realClock(), random: seededRandom(randomSeed()), logger: silentLogger },
    );
    const logDirectory = join(home, "node-1/logs");
    const pod = { namespace: "default", name: "p", uid: "u", logDirectory };
    sandboxId = await runtime.runPodSandbox(pod);
  });
  afterAll(async () => {
    await runtime.removePodSandbox(sandboxId);
    await runtime.close();
    rmSync(home, { recursive: true });
  });

  let count = 0;
  /** Output of a script in a new container. */
  async function outputOf(script: string, more: Partial<ContainerConfig> = {}): Promise<string> {
    const config: ContainerConfig = {
      name: `c${++count}`,
      attempt: 0,
      image: "host",
      command: ["sleep", "1000"],
      args: [],
      workingDir: undefined,
      env: [{ name: "PATH", value: process.env["PATH"] ?? "" }],
      mounts: [],
      user: undefined,
      logPath: `c${count}/0.log`,
      annotations: {},
      ...more,
    };
    const id = await runtime.createContainer(sandboxId, config);
    await runtime.startContainer(id);
    const { stdout, stderr } = await runtime.execSync(id, ["sh", "-c", script], 10_000);
    return `${stdout}${stderr}`.trimEnd();
  }

  it("containers have their own user and home folder, and cannot see the host user's files", async () => {
    const look = `id -u; id -un; [ "$HOME" = "$SAGONG_ROOT" ] && echo >"$HOME/new" && ls ${home}`;
    expect(await outputOf(look)).toBe(`${POD_USER}\npod\nnode-1`);
  });

  it("containers can listen on ports below 1024", async () => {
    const serve = `require("net").createServer().listen(81, "127.98.0.1", () => process.exit(7))`;
    expect(await outputOf(`'${process.execPath}' -e '${serve}'; echo $?`)).toBe("7");
  });

  it("containers own the files that earlier root containers left in their volumes", async () => {
    const hostPath = join(home, "node-1/volumes/data");
    const mounts = [{ containerPath: "/data", hostPath, readOnly: false }];
    expect(await outputOf("cat data/old && echo new >>data/old", { mounts })).toBe("kept");
  });

  it("containers run as root if they request it, or if a folder that they reference needs root", async () => {
    const root = { uid: 0, gid: undefined, nonRoot: false };
    expect(await outputOf("id -u", { user: root })).toBe("0");
    const project = join(home, "project");
    expect(await outputOf("id -u; cat file", { workingDir: project })).toBe("0\nvisible");
    const command = ["tail", "-f", join(project, "file")];
    expect(await outputOf(`id -u; ls ${home}`, { command })).toBe(`${POD_USER}\nnode-1\nproject`);
  });

  it("containers with runAsNonRoot never run as root, even if they reference a root-owned folder", async () => {
    const user = { uid: undefined, gid: undefined, nonRoot: true };
    const workingDir = join(home, "project");
    const look = "id -u; touch new 2>/dev/null || echo refused";
    expect(await outputOf(look, { user, workingDir })).toBe(`${POD_USER}\nrefused`);
    const security = { privileged: true };
    expect(await outputOf("id -u", { user, security })).toBe(`${POD_USER}`);
  });
});
