/** The main job: the store's leader is killed during a rollout. It uses only Sagong's own clients. */
import assert from "node:assert/strict";
import { connectCluster, connectStore, type StoreClient } from "@sagong/orchestrator/client";
import type { LocalCluster } from "./local-cluster.ts";
import { run } from "./tools.ts";
import { retryUntil } from "./until.ts";

const LIMIT_MS = 120_000;
const PORT_OFFSETS = [3_300, 4_300, 5_300, 6_300, 7_300, 8_300];
const REPLICAS = 3;

type RunningCluster = Pick<LocalCluster, "dataDir" | "endpoints" | "kubeconfig">;

/** Rejects unless the running cluster keeps its data and finishes the rollout. */
export async function runMainJob(cluster: RunningCluster, image: string = "none"): Promise<void> {
  const members = cluster.endpoints.map((endpoint) => connectStore({ endpoints: [endpoint] }));
  const client = connectCluster({ kubeconfig: cluster.kubeconfig });
  const expectRollout = (version: string): Promise<void> =>
    retryUntil(`all pods run ${version}`, LIMIT_MS, async () => {
      const pods = await client.pods.list();
      const logs = await Promise.all(
        pods.map(({ metadata }) => client.logs(`pod/${metadata.name}`)),
      );
      assert.deepEqual(
        logs,
        Array.from({ length: REPLICAS }, () => `${version}\n`),
      );
      const { metadata, status } = await client.deployments.get("web");
      assert.equal(status?.observedGeneration, metadata.generation);
      for (const field of ["replicas", "updatedReplicas", "availableReplicas"] as const)
        assert.equal(status?.[field], REPLICAS);
    });

  try {
    await client.apply(deploymentOf("v1", image));
    await expectRollout("v1");
    const leader = await findLeader(members);
    await members[leader.index]?.put("before", "acknowledged");

    await client.apply(deploymentOf("v2", image));
    process.kill(await memberPid(cluster, leader.index), "SIGKILL");

    const survivor = members[(leader.index + 1) % members.length];
    await retryUntil("a put is acknowledged", LIMIT_MS, async () => survivor?.put("after", "too"));
    await expectRollout("v2");
    // The killed member is restarted, and catches up.
    await retryUntil("all members have both keys", LIMIT_MS, async () => {
      for (const member of members) {
        assert.equal(await member.get("before"), "acknowledged");
        assert.equal(await member.get("after"), "too");
      }
    });
    assert.ok((await findLeader(members)).term > leader.term, "expected a new term");
  } finally {
    await Promise.all([client, ...members].map((one) => one.close()));
  }
}

export async function startOnFreePorts(cluster: LocalCluster): Promise<void> {
  for (const offset of PORT_OFFSETS) {
    cluster.setPortOffset(offset);
    try {
      return await cluster.start();
    } catch (error) {
      if (!cluster.said.includes("in use") || offset === PORT_OFFSETS.at(-1)) throw error;
    }
  }
}

function deploymentOf(version: string, image: string): string {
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
          terminationGracePeriodSeconds: 1
          containers:
            - { name: web, image: "${image}", command: [sh, -c, "echo ${version}; exec sleep 3600"] }
  `;
}

function findLeader(members: readonly StoreClient[]): Promise<{ index: number; term: number }> {
  return retryUntil("the three members have one leader", LIMIT_MS, async () => {
    const statuses = await Promise.all(members.map((member) => member.admin.status()));
    assert.equal(statuses.filter(({ isLeader }) => isLeader).length, 1);
    const index = statuses.findIndex(({ isLeader }) => isLeader);
    return { index, term: statuses[index]?.term ?? 0 };
  });
}

/** Asks `ps`, because macOS has no /proc. */
async function memberPid(cluster: RunningCluster, index: number): Promise<number> {
  const { stdout } = await run("ps", ["-A", "-ww", "-o", "pid=,args="]);
  const lines = stdout
    .split("\n")
    .filter((line) => line.includes(cluster.dataDir))
    .filter((line) => line.includes(` store --name=store-${index + 1} `));
  assert.equal(lines.length, 1);
  return Number.parseInt(lines[0] ?? "");
}
