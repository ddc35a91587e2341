/** A cluster of `startCluster({ members: 3 })` whose store loses its leader. */
import { startCluster } from "@sagong/orchestrator/testing";
import { expect, it, vi } from "vitest";

const PATIENT = { timeoutMs: 60_000 };

it("rolls out, and keeps its watches, after the leader is killed, isolated or paused", async () => {
  await using cluster = await startCluster({ members: 3, nodes: 0, simulatedNodes: 1 });
  await using pods = await cluster.client.pods.informer();
  // The API server watches at the leader.
  for (const fault of ["isolate", "kill", "pause"] as const) {
    await (await cluster.leader())[fault]();
    await cluster.leader();
    // The first write may still go to the old leader.
    await vi.waitFor(() => cluster.apply(deploymentOf(fault)), { timeout: PATIENT.timeoutMs });
    await cluster.ready("deployment/web", PATIENT);
    await vi.waitFor(() =>
      expect(pods.list().map(({ spec }) => spec?.containers[0]?.image)).toEqual([fault]),
    );
    await cluster.heal();
  }
  await expect(cluster.store.count({ prefix: "/registry/" })).rejects.toThrow("permission denied");

  const [first, second] = cluster.members;
  await Promise.all([first?.kill(), second?.pause()]);
  await cluster.stop();
  expect(cluster.members.map(({ pid }) => pid)).toEqual([undefined, undefined, undefined]);
}, 180_000);

function deploymentOf(image: string): string {
  return `
    apiVersion: apps/v1
    kind: Deployment
    metadata: { name: web }
    spec:
      selector: { matchLabels: { app: web } }
      template:
        metadata: { labels: { app: web } }
        spec: { containers: [{ name: main, image: ${image} }] }
  `;
}
