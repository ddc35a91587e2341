import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { eventually, PROCESS_TEST_TIMEOUT_MS } from "@sagong/fixtures/agent-cluster";
import { runtimeSuite } from "@sagong/fixtures/runtime-suite";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { ContainerConfig } from "../model/container-config.ts";
import type { PodSandboxConfig } from "../model/pod-sandbox.ts";
import type { ContainerRuntime } from "../runtime.ts";
import { openCriRuntime } from "./cri-runtime.ts";
import {
  findMissingContainerdRequirements,
  startContainerd,
  type TestContainerd,
} from "./testing/containerd.ts";
import {
  type AuthenticatedRegistry,
  startAuthenticatedRegistry,
} from "./testing/guarded-registry.ts";
import { TEST_IMAGE } from "./testing/test-images.ts";

const lacks = findMissingContainerdRequirements(process.env);
const why = lacks === undefined ? "" : ` (skipped: ${lacks})`;
let containerd: TestContainerd;

if (lacks === undefined) {
  beforeAll(async () => {
    containerd = await startContainerd();
  }, PROCESS_TEST_TIMEOUT_MS);
  afterAll(() => containerd.close(), PROCESS_TEST_TIMEOUT_MS);
}

const open = (rootDir: string): Promise<ContainerRuntime> =>
  openCriRuntime({ rootDir, ...containerd }, { clock: realClock(), logger: silentLogger });

runtimeSuite("CriRuntime", {
  lacks,
  // Setting up separate networks would take half of the test time. They are tested below.
  sandbox: { hostNetwork: true },
  image: async (runtime) => {
    const image = await runtime.images?.imageStatus(TEST_IMAGE);
    return { image: TEST_IMAGE, imageId: image?.id };
  },
  open,
});

