/**
 * Every controller works with the rights of its own account. None of its requests is refused. The
 * log of a controller manager shows refusals at its most detailed level.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { splitComponents } from "@sagong/base";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster, listProcesses } from "../support/local-cluster.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const WORK = fileURLToPath(new URL("support/controller-work.yaml", import.meta.url));
const LIMIT_MS = 60_000;
const REFUSED = /User \\?"system:[^ ]* cannot .*/g;

describe.skipIf(findTool("kubectl") === undefined)("controllers with their own permissions", () => {
  const cluster = new LocalCluster(5_000, ["--members=1"]);
  let manager: ChildProcess;
  let said = "";

  /**
   * Replaces the controller manager of the cluster with one that has the same flags and a detailed
   * log. The new manager must be waiting for leadership before the old one exits. Otherwise the
   * replacement that the cluster starts at once could win the election.
   */
  async function startVerboseManager(): Promise<void> {
    // The cluster is ready before its controllers have a leader.
    await retryUntil("the old one leads", LIMIT_MS, async () => {
      const holder = "-o=jsonpath={.spec.holderIdentity}";
      expect(await get("lease/kube-controller-manager", "-n=kube-system", holder)).not.toBe("");
    });
    const pid = cluster.pidOf("controller-manager\0");
    const known = listProcesses().find((one) => one.pid === pid)?.command ?? "";
    const words = known.split("\0").filter((word) => word !== "");
    const [[program = "", ...args] = []] = splitComponents(words); // The scheduler shares the process.
    const own = ["--identity=telling", "--secure-port=0", "--log-level=debug"];
    manager = spawn(program, [...args, ...own], { stdio: ["ignore", "pipe", "pipe"] });
    for (const stream of [manager.stdout, manager.stderr])
      stream?.on("data", (chunk: Buffer) => (said += chunk.toString("utf8")));
    await retryUntil("it waits", LIMIT_MS, async () =>
      expect(said).toContain("another instance is the leader"),
    );
    process.kill(pid, "SIGTERM");
    await retryUntil("it leads", LIMIT_MS, async () =>
      expect(said).toContain("controllers started"),
    );
  }

  const get = async (...args: readonly string[]): Promise<string> =>
    (await cluster.kubectl(["get", ...args])).stdout.trim();

  beforeAll(async () => {
    await cluster.start();
    await startVerboseManager();
  });

  afterAll(async () => {
    const exited = once(manager, "exit");
    manager.kill("SIGTERM");
    await exited;
    await cluster.stop();
  });

  it("are never denied a request, and each acts under its own identity", async () => {
    expect(await cluster.kubectl(["apply", "-f", WORK])).toMatchObject({ code: 0 });
    const ready = "jsonpath={.status.readyReplicas}";
    await retryUntil("workloads are ready", LIMIT_MS, async () => {
      expect(await get("deployment/web", "-n=work", "-o", ready)).toBe("2");
      expect(await get("statefulset/data", "-n=work", "-o", ready)).toBe("1");
      expect(await get("daemonset/each", "-n=work", "-o=jsonpath={.status.numberReady}")).toBe("1");
      expect(await get("pdb/web", "-n=work", "-o=jsonpath={.status.currentHealthy}")).toBe("2");
      expect(await get("quota/few", "-n=work", "-o=jsonpath={.status.used.pods}")).not.toBe("");
      expect(await get("clusterrole/sum", "-o=jsonpath={.rules[0].verbs[0]}")).toBe("get");
      // The job is deleted one second after its end.
      expect(await get("job/once", "-n=work", "--ignore-not-found")).toBe("");
    });
    const fields = ["-o", "jsonpath={.metadata.managedFields[*].manager}", "--show-managed-fields"];
    expect(await get("deployment/web", "-n=work", ...fields)).toContain("kube-controller-manager");
    const { stdout } = await cluster.sagong(["history", "deployment", "web", "-n", "work"]);
    expect(stdout).toContain("system:serviceaccount:kube-system:deployment-controller");
    expect(await cluster.kubectl(["delete", "-f", WORK, "--ignore-not-found"])).toMatchObject({
      code: 0,
    });
    expect(said.match(REFUSED) ?? []).toEqual([]);
  });
});
