/**
 * Runs two additional `sagong controller-manager` beside the one of `sagong start`. Only one of the
 * three is active, and the next leader continues its work.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { SAGONG } from "../support/sagong-program.ts";

const LEASE = ["-n", "kube-system", "get", "lease", "kube-controller-manager"] as const;
const HOLDER = ["-o", "jsonpath={.spec.holderIdentity}"] as const;
/** Longer than the duration of a lease that is not released. */
const LIMIT_MS = 60_000;

describe.skipIf(findTool("kubectl") === undefined)("three controller managers", () => {
  const cluster = new LocalCluster(3_000, ["--members=1"]);
  const kubeconfig = `--kubeconfig=${cluster.dataDir}/pki/controller-manager.kubeconfig`;
  const managers = new Map<string, ChildProcess>();

  /** Resolves when the controller manager is waiting to become leader. */
  async function startManager(identity: string): Promise<void> {
    const args = [SAGONG, "controller-manager", kubeconfig, `--identity=${identity}`];
    const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
    managers.set(identity, child);
    let said = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (chunk: Buffer) => (said += chunk.toString("utf8")));
    }
    await retryUntil(`${identity} waits`, LIMIT_MS, async () =>
      expect(said).toContain("another instance is the leader"),
    );
  }

  async function end(identity: string, signal: NodeJS.Signals): Promise<void> {
    const child = managers.get(identity);
    if (!child) {
      process.kill(
        cluster.pidOf(`controller-manager\0${kubeconfig}\0--identity=${identity}`),
        signal,
      );
      return;
    }
    managers.delete(identity);
    const exited = once(child, "exit");
    child.kill(signal);
    await exited;
  }

  const holder = async (): Promise<string> => (await cluster.kubectl([...LEASE, ...HOLDER])).stdout;

  /** Resolves with the name of a new leader after it has done some work. */
  async function waitForNewLeader(before: string, replicas: number): Promise<string> {
    const leader = await retryUntil(`another than ${before} leads`, LIMIT_MS, async () => {
      const now = await holder();
      expect(["", before]).not.toContain(now);
      return now;
    });
    await cluster.kubectl(["scale", "deployment/idle", `--replicas=${replicas}`]);
    await retryUntil(`${leader} scales`, LIMIT_MS, async () => {
      const { stdout } = await cluster.kubectl(["get", "pods", "-l", "app=idle", "-o", "name"]);
      expect(stdout.trim().split("\n")).toHaveLength(replicas);
    });
    return leader;
  }

  beforeAll(async () => {
    await cluster.start();
    await cluster.kubectl(["create", "deployment", "idle", "--image=i", "--", "sleep", "1000000"]);
    await waitForNewLeader("", 1);
    await Promise.all(["a", "b"].map(startManager));
  });

  afterAll(async () => {
    await Promise.all([...managers.keys()].map((identity) => end(identity, "SIGTERM")));
    await cluster.stop();
  });

  it("fail over to a standby when the leader stops, and again when the next leader is killed", async () => {
    const first = await holder();
    expect(first).toBe("controller-manager-1");
    await end(first, "SIGTERM");
    const second = await waitForNewLeader(first, 2);
    expect(["a", "b"]).toContain(second);
    await end(second, "SIGKILL");
    const third = await waitForNewLeader(second, 3);
    expect(third).not.toBe(second);
  });
});