describe.skipIf(lacks !== undefined)(
  `a pod on containerd${why}`,
  { timeout: PROCESS_TEST_TIMEOUT_MS },
  () => {
    let folder: string;
    let runtime: ContainerRuntime;
    beforeEach(async () => {
      folder = mkdtempSync(join(tmpdir(), "sagong-cri-"));
      runtime = await open(folder);
    });
    afterEach(async () => {
      for (const { id } of await runtime.listPodSandboxes()) await runtime.removePodSandbox(id);
      await runtime.close();
      rmSync(folder, { recursive: true });
    }, PROCESS_TEST_TIMEOUT_MS);

    const start = async (
      script: string,
      {
        sandbox,
        ...more
      }: Partial<ContainerConfig> & { readonly sandbox?: Partial<PodSandboxConfig> } = {},
    ): Promise<string> => {
      const sandboxId = await runtime.runPodSandbox({
        namespace: "default",
        name: "web",
        uid: "u1",
        logDirectory: join(folder, "logs"),
        ...sandbox,
      });
      const id = await runtime.createContainer(sandboxId, {
        name: "c",
        attempt: 0,
        image: TEST_IMAGE,
        command: ["sh", "-c", script],
        args: [],
        workingDir: undefined,
        env: [],
        mounts: [],
        user: undefined,
        logPath: "c/0.log",
        annotations: {},
        ...more,
      });
      await runtime.startContainer(id);
      return id;
    };
    const waitForExit = (id: string) =>
      eventually(async () => {
        const state = (await runtime.listContainers()).find((one) => one.id === id);
        expect(state?.phase).toBe("exited");
        return state;
      });

    it("a pod has its own network and names, and supports port forwarding", async () => {
      const script = "cat /etc/hostname /etc/resolv.conf; mkdir /www; exec httpd -f -p 80 -h /etc";
      const dns = { servers: ["10.96.0.10"], searches: ["svc.test"], options: ["ndots:5"] };
      await start(script, { sandbox: { hostname: "web-0", dns } });
      const [sandbox] = await runtime.listPodSandboxes();
      expect(sandbox?.ips).toEqual([
        expect.stringMatching(/^10\.244\.1\.\d+$/),
        expect.stringMatching(/^fd00:244:1::/),
      ]);
      const answer = await eventually(async () => {
        const port = await runtime.portForward("u1", 80);
        port.end("GET /hostname HTTP/1.0\r\n\r\n");
        return textOf(port);
      });
      expect(answer).toMatch(/200 OK[^]*web-0/);
      const log = readFileSync(join(folder, "logs/c/0.log"), "utf8");
      expect(log.match(/(?<= F ).+/g)).toEqual([
        "web-0",
        "search svc.test",
        "nameserver 10.96.0.10",
        "options ndots:5",
      ]);
      const refused = await runtime.portForward("u1", 81);
      await expect(textOf(refused)).rejects.toThrow("connection refused");
    });

    it("refuses a privileged container in an unprivileged sandbox", async () => {
      await expect(start("true", { security: { privileged: true } })).rejects.toThrow(
        "no privileged container allowed in sandbox",
      );
    });

    it("runs a privileged container in a privileged sandbox", async () => {
      const sandbox = { isPrivileged: true };
      const id = await start("test -w /sys/kernel", { sandbox, security: { privileged: true } });
      expect(await waitForExit(id)).toMatchObject({ exitCode: 0 });
    });

    it("reports an OOM-killed container", async () => {
      const limits = { memoryBytes: 16 * 1024 * 1024 };
      const mounts = [{ containerPath: "/data", hostPath: folder, readOnly: false }];
      // containerd misses a kill just after the start, and may report one after the exit (its issues
      // 8180 and 12260). Therefore the container waits before and after the kill.
      const waitFor = (file: string) => `until [ -e /data/${file} ]; do sleep 0.02; done`;
      const script = `${waitFor("grow")}; tail /dev/zero; code=$?; ${waitFor("end")}; exit $code`;
      const id = await start(script, { limits, mounts, sandbox: { hostNetwork: true } });
      writeFileSync(join(folder, "grow"), "");
      await containerd.run(
        `timeout 30 sh -c 'until grep -q "TaskOOM.*${id}" log; do sleep 0.02; done'`,
      );
      writeFileSync(join(folder, "end"), "");
      expect(await waitForExit(id)).toMatchObject({ exitCode: 137, reason: "OOMKilled" });
    });

    it("updates a running container's limits and annotations, but rejects a limit below its memory usage", async () => {
      const id = await start("exec sleep 1000", { sandbox: { hostNetwork: true } });
      const limits = (memoryBytes: number) => ({
        limits: { memoryBytes },
        annotations: { now: "2" },
      });
      await eventually(async () => expect(await runtime.listContainerUsage?.()).toHaveLength(1));
      await expect(runtime.updateContainer(id, limits(1))).rejects.toThrow("below current usage");
      await runtime.updateContainer(id, limits(64 * 1024 * 1024));
      await runtime.close();
      runtime = await open(folder);
      expect(await runtime.listContainers()).toMatchObject([{ id, annotations: { now: "2" } }]);
    });

    it("gives a command a terminal of the requested size", async () => {
      const id = await start("exec sleep 1000", { sandbox: { hostNetwork: true } });
      const terminal = await runtime.exec(id, { command: ["sh"], stdin: true, tty: true });
      terminal.resize({ columns: 101, rows: 33 });
      terminal.stdin?.write("until stty size | grep 101; do sleep 0.02; done; exit 4\n");
      expect(await textOf(terminal.stdout)).toContain("33 101");
      expect(await terminal.exited).toBe(4);
    });

    it("a container keeps running while containerd is down, and its exit is reported afterwards", async () => {
      const mounts = [{ containerPath: "/data", hostPath: folder, readOnly: false }];
      const script = "until [ -e /data/go ]; do sleep 0.02; done; touch /data/gone; exit 6";
      const id = await start(script, { mounts, sandbox: { hostNetwork: true } });
      await containerd.stopDaemon();
      await expect(runtime.listContainers()).rejects.toThrow("does not answer");
      await containerd.startDaemon();
      await eventually(() => runtime.execSync(id, ["touch", "/data/go"], 20_000));
      expect(await waitForExit(id)).toMatchObject({ exitCode: 6, reason: "Error" });
    });

    it("pulls images with the credentials that the registry accepts, and removes them", async () => {
      const registry: AuthenticatedRegistry = await startAuthenticatedRegistry(containerd, {
        username: "ann",
        password: "secret",
      });
      try {
        const { images } = runtime;
        const pull = (...credentials: { username: string; password: string }[]) =>
          images?.pullImage(registry.image, { credentials });
        await expect(pull()).rejects.toMatchObject({ reason: "ErrImagePull" });
        const wrong = { username: "ann", password: "wrong" };
        expect(await pull(wrong, { username: "ann", password: "secret" })).toMatchObject({
          image: { tags: expect.arrayContaining([registry.image]) },
          acceptedAt: 1,
        });
        // If the agent does not know a pod's secrets, the registry must decide about access.
        await expect(pull()).rejects.toMatchObject({ reason: "ErrImagePull" });
        expect(await images?.usage()).toMatchObject({ path: expect.stringMatching(/^\//) });
        await images?.removeImage(registry.image);
        expect(await images?.imageStatus(registry.image)).toBeUndefined();
      } finally {
        await registry.close();
      }
    });
  },
);

async function textOf(stream: AsyncIterable<unknown>): Promise<string> {
  let text = "";
  for await (const part of stream) text += String(part);
  return text;
}
