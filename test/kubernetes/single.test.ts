/** `sagong start --single`: the same cluster in one process, with the same flags. */
import { mkdtempSync, readFileSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { removeTreeSync } from "@sagong/base/real";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster, listProcesses } from "../support/local-cluster.ts";
import { findTool, type Outcome, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

/** Timeout for a command. It takes a second on an idle machine. */
const COMMAND_MS = 200_000;
const WEB = fileURLToPath(new URL("../support/web.yaml", import.meta.url));
const hasTools = findTool("kubectl") !== undefined && findTool("etcdctl") !== undefined;

describe.skipIf(!hasTools)("sagong start --single", () => {
  const cluster = new LocalCluster(1_000, ["--single", "--nodes=2"]);

  beforeAll(() => cluster.start());
  afterAll(() => cluster.stop());

  it("serves the Kubernetes API, serves etcd on every member, and spreads pods over the nodes", async () => {
    expect((await cluster.etcdctl(["put", "a", "b"])).stdout).toBe("OK\n");
    const status = await cluster.etcdctl(["endpoint", "status"]);
    expect(status.stdout.trim().split("\n")).toHaveLength(3);
    expect((await cluster.kubectl(["apply", "-f", WEB])).code).toBe(0);
    await retryUntil("the rollout ends", 60_000, async () => {
      const { code } = await cluster.kubectl(["rollout", "status", "deploy/web"]);
      expect(code).toBe(0);
    });
    const nodes = await cluster.kubectl([
      "get",
      "pods",
      "-o",
      "jsonpath={.items[*].spec.nodeName}",
    ]);
    expect(new Set(nodes.stdout.split(" "))).toEqual(new Set(["node-1", "node-2"]));
    expect(await cluster.resolveService("kubernetes.default")).toEqual([
      expect.stringMatching(/^127\.\d+\.128\.1$/),
    ]);
  });

  it("stops its pods and itself on Ctrl-C, and keeps all data", async () => {
    expect(await cluster.interrupt()).toBe(0);
    expect(cluster.leftovers()).toEqual([]);
    await cluster.start();
    expect((await cluster.etcdctl(["get", "a", "--print-value-only"])).stdout).toBe("b\n");
    await waitForRunningPods();
  });

  it("stops its pods when the terminal closes", async () => {
    expect(await cluster.interrupt("SIGHUP")).toBe(0);
    expect(cluster.leftovers()).toEqual([]);
    await cluster.start();
    await waitForRunningPods();
  });

  it("adopts its pods' processes after it was killed, and stops them when it stops", async () => {
    const before = serverPids();
    await cluster.interrupt("SIGKILL");
    expect(serverPids()).toEqual(before);
    await cluster.start();
    await waitForRunningPods();
    expect(serverPids()).toEqual(before);
    expect(await cluster.interrupt()).toBe(0);
    expect(cluster.leftovers()).toEqual([]);
  });

  it("moves to other ports with all its data", async () => {
    cluster.setPortOffset(1_010);
    await cluster.start();
    expect((await cluster.etcdctl(["get", "a", "--print-value-only"])).stdout).toBe("b\n");
    await waitForRunningPods();
  });

  it("keeps the number of store members that it was first started with", async () => {
    const other = new LocalCluster(2_000, ["--single"]);
    try {
      await other.start(["--members=1"]);
      await other.interrupt();
      await other.start();
      expect(readFileSync(`${other.dataDir}/env`, "utf8")).toContain(
        "ETCDCTL_ENDPOINTS='http://127.0.0.1:4379'",
      );
    } finally {
      await other.stop();
    }
  });

  it("is found by sagong kv, and by a shell that sources .sagong/env, without any flags", async () => {
    const home = mkdtempSync(`${tmpdir()}/sagong-beside-`);
    try {
      symlinkSync(cluster.dataDir, `${home}/.sagong`);
      const options = { cwd: home, env: { KUBECONFIG: "", ETCDCTL_ENDPOINTS: "" } };
      const own = await cluster.sagong(["kv", "get", "a", "--print-value-only"], options);
      expect(own).toMatchObject({ stdout: "b\n", code: 0 });
      const script =
        ". .sagong/env && etcdctl get a --print-value-only && kubectl get nodes -o name";
      const path = [findTool("kubectl"), findTool("etcdctl"), process.env["PATH"]]
        .map((tool, i) => (i < 2 ? dirname(tool ?? "") : tool))
        .join(":");
      const env = { ...options.env, PATH: path, ETCDCTL_API: "3" };
      const shell = await run("sh", ["-c", script], { cwd: home, env });
      expect(shell.stdout).toBe("b\nnode/node-1\nnode/node-2\n");
    } finally {
      removeTreeSync(home);
    }
  });

  it("is fully restored from a backup", async () => {
    const home = mkdtempSync(`${tmpdir()}/sagong-backup-`);
    const kv = async (...args: string[]): Promise<Outcome> =>
      cluster.sagong(["kv", "snapshot", ...args], {
        cwd: home,
        env: { KUBECONFIG: "", ETCDCTL_ENDPOINTS: "" },
        timeoutMs: COMMAND_MS,
      });
    const readGreeting = async (): Promise<string> => {
      const data = ["get", "configmap", "greeting", "-o", "jsonpath={.data.text}"];
      return (await cluster.kubectl(data)).stdout;
    };
    try {
      symlinkSync(cluster.dataDir, `${home}/.sagong`);
      const made = ["create", "configmap", "greeting", "--from-literal=text=hello"];
      expect(await cluster.kubectl(made)).toMatchObject({ code: 0 });
      expect(await kv("save", "backup.db")).toMatchObject({ code: 0 });
      const changed = ["patch", "configmap", "greeting", "-p", '{"data":{"text":"bye"}}'];
      expect(await cluster.kubectl(changed)).toMatchObject({ code: 0 });
      expect(await readGreeting()).toBe("bye");

      const restore = ["restore", "backup.db", "--data-dir", ".sagong"];
      const refused = await kv(...restore);
      expect(refused.stderr).toContain(`process ${cluster.pid} runs a cluster on it; stop that`);
      expect(refused.code).toBe(1);
      expect(await cluster.interrupt()).toBe(0);
      const restored = await kv(...restore);
      expect(restored.stderr).toContain("store-3.before-restore\n");
      expect(restored.code).toBe(0);

      await cluster.start();
      expect(await readGreeting()).toBe("hello");
      await waitForRunningPods();
    } finally {
      removeTreeSync(home);
    }
  }, 600_000);

  it.each([
    [["--members=2"], "--members 2: expected 1, 3 or 5"],
    [["--nodes=x"], "Expected a whole number."],
    [["--port-offset=60000"], "--port-offset 60000: expected a whole number from 0 to 50000"],
    [["--unknown"], "unknown option '--unknown'"],
  ])("rejects %j with a clear error and exit code 2", async (args, sentence) => {
    const outcome = await cluster.sagong(["start", ...args]);
    expect(outcome.stderr).toContain(sentence);
    expect(outcome.code).toBe(2);
  });

  async function waitForRunningPods(): Promise<void> {
    await retryUntil("the pods run again", 60_000, async () => {
      const ready = await cluster.kubectl([
        "get",
        "deployment",
        "web",
        "-o",
        "jsonpath={.status.readyReplicas}",
      ]);
      expect(ready.stdout).toBe("3");
      // Right after a start, the status still shows the state from before the start.
      expect(serverPids()).toHaveLength(3);
    });
  }

  /** Process ids of the web servers. */
  function serverPids(): readonly number[] {
    return listProcesses()
      .filter(({ command }) => command.startsWith("node\0-e\0") && command.includes("GREETING"))
      .filter(({ environment }) => environment.includes(cluster.dataDir))
      .map(({ pid }) => pid)
      .toSorted((a, b) => a - b);
  }
});
