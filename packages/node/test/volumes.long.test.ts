import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { CONFIG_MAPS, SECRETS } from "@sagong/api";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { realClock } from "@sagong/base/real";
import {
  type AgentCluster,
  eventually,
  readLogLines,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
  shellContainer,
  statusOf,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { isMounted, mayMount } from "../src/agent/runtime/mounts.ts";
import { buildImage } from "../src/images/archive/build-image.ts";
import { ImageStore } from "../src/images/store/image-store.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

let cluster: AgentCluster;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.103.0.0/16" });
  const key = { namespace: "default", name: "settings" };
  const data = { "app.conf": "color=blue", other: "x" };
  await cluster.client.create(CONFIG_MAPS, { metadata: key, data });
  const secret = { token: Buffer.from("s3cret").toString("base64") };
  await cluster.client.create(SECRETS, { metadata: key, data: secret });
});
afterAll(() => cluster.close());

/** Runs a container to its end and returns its log. */
async function runForOutput(
  name: string,
  container: Container,
  spec: object = {},
): Promise<string> {
  await cluster.run(name, [container], { restartPolicy: "Never", ...spec });
  await cluster.until(name, (pod) => expect(pod.status?.phase).toMatch(/Succeeded|Failed/));
  return (await cluster.log(name, container.name)).trimEnd();
}

const waitingOf = (pod: Pod) => statusOf(pod, "main").state?.waiting;

