/** Tests of the `oci` runtime only. The shared suite covers what all runtimes have in common. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, silentLogger } from "@sagong/base";
import { randomSeed, realClock } from "@sagong/base/real";
import { freePort } from "@sagong/base/testing";
import { eventually, PROCESS_TEST_TIMEOUT_MS } from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { buildImage } from "../../../images/archive/build-image.ts";
import { ImageStore } from "../../../images/store/image-store.ts";
import type { ContainerConfig } from "../model/container-config.ts";
import type { ContainerState } from "../model/container-state.ts";
import { LoopbackNetwork } from "../network/loopback-network.ts";
import type { PodNetwork } from "../network/pod-network.ts";
import type { ContainerRuntime } from "../runtime.ts";
import { readAppArmor } from "./app-armor.ts";
import { openOciRuntime } from "./oci-runtime.ts";
import { missingForImages, writeShellRoot } from "./testing/shell-image.ts";

const IMAGE = "localhost/shell:1";
const MIB = 1024 * 1024;
const POD = { namespace: "default", name: "p" };

describe.skipIf(missingForImages(process.env) !== undefined)(
  "OciRuntime",
  { timeout: PROCESS_TEST_TIMEOUT_MS },
  () => {
    const dir = mkdtempSync(join(tmpdir(), "sagong-oci-runtime-"));
    let runtime: ContainerRuntime;
    let sandboxId: string;

    beforeAll(async () => {
      const imageDir = join(dir, "images");
      writeShellRoot(join(dir, "root"));
      const store = await ImageStore.open(imageDir, realClock());
      await buildImage(store, IMAGE, { folder: join(dir, "root"), config: {} });
      runtime = await open();
      const logDirectory = join(dir, "logs");
      sandboxId = await runtime.runPodSandbox({ ...POD, uid: "u", logDirectory, sharedPid: true });
    }, PROCESS_TEST_TIMEOUT_MS);
    afterAll(async () => {
      await runtime.removePodSandbox(sandboxId);
      await runtime.close();
      rmSync(dir, { recursive: true, force: true });
    }, PROCESS_TEST_TIMEOUT_MS);

    const open = (): Promise<ContainerRuntime> =>
      openOciRuntime(
        {
          rootDir: join(dir, "node"),
          imageDir: join(dir, "images"),
          network: new LoopbackNetwork("127.94.0.0/16"),
        },
        { clock: realClock(), random: seededRandom(randomSeed()), logger: silentLogger },
      );
    const create = (
      name: string,
      script: string,
      more: Partial<ContainerConfig> = {},
      pod: string = sandboxId,
    ): Promise<string> =>
      runtime.createContainer(pod, {
        name,
        attempt: 0,
        image: IMAGE,
        command: ["sh", "-c", script],
        args: [],
        workingDir: undefined,
        env: [],
        mounts: [],
        user: undefined,
        logPath: `${name}.log`,
        annotations: {},
        ...more,
      });
    const start = async (
      name: string,
      script: string,
      more: Partial<ContainerConfig> = {},
    ): Promise<string> => {
      const id = await create(name, script, more);
      await runtime.startContainer(id);
      return id;
    };
    const waitForExit = (id: string): Promise<ContainerState> =>
      eventually(async () => {
        const found = (await runtime.listContainers()).find((one) => one.id === id);
        if (found?.phase !== "exited") throw new Error("it runs yet");
        return found;
      });
    const readLogLines = ({ logPath }: ContainerState): readonly string[] =>
      readFileSync(logPath, "utf8").match(/(?<= F ).*/g) ?? [];

    it("lets containers see each other's processes in a shared PID namespace", async () => {
      await start("one", "exec sleep 1001");
      const script = "until ps | grep -v grep | grep -q 'sleep 1001'; do sleep 0.02; done";
      expect(await waitForExit(await start("two", script))).toMatchObject({ exitCode: 0 });
    });

    it("copies a folder of an exited container, with the image's files and its own changes", async () => {
      const id = await start("copied", "echo new >/bin/new; chown 7:8 /bin/new /bin; rm /bin/cat");
      expect(await waitForExit(id)).toMatchObject({ exitCode: 0 });
      const target = mkdtempSync(join(dir, "copy-"));
      await runtime.copyContainerFolder?.(id, {
        path: "/bin",
        target,
        signal: new AbortController().signal,
      });
      expect(readdirSync(target)).toEqual(expect.arrayContaining(["new", "sh"]));
      expect(readdirSync(target)).not.toContain("cat");
      for (const name of ["", "new"])
        expect(statSync(join(target, name))).toMatchObject({ uid: 7, gid: 8 });
    });

    it("lets a container join the PID namespace of its target", async () => {
      const pod = await runtime.runPodSandbox({
        ...POD,
        uid: "debug",
        logDirectory: join(dir, "logs"),
      });
      onTestFinished(() => runtime.removePodSandbox(pod));
      const targetContainerId = await create("target", "exec sleep 1002", {}, pod);
      await runtime.startContainer(targetContainerId);
      const script = "[ $$ != 1 ] && grep -q 1002 /proc/1/cmdline";
      const id = await create("debugger", script, { targetContainerId }, pod);
      await runtime.startContainer(id);
      expect(await waitForExit(id)).toMatchObject({ exitCode: 0 });
    });

    it("stops the init process of a shared PID namespace when the node or pod stops", async () => {
      const config = { ...POD, uid: "shared", logDirectory: join(dir, "logs"), sharedPid: true };
      const pod = await runtime.runPodSandbox(config);
      onTestFinished(() => runtime.removePodSandbox(pod));
      const processes = (): string => execFileSync("ps", ["-ewwo", "args"], { encoding: "utf8" });
      const runOnce = async (name: string): Promise<void> => {
        const id = await create(
          name,
          "grep -q sagong-pause /proc/1/cmdline && [ $$ != 1 ]",
          {},
          pod,
        );
        await runtime.startContainer(id);
        expect(await waitForExit(id)).toMatchObject({ exitCode: 0 });
        expect(processes()).toContain(`sandboxes/${pod}`);
      };
      await runOnce("before");
      await runtime.close();
      runtime = await open();
      await expect.poll(processes).not.toContain(`sandboxes/${pod}`);
      await runOnce("after");
      await runtime.stopPodSandbox(pod);
      await expect.poll(processes).not.toContain(`sandboxes/${pod}`);
    });

    it("enforces a container's security context", async () => {
      const security = {
        readOnlyRootFilesystem: true,
        noNewPrivileges: true,
        capabilities: { add: [], drop: ["ALL"] },
        seccomp: { type: "RuntimeDefault" },
      } as const;
      const script =
        "touch /x 2>/dev/null || echo read-only; grep -E '^(CapEff|NoNewPrivs|Seccomp):' /proc/self/status; unshare -U true 2>/dev/null || echo held";
      const state = await waitForExit(await start("held", script, { security }));
      expect(readLogLines(state)).toEqual([
        "read-only",
        "CapEff:\t0000000000000000",
        "NoNewPrivs:\t1",
        "Seccomp:\t2",
        "held",
      ]);
    });

    it("applies the default AppArmor profile, and rejects a profile that is not loaded", async ({
      skip,
    }) => {
      skip(!readAppArmor(), "needs a kernel with AppArmor");
      const script = "cat /proc/self/attr/current";
      expect(readLogLines(await waitForExit(await start("confined", script)))).toEqual([
        "sagong-default (enforce)",
      ]);
      const security = { appArmor: { type: "Localhost", name: "absent" } } as const;
      await expect(start("absent", script, { security })).rejects.toThrow(
        "apparmor profile not found absent",
      );
    });

    it("exposes requested devices, and all devices to a privileged container", async () => {
      const script = "ls /dev/named /dev/kmsg 2>/dev/null; head -c 1 /dev/named | wc -c";
      const devices = [{ containerPath: "/dev/named", hostPath: "/dev/zero", permissions: "r" }];
      const plain = await waitForExit(await start("plain", script, { devices }));
      expect(readLogLines(plain)).toEqual(["/dev/named", "1"]);
      const security = { privileged: true };
      const all = await waitForExit(await start("all", script, { devices, security }));
      expect(readLogLines(all)).toEqual(["/dev/kmsg", "/dev/named", "1"]);
    });

    it("mounts recursively read-only on request", async ({ skip }) => {
      if (!runtime.features.hasRecursiveReadOnlyMounts) skip("runc or the kernel is too old");
      const folder = join(dir, "volume");
      const below = join(folder, "below");
      mkdirSync(below, { recursive: true });
      execFileSync("mount", ["-t", "tmpfs", "tmpfs", below]);
      onTestFinished(() => void execFileSync("umount", [below]));
      const mount = { hostPath: folder, readOnly: true };
      const mounts = [
        { ...mount, containerPath: "/plain" },
        { ...mount, containerPath: "/wholly", isRecursivelyReadOnly: true },
      ];
      const script =
        "for one in plain wholly; do touch /$one/below/x 2>/dev/null && echo $one; done; echo end";
      expect(readLogLines(await waitForExit(await start("below", script, { mounts })))).toEqual([
        "plain",
        "end",
      ]);
    });

    it("connects to a port of a hostNetwork pod", async () => {
      const port = await freePort();
      const id = await start("server", `exec httpd -f -p ${port} -h /etc`);
      const connection = await eventually(() => runtime.portForward(sandboxId, port));
      connection.write("GET /group HTTP/1.0\r\n\r\n");
      expect(String((await once(connection, "data"))[0])).toMatch(/^HTTP\/1\.[01] 200 OK/);
      connection.destroy();
      await runtime.stopContainer(id, 0);
      await expect(runtime.portForward(sandboxId, port)).rejects.toThrow("connection refused");
    });

    it("reports an OOM-killed container", async ({ skip }) => {
      if (runtime.features.unlimited !== undefined) skip(runtime.features.unlimited);
      const limits = { memoryBytes: 32 * MIB };
      const state = await waitForExit(await start("large", "tail /dev/zero", { limits }));
      expect(state).toMatchObject({ exitCode: 137, reason: "OOMKilled" });
    });

    it("keeps the pod of a container that is starting when the agent closes", async () => {
      const closed = vi.spyOn(LoopbackNetwork.prototype as PodNetwork, "close");
      onTestFinished(() => closed.mockRestore());
      const pod = await runtime.runPodSandbox({ ...POD, uid: "late", logDirectory: dir });
      const id = await create("late", "exec sleep 1002", {}, pod);
      const started = runtime.startContainer(id);
      await runtime.close();
      await started;
      runtime = await open();
      onTestFinished(() => runtime.removePodSandbox(pod));
      expect(closed.mock.lastCall?.[0].map((left) => left.id)).toEqual([]);
      const found = (await runtime.listContainers()).find((one) => one.id === id);
      expect(found).toMatchObject({ phase: "running" });
    });

    it("creates no more containers once the agent is closing", async () => {
      const created = create("too-late", "true").catch((error: unknown) => error);
      await runtime.close();
      expect(await created).toMatchObject({ message: "The runtime is closed" });
      runtime = await open();
      const names = (await runtime.listContainers()).map(({ name }) => name);
      expect(names).not.toContain("too-late");
    });

    it("keeps the layers of a removed image while containers use them", async () => {
      const layers = join(dir, "node/layers");
      const [name = ""] = readdirSync(layers);
      const image = await runtime.images?.imageStatus(IMAGE);
      await runtime.images?.removeImage(image?.id ?? "");
      expect(existsSync(join(layers, name, "bin/sh"))).toBe(true);
      expect(await runtime.images?.listImages()).toEqual([]);
    });
  },
);
