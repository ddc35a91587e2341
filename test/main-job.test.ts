/**
 * The main job with real processes: `sagong start` runs three store members, the store's leader is
 * killed, and a deployment rolls out. This test uses only Sagong's own clients.
 * kubernetes/cluster.test.ts goes further with kubectl and etcdctl.
 */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import "./support/keep-logs.ts";
import { LocalCluster } from "./support/local-cluster.ts";
import { runMainJob, startOnFreePorts } from "./support/main-job.ts";

const LIMIT_MS = 120_000;

const cluster = new LocalCluster(0).withDefaultNetwork();

describe("sagong start", { timeout: 2 * LIMIT_MS }, () => {
  beforeAll(() => startOnFreePorts(cluster), 2 * LIMIT_MS);
  afterAll(() => cluster.stop(), LIMIT_MS);

  it("shows version and commit in --version, the store's status and the nodes", async () => {
    const version = await cluster.sagong(["--version"]);
    const [, number, commit] =
      /^sagong (\S+) \(Kubernetes \S+ etcd API \S+\) commit (\w{9})\n$/.exec(version.stdout) ?? [];
    const status = await cluster.sagong([
      "kv",
      "status",
      "-w",
      "json",
      `--endpoints=${cluster.endpoints[0]}`,
    ]);
    expect(JSON.parse(status.stdout)[0].Status).toMatchObject({
      version: "3.6.0",
      sagongVersion: `${number}+${commit}`,
    });
    expect((await cluster.sagong(["get", "nodes"])).stdout).toContain(
      `+sagong.${number}.${commit}\n`,
    );
  });

  it("keeps its data and finishes a rollout when the store's leader is killed", async () => {
    await expect(runMainJob(cluster)).resolves.toBeUndefined();
  });

  it("stops with exit code 0 on Ctrl-C", async () => {
    expect(await cluster.interrupt()).toBe(0);
  });
});