describe("volumes of a pod on the process runtime", () => {
  it("pass a variable from an init container's file to the main container", async () => {
    const volumeMounts = [{ name: "data", mountPath: "/data" }];
    const init = shellContainer("init", `echo "COLOR='deep blue'" > data/env`, { volumeMounts });
    const fileKeyRef = { volumeName: "data", path: "env", key: "COLOR" };
    const main = shellContainer("main", "echo $SHADE", {
      env: [{ name: "SHADE", valueFrom: { fileKeyRef } }],
    });
    const spec = { initContainers: [init], volumes: [{ name: "data", emptyDir: {} }] };
    expect(await runForOutput("from-file", main, spec)).toBe("deep blue");
  });

  it("appear under the working folder, and always under $SAGONG_ROOT", async () => {
    const volumes = [
      { name: "conf", configMap: { name: "settings" } },
      { name: "token", secret: { secretName: "settings", defaultMode: 0o400 } },
      { name: "data", emptyDir: {} },
    ];
    const volumeMounts = [
      { name: "conf", mountPath: "/etc/app" },
      { name: "token", mountPath: "/var/run/token" },
      { name: "data", mountPath: "/data" },
      { name: "conf", mountPath: "/single.conf", subPath: "app.conf" },
    ];
    const script =
      "cat etc/app/app.conf; echo; cat $SAGONG_ROOT/var/run/token/token; echo; " +
      "stat -L -c %a var/run/token/token; echo 1 > data/x && cat data/x; cat single.conf; echo; ls etc/app; pwd";
    const text = await runForOutput("mounted", shellContainer("main", script, { volumeMounts }), {
      volumes,
    });
    expect(text.split("\n").slice(0, -1)).toEqual([
      "color=blue",
      "s3cret",
      "400",
      "1",
      "color=blue",
      "app.conf",
      "other",
    ]);
    const elsewhere = "cat $SAGONG_ROOT/etc/app/app.conf; echo; pwd";
    const from = shellContainer("main", elsewhere, { volumeMounts, workingDir: "/usr" });
    expect(await runForOutput("elsewhere", from, { volumes })).toBe("color=blue\n/usr");
  });

  it("hold scripts that ignore a package.json above the cluster's folder", async () => {
    const inProject = await openAgentCluster({ podCidr: "127.113.0.0/16", isInClosedFolder: true });
    onTestFinished(() => inProject.close());
    writeFileSync(join(dirname(inProject.dataDir), "package.json"), '{ "type": "module" }');
    const data = { "script.js": "console.log(typeof require)" };
    await inProject.client.create(CONFIG_MAPS, {
      metadata: { namespace: "default", name: "scripts" },
      data,
    });
    const volumeMounts = [{ name: "scripts", mountPath: "/scripts" }];
    const command = shellContainer("main", "node $SAGONG_ROOT/scripts/script.js", { volumeMounts });
    await inProject.run("script", [command], {
      restartPolicy: "Never",
      volumes: [{ name: "scripts", configMap: { name: "scripts" } }],
    });
    await inProject.until("script", (pod) => expect(pod.status?.phase).toMatch(/Succeeded|Failed/));
    expect(await inProject.log("script", "main")).toBe("function\n");
  });

  it("can be a container's working folder", async () => {
    const volumes = [
      { name: "conf", configMap: { name: "settings", items: [{ key: "other", path: "a/b" }] } },
    ];
    const volumeMounts = [{ name: "conf", mountPath: "/work" }];
    const main = shellContainer("main", "cat a/b", { volumeMounts, workingDir: "/work" });
    expect(await runForOutput("worker", main, { volumes })).toBe("x");
  });

  it("emptyDir is writable by all users, starts empty, and is deleted with the pod", async () => {
    const volumes = [{ name: "data", emptyDir: {} }];
    const volumeMounts = [{ name: "data", mountPath: "/data", subPath: "deep/er" }];
    const script = "ls -A data; stat -L -c %a data/../..; readlink data";
    const text = await runForOutput("empty", shellContainer("main", script, { volumeMounts }), {
      volumes,
    });
    const [mode, target = ""] = text.split("\n");
    expect([mode, target.endsWith("/data/deep/er")]).toEqual(["777", true]);
    await cluster.remove("empty", 0);
    await cluster.waitUntilGone("empty");
    await eventually(() => expect(existsSync(target)).toBe(false));
  });

  it.skipIf(!mayMount())("an in-memory emptyDir has a size limit and the sticky bit", async () => {
    const volumes = [{ name: "data", emptyDir: { medium: "Memory", sizeLimit: "1Mi" } }];
    const volumeMounts = [{ name: "data", mountPath: "/data" }];
    const script =
      "head -c 2000000 /dev/zero 2>/dev/null > data/x; stat -L -c %s data/x; stat -f -L -c %T data; stat -L -c %a data; readlink data";
    const text = await runForOutput("memory", shellContainer("main", script, { volumeMounts }), {
      volumes,
    });
    const [size, type, mode, target = ""] = text.split("\n").slice(-4);
    expect([size, type, mode]).toEqual([String(1024 * 1024), "tmpfs", "1777"]);
    await cluster.remove("memory", 0);
    await cluster.waitUntilGone("memory");
    const path = join(cluster.dataDir, target.slice(target.indexOf("pods/")));
    await eventually(() => expect([existsSync(path), isMounted(path)]).toEqual([false, false]));
  });

  it("an image volume is readable for the pod's lifetime", async () => {
    const folder = join(cluster.dataDir, "page");
    mkdirSync(folder);
    writeFileSync(join(folder, "index.html"), "hello");
    const store = await ImageStore.open(join(cluster.dataDir, "images"), realClock());
    await buildImage(store, "localhost/page:1", { folder, config: {} });
    const volumeMounts = [{ name: "page", mountPath: "/page" }];
    const image = { reference: "localhost/page:1", pullPolicy: "IfNotPresent" };
    const main = shellContainer("main", "cat page/index.html", { volumeMounts });
    const volumes = [{ name: "page", image }];
    expect(await runForOutput("image", main, { volumes })).toBe("hello");
    const absent = { reference: "localhost/none:1", pullPolicy: "Never" };
    await cluster.run("absent", [main], { volumes: [{ name: "page", image: absent }] });
    await cluster.until("absent", (pod) =>
      expect(waitingOf(pod)?.message).toContain("is not present with pull policy of Never"),
    );
  });

  it("projects several sources and the pod's own fields into one folder", async () => {
    const sources = [
      { configMap: { name: "settings", items: [{ key: "app.conf", path: "conf" }] } },
      { secret: { name: "settings" } },
      { downwardAPI: { items: [{ path: "name", fieldRef: { fieldPath: "metadata.name" } }] } },
    ];
    const volumes = [{ name: "all", projected: { sources } }];
    const volumeMounts = [{ name: "all", mountPath: "/all" }];
    const script = "ls all; cat all/name";
    const main = shellContainer("main", script, { volumeMounts });
    expect(await runForOutput("projected", main, { volumes })).toBe("conf\nname\ntoken\nprojected");
  });

  it("waits for a missing config map, and reports it", async () => {
    const volumes = [{ name: "conf", configMap: { name: "late" } }];
    const volumeMounts = [{ name: "conf", mountPath: "/conf" }];
    await cluster.run("early", [shellContainer("main", "cat conf/k", { volumeMounts })], {
      volumes,
      restartPolicy: "Never",
    });
    await cluster.until("early", (pod) => {
      expect(waitingOf(pod)).toEqual({
        reason: "ContainerCreating",
        message: 'configmap "late" not found',
      });
    });
    const metadata = { namespace: "default", name: "late" };
    await cluster.client.create(CONFIG_MAPS, { metadata, data: { k: "here" } });
    await cluster.until("early", (pod) => expect(pod.status?.phase).toBe("Succeeded"));
    expect(await cluster.log("early", "main")).toBe("here");
    expect(await cluster.events("early")).toContain(
      'FailedMount: MountVolume.SetUp failed for volume "conf" : configmap "late" not found',
    );
  });

  it("updates a volume even if another volume fails, but updates a subPath only on restart", async () => {
    const keys = ["partial", "colors"].map((name) => ({ namespace: "default", name }));
    // The line above has created both keys.
    const [partial, colors] = keys as [(typeof keys)[0], (typeof keys)[0]];
    const set = (metadata: typeof partial, data: Record<string, string>) =>
      cluster.client.update(CONFIG_MAPS, { metadata, data });
    for (const metadata of keys) {
      await cluster.client.create(CONFIG_MAPS, { metadata, data: { color: "blue" } });
    }
    const volumes = [
      { name: "partial", configMap: { name: "partial", items: [{ key: "color", path: "c" }] } },
      { name: "colors", configMap: { name: "colors" } },
    ];
    const volumeMounts = [
      { name: "colors", mountPath: "/all" },
      { name: "colors", mountPath: "/one", subPath: "color" },
    ];
    const go = join(cluster.dataDir, "go-on");
    const wait = (until: string) => `until ${until}; do sleep 0.02; done`;
    const watcher = `${wait("grep -q red all/color")}; cat one; echo; sleep 1000`;
    const restarted = `cat one; echo; ${wait(`[ -e ${go} ]`)}; exit 1`;
    await cluster.run(
      "colored",
      [
        shellContainer("main", watcher, { volumeMounts }),
        shellContainer("again", restarted, { volumeMounts }),
      ],
      { volumes, terminationGracePeriodSeconds: 0 },
    );
    await cluster.until("colored", (pod) => expect(pod.status?.phase).toBe("Running"));
    await set(partial, {});
    await set(colors, { color: "red" });
    writeFileSync(go, "");
    const pod = await cluster.until("colored", (now) =>
      expect(statusOf(now, "again").restartCount).toBeGreaterThan(0),
    );
    await eventually(() => {
      expect(readLogLines(cluster.logFile(pod, "main"))).toEqual(["stdout F blue"]);
      expect(readLogLines(cluster.logFile(pod, "again", 1))).toEqual(["stdout F red"]);
    });
    expect(await cluster.events("colored")).toContain(
      'FailedMount: MountVolume.SetUp failed for volume "partial" : references non-existent key "color" in configmap "partial"',
    );
    await cluster.remove("colored", 0);
  });

  it("rejects unsupported volume types, and names them", async () => {
    const volumes = [{ name: "remote", flocker: { datasetName: "s" } }];
    await cluster.run("remote", [shellContainer("main", "true")], { volumes });
    await cluster.until("remote", (pod) => {
      expect(waitingOf(pod)?.message).toContain('volume "remote" has type flocker');
    });
  });

  it("never modifies host files when one mount is nested in another", async () => {
    const host = mkdtempSync(join(cluster.dataDir, "host-"));
    mkdirSync(join(host, "conf"));
    writeFileSync(join(host, "conf", "precious"), "kept");
    const volumes = [
      { name: "host", hostPath: { path: host } },
      { name: "conf", configMap: { name: "settings" } },
    ];
    const mounts = (inner: string) => [
      { name: "conf", mountPath: inner },
      { name: "host", mountPath: "/data" },
    ];
    const main = shellContainer("main", "true", { volumeMounts: mounts("/data/conf") });
    await cluster.run("nested", [main], { volumes });
    await cluster.until("nested", (pod) => {
      expect(waitingOf(pod)).toMatchObject({ reason: "CreateContainerError" });
      expect(waitingOf(pod)?.message).toContain('Cannot mount at "/data/conf"');
    });
    expect(readFileSync(join(host, "conf", "precious"), "utf8")).toBe("kept");
    const free = shellContainer("main", "cat data/free/app.conf", {
      volumeMounts: mounts("/data/free"),
    });
    expect(await runForOutput("nested-free", free, { volumes })).toBe("color=blue");
  });
});
