/**
 * A workload without traffic scales to zero replicas. Its next client gets an answer instead of an
 * error.
 */
import { startCluster } from "@sagong/orchestrator/testing";
import { expect, it } from "vitest";
import { retryUntil } from "../support/until.ts";

const LIMIT_MS = 100_000;

const WEB = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: main
          image: none
          command: [node, -e, "require('http').createServer((_, answer) => answer.end('hello')).listen(8080, process.env.POD_IP)"]
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 8099, targetPort: 8080 }] }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: web, annotations: { sagong.dev/idle-timeout: 10s } }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }
  minReplicas: 0
  maxReplicas: 1
`;

it("an idle workload stops, and starts again for its first clients", async () => {
  const cluster = await startCluster({ services: true });
  try {
    await cluster.apply(WEB);
    const { spec } = await cluster.client.services.get("web");
    const ask = async (): Promise<string> =>
      (await fetch(`http://${spec?.clusterIP}:8099`, { headers: { connection: "close" } })).text();
    for (const round of [1, 2]) {
      await retryUntil(`the workload is idle, round ${round}`, LIMIT_MS, async () => {
        const deployment = await cluster.client.deployments.get("web");
        expect(deployment.status?.replicas ?? 0).toBe(0);
        expect(deployment.spec?.replicas).toBe(0);
      });
      expect(await Promise.all([ask(), ask(), ask()])).toEqual(["hello", "hello", "hello"]);
    }
  } finally {
    await cluster.stop();
  }
});
