/**
 * Pods that run container images, from a user's point of view: images are built, pushed, run,
 * inspected, and removed without a trace.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { missingForImages, writeShellRoot } from "@sagong/node/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findTool, run } from "../support/tools.ts";
import { SAGONG } from "../support/sagong-program.ts";

const LIMIT_MS = 120_000;
const missing = missingForImages(process.env);
const title = missing === undefined ? "pods from images" : `pods from images (skipped: ${missing})`;

describe.skipIf(missing !== undefined || !findTool("kubectl"))(title, { timeout: LIMIT_MS }, () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-pod-images-"));
  const cluster = new LocalCluster(3_000, ["--single", "--members=1", "--container-runtime=oci"]);
  const registry = spawn(
    process.execPath,
    [SAGONG, "registry", "--listen=127.0.0.1:0", `--data-dir=${join(dir, "registry")}`],
    { stdio: ["ignore", "ignore", "pipe"] },
  );
  const registryEnded = once(registry, "close");
  let image = "";
  /** An image that prints the words of its entrypoint and command. */
  let echo = "";

  /** Output of kubectl. Throws with its error output if it fails. */
  const kubectl = async (...words: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cluster.kubectl(words);
    if (code !== 0) throw new Error(`kubectl ${words.join(" ")}: ${stderr}`);
    return stdout;
  };
  const sagong = async (...words: string[]): Promise<void> => {
    const { code, stderr } = await run(process.execPath, [SAGONG, ...words]);
    if (code !== 0) throw new Error(stderr);
  };

  beforeAll(async () => {
    const port = await new Promise<string>((resolve, reject) => {
      let said = "";
      registry.stderr.on("data", (text) => {
        said += String(text);
        const [, found] = /registry is listening .*port=(\d+)/.exec(said) ?? [];
        if (found !== undefined) resolve(found);
      });
      registry.once("close", () => reject(new Error(said)));
    });
    image = `localhost:${port}/shell:1`;
    writeShellRoot(join(dir, "root"));
    const script = `#!/bin/sh
echo "$GREETING from $(hostname), who is $(id -un)"
while :; do sleep 0.1; done
`;
    writeFileSync(join(dir, "root/bin/serve"), script, { mode: 0o755 });
    const store = ["--store", join(dir, "images")];
    const config = ["--cmd", "/bin/serve", "--user", "web", "--env", "GREETING=hello"];
    await sagong("image", "build-from-folder", join(dir, "root"), image, ...config, ...store);
    await sagong("image", "push", image, ...store);
    echo = image.replace("shell:1", "echo:1");
    const words = ["--entrypoint", "echo entrypoint", "--cmd", "cmd"];
    await sagong("image", "build-from-folder", join(dir, "root"), echo, ...words, ...store);
    await sagong("image", "push", echo, ...store);
    await cluster.start([`--registry-mirror=mirrored.invalid=http://localhost:${port}`]);
  }, LIMIT_MS);

  afterAll(async () => {
    await cluster.stop();
    // The node stores the image in the machine's common image store.
    for (const one of [image, echo]) if (one !== "") await sagong("image", "rm", one);
    registry.kill();
    await registryEnded;
    removeTreeSync(dir);
  }, LIMIT_MS);

  it("kubectl run starts the image's command as its user, isolated from the machine", async () => {
    await kubectl("run", "web", `--image=${image}`);
    await kubectl("wait", "--for=condition=Ready", "pod/web", "--timeout=100s");
    expect(await kubectl("logs", "web")).toBe("hello from web, who is web\n");
    const look = "ls /; tr '\\0' ' ' </proc/1/cmdline";
    expect(await kubectl("exec", "web", "--", "sh", "-c", look)).toBe(
      // /var contains the pod's token.
      "bin\ndev\netc\nhome\nproc\nsys\ntmp\nvar\n/bin/sh /bin/serve ",
    );
    const status = await kubectl(
      "get",
      "pod",
      "web",
      "-o",
      "jsonpath={.status.containerStatuses[0]}",
    );
    expect(JSON.parse(status)).toMatchObject({
      image,
      imageID: expect.stringMatching(/^localhost:\d+\/shell@sha256:[a-f\d]{64}$/),
      containerID: expect.stringMatching(/^oci:\/\//),
    });
  });

  it("a missing image is reported as in Kubernetes", async () => {
    const none = image.replace("shell:1", "none:1");
    await kubectl("run", "lost", `--image=${none}`);
    const waiting = "jsonpath={.status.containerStatuses[0].state.waiting.reason}";
    const backOff = `--for=${waiting}=ImagePullBackOff`;
    await kubectl("wait", backOff, "pod/lost", "--timeout=100s");
    const events = await kubectl("events", "--for=pod/lost");
    for (const text of [
      `Pulling image "${none}"`,
      `Failed to pull image "${none}"`,
      "Error: ErrImagePull",
    ]) {
      expect(events).toContain(text);
    }
    await kubectl("delete", "pod", "lost", "--now");
  });

  it("a pod's user namespace maps to other host users, and the pod owns its volumes", async () => {
    const volumes = [
      { name: "shared", emptyDir: {} },
      { name: "memory", emptyDir: { medium: "Memory" } },
      { name: "data", persistentVolumeClaim: { claimName: "data" } },
      { name: "conf", configMap: { name: "conf" } },
      { name: "key", secret: { secretName: "key", defaultMode: 0o400 } },
    ];
    const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
    const container = (name: string, script: string): object => ({
      name,
      image,
      command: ["sh", "-c", `${script}; exec sleep 4321`],
      readinessProbe: { exec: { command: ["test", "-e", "/shared/file"] }, periodSeconds: 1 },
      volumeMounts,
    });
    const pod = (name: string, ...containers: readonly object[]): object => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name },
      spec: { hostUsers: false, securityContext: { runAsUser: 0 }, containers, volumes },
    });
    const apply = async (...objects: readonly object[]): Promise<void> => {
      const path = join(dir, "objects.json");
      writeFileSync(path, JSON.stringify({ apiVersion: "v1", kind: "List", items: objects }));
      await kubectl("apply", "-f", path);
    };
    const resources = { requests: { storage: "1Mi" } };
    const write = "umask 077; for to in shared memory data; do cat /conf/a /key/b >/$to/file; done";
    await apply(
      {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: { name: "data" },
        spec: { accessModes: ["ReadWriteOnce"], resources },
      },
      { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "conf" }, data: { a: "one " } },
      { apiVersion: "v1", kind: "Secret", metadata: { name: "key" }, stringData: { b: "two" } },
      pod("first", container("writer", write), container("reader", "true")),
    );
    await kubectl("wait", "--for=condition=Ready", "pod/first", "--timeout=100s");
    const look =
      "cat /shared/file /memory/file; echo; stat -c %u /shared/file /key/..data/b; id -u";
    const seen = await kubectl("exec", "first", "-c", "reader", "--", "sh", "-c", look);
    expect(seen).toBe("one twoone two\n0\n0\n0\n");
    const { stdout } = await run("ps", ["-eo", "uid=,args="]);
    const owners = stdout.match(/\d+(?= sleep 4321$)/gm)?.map(Number) ?? [];
    expect(owners).toHaveLength(2);
    expect(Math.min(...owners)).toBeGreaterThan(65_535);
    expect(new Set(owners).size).toBe(1);

    await kubectl("delete", "pod", "first", "--now");
    await apply(pod("next", container("main", "touch /shared/file")));
    await kubectl("wait", "--for=condition=Ready", "pod/next", "--timeout=100s");
    const found = "cat /data/file; stat -c ' of %u' /data/file; cat /proc/self/uid_map";
    const [text = "", users = ""] = (await kubectl("exec", "next", "--", "sh", "-c", found)).split(
      "\n",
    );
    expect(text).toBe("one two of 0");
    expect(Number(users.trim().split(/ +/)[1])).not.toBe(owners[0]);
  });

  /** Output of a pod that runs to its end. */
  async function outputOf(container: object, spec: object = {}): Promise<string> {
    const containers = [{ name: "main", image: echo, ...container }];
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { generateName: "once-" },
      spec: { restartPolicy: "Never", containers, ...spec },
    };
    const path = join(dir, "once.json");
    writeFileSync(path, JSON.stringify(pod));
    const name = (await kubectl("create", "-f", path, "-o", "name")).trim();
    await kubectl("wait", "--for=jsonpath={.status.phase}=Succeeded", name, "--timeout=100s");
    return kubectl("logs", name);
  }

  // Kubernetes: Containers should use the image defaults if command and args are blank
  it("a container runs its image's entrypoint with the image's command", async () => {
    expect(await outputOf({})).toBe("entrypoint cmd\n");
  });

  // Kubernetes: Containers should be able to override the image's default arguments (container cmd)
  it("a container's args replace the image's command", async () => {
    expect(await outputOf({ args: ["args"] })).toBe("entrypoint args\n");
  });

  // Kubernetes: Containers should be able to override the image's default command (container entrypoint)
  it("a container's command replaces the image's entrypoint and command", async () => {
    expect(await outputOf({ command: ["echo", "command"] })).toBe("command\n");
  });

  // Kubernetes: Containers should be able to override the image's default command and arguments
  it("a container's command and args replace the image's entrypoint and command", async () => {
    expect(await outputOf({ command: ["echo", "command"], args: ["args"] })).toBe("command args\n");
  });

  // Kubernetes: Sysctls [LinuxOnly]  should support sysctls [Environment:NotInUserNS]
  it("a pod has its own sysctls", async () => {
    const name = "kernel.shm_rmid_forced";
    const securityContext = { sysctls: [{ name, value: "1" }] };
    expect(await outputOf({ command: ["sysctl", name] }, { securityContext })).toBe(
      `${name} = 1\n`,
    );
  });

  it("a deleted pod leaves no mount, process or control group", async () => {
    const node = join(cluster.dataDir, "node-1/runtime/oci");
    const [id = ""] = readdirSync(join(node, "containers"));
    expect(id).not.toBe("");
    await kubectl("delete", "pod", "--all", "--now");
    expect(readdirSync(join(node, "containers"))).toEqual([]);
    expect(readdirSync(join(node, "sandboxes"))).toEqual([]);
    expect(readFileSync("/proc/self/mountinfo", "utf8")).not.toContain(id);
    const { stdout } = await run("ps", ["-eo", "stat=,args="]);
    const running = stdout.split("\n").filter((line) => line.includes(id) && !line.startsWith("Z"));
    expect(running).toEqual([]);
  });

  it("a container and a volume get their image from the registry's mirror", async () => {
    const mirrored = "mirrored.invalid/shell:1";
    const volumeMounts = [{ name: "files", mountPath: "/files" }];
    const container = { name: "c", image: mirrored, command: ["ls", "/files/home"], volumeMounts };
    const spec = {
      containers: [container],
      volumes: [{ name: "files", image: { reference: mirrored } }],
    };
    await kubectl(
      "run",
      "far",
      "--restart=Never",
      `--image=${mirrored}`,
      `--overrides=${JSON.stringify({ spec })}`,
    );
    await kubectl("wait", "--for=jsonpath={.status.phase}=Succeeded", "pod/far", "--timeout=100s");
    await sagong("image", "rm", mirrored);
    expect(await kubectl("logs", "far")).toBe("web\n");
  });
});
