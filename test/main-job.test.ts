/**
 * The main job with real processes: `sagong start` runs three store members, the store's leader is
 * killed, and a deployment rolls out. This test uses only Sagong's own clients.
 * kubernetes/cluster.test.ts goes further with kubectl and etcdctl.
 */
import { connectCluster, connectStore, type StoreClient } from "@sagong/orchestrator/client";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import "./support/keep-logs.js";
import { LocalCluster } from "./support/local-cluster.js";
import { run } from "./support/tools.js";
import { retryUntil } from "./support/until.js";

const LIMIT_MS = 120_000;
const PORT_OFFSETS = [3_300, 4_300, 5_300, 6_300, 7_300, 8_300];
const REPLICAS = 3;

const cluster = new LocalCluster(0);

describe("sagong start", { timeout: 2 * LIMIT_MS }, () => {
  beforeAll(startOnFreePorts, 2 * LIMIT_MS);
  afterAll(() => cluster.stop(), LIMIT_MS);

  it("keeps its data and finishes a rollout when the store's leader is killed", async () => {
    const members = cluster.endpoints.map((endpoint) => connectStore({ endpoints: [endpoint] }));
    const client = connectCluster({ kubeconfig: cluster.kubeconfig });
    onTestFinished(async () => {
      await Promise.all([client, ...members].map((one) => one.close()));
    });
    const expectRollout = (version: string): Promise<void> =>
      retryUntil(`all pods run ${version}`, LIMIT_MS, async () => {
        const pods = await client.pods.list();
        const logs = await Promise.all(
          pods.map(({ metadata }) => client.logs(`pod/${metadata.name}`)),
        );
        expect(logs).toEqual(Array.from({ length: REPLICAS }, () => `${version}\n`));
        const deployment = await client.deployments.get("web");
        expect(deployment.status).toMatchObject({
          observedGeneration: deployment.metadata.generation,
          replicas: REPLICAS,
          updatedReplicas: REPLICAS,
          availableReplicas: REPLICAS,
        });
      });

    await client.apply(deploymentOf("v1"));
    await expectRollout("v1");
    const leader = await findLeader(members);
    await members[leader.index]?.put("before", "acknowledged");

    await client.apply(deploymentOf("v2"));
    process.kill(await memberPid(leader.index), "SIGKILL");

    const survivor = members[(leader.index + 1) % members.length];
    await retryUntil("a put is acknowledged", LIMIT_MS, async () => survivor?.put("after", "too"));
    await expectRollout("v2");
    // The killed member is restarted, and catches up.
    await retryUntil("all members have both keys", LIMIT_MS, async () => {
      for (const member of members) {
        expect([await member.get("before"), await member.get("after")]).toEqual([
          "acknowledged",
          "too",
        ]);
      }
    });
    expect((await findLeader(members)).term).toBeGreaterThan(leader.term);
  });

  it("stops with exit code 0 on Ctrl-C", async () => {
    expect(await cluster.interrupt()).toBe(0);
  });
});

async function startOnFreePorts(): Promise<void> {
  for (const offset of PORT_OFFSETS) {
    cluster.setPortOffset(offset);
    try {
      return await cluster.start();
    } catch (error) {
      if (!cluster.said.includes("in use") || offset === PORT_OFFSETS.at(-1)) throw error;
    }
  }
}

function deploymentOf(version: string): string {
  return `
    apiVersion: apps/v1
    kind: Deployment
    metadata: { name: web }
    spec:
      replicas: ${REPLICAS}
      selector: { matchLabels: { app: web } }
      template:
        metadata: { labels: { app: web } }
        spec:
          containers:
            - { name: web, image: none, command: [sh, -c, "echo ${version}; exec sleep 3600"] }
  `;
}

function findLeader(members: readonly StoreClient[]): Promise<{ index: number; term: number }> {
  return retryUntil("the three members have one leader", LIMIT_MS, async () => {
    const statuses = await Promise.all(members.map((member) => member.admin.status()));
    expect(statuses.filter(({ isLeader }) => isLeader)).toHaveLength(1);
    const index = statuses.findIndex(({ isLeader }) => isLeader);
    return { index, term: statuses[index]?.term ?? 0 };
  });
}

/** Asks `ps`, because macOS has no /proc. */
async function memberPid(index: number): Promise<number> {
  const { stdout } = await run("ps", ["-A", "-ww", "-o", "pid=,args="]);
  const lines = stdout
    .split("\n")
    .filter((line) => line.includes(cluster.dataDir))
    .filter((line) => line.includes(` store --name=store-${index + 1} `));
  expect(lines).toHaveLength(1);
  return Number.parseInt(lines[0] ?? "");
}
