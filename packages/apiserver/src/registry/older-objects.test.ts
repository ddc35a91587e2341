/**
 * Tests with objects from the first release, which stored them as the client sent them and put
 * defaults in other places.
 */
import { DEPLOYMENTS, NAMESPACES, PODS, REPLICA_SETS } from "@sagong/api";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import type { Pod, PodSpec } from "@sagong/api/gen/core-v1";
import { realClock } from "@sagong/base/real";
import { hasTemplateOf } from "@sagong/controllers";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it } from "vitest";

const LABELS = { app: "web" };
const TYPED: PodSpec = {
  containers: [
    {
      name: "main",
      image: "web:1",
      resources: { requests: { cpu: "1000m", memory: "1024Mi" } },
      lifecycle: { preStop: { httpGet: { port: 80 } } },
    },
  ],
};
const STORED: PodSpec = {
  restartPolicy: "Always",
  dnsPolicy: "ClusterFirst",
  terminationGracePeriodSeconds: 30,
  schedulerName: "default-scheduler",
  enableServiceLinks: true,
  securityContext: {},
  containers: TYPED.containers.map((container) => ({
    ...container,
    terminationMessagePath: "/dev/termination-log",
    terminationMessagePolicy: "File",
    imagePullPolicy: "IfNotPresent",
  })),
};
/** Admission adds these to pods, but not to templates. */
const tolerations = ["not-ready", "unreachable"].map((condition) => ({
  key: `node.kubernetes.io/${condition}`,
  operator: "Exists",
  effect: "NoExecute",
  tolerationSeconds: 300,
}));
const template = (spec: PodSpec) => ({ metadata: { labels: LABELS }, spec });
const metadata = { namespace: "default", name: "web", uid: "u", generation: 1 };

let cluster: MemoryCluster;
beforeEach(async () => {
  cluster = await openMemoryCluster({ clock: realClock() });
});
afterEach(() => cluster.close());

describe("after an upgrade", () => {
  it("a reapplied deployment keeps its replica set and its running pods", async () => {
    const { storage, client } = cluster;
    const selector = { matchLabels: LABELS };
    const deployment: Deployment = { metadata, spec: { selector, template: template(STORED) } };
    const replicaSet: ReplicaSet = { metadata, spec: { selector, template: template(STORED) } };
    await storage.create("/deployments/default/web", deployment);
    await storage.create("/replicasets/default/web", replicaSet);
    const manifest = {
      metadata: { namespace: "default", name: "web" },
      spec: { selector, template: template(TYPED) },
    };
    const sent = await client.update(DEPLOYMENTS, manifest);
    const [container] = sent.spec?.template.spec?.containers ?? [];
    expect(container?.resources?.requests).toEqual({ cpu: "1", memory: "1Gi" });
    const known = await client.get(REPLICA_SETS, { namespace: "default", name: "web" });
    expect(hasTemplateOf(sent, known)).toBe(true);
  });

  it("a pod can still be labelled and have its finalizers removed", async () => {
    const { storage, client } = cluster;
    const held = { ...metadata, finalizers: ["example.com/hold"] };
    const pod: Pod = { metadata: held, spec: { ...STORED, tolerations } };
    await storage.create("/pods/default/web", pod);
    const key = { namespace: "default", name: "web" };
    const patch = { metadata: { labels: LABELS, finalizers: null } };
    const changed = await client.patch(PODS, key, patch, { type: "merge" });
    expect(changed.metadata).toMatchObject({ labels: LABELS, generation: 1 });
    expect(changed.metadata.finalizers).toBeUndefined();
  });

  it("a pod that violates the current rules still accepts updates, status updates and deletion", async () => {
    const { storage, client } = cluster;
    const [main] = TYPED.containers;
    const livenessProbe = { exec: { command: ["true"] }, successThreshold: 2 };
    const containers = [{ ...main, name: "Main_1", image: " web", livenessProbe }];
    const pod: Pod = { metadata: { ...metadata, finalizers: ["hold"] }, spec: { containers } };
    await storage.create("/pods/default/web", pod);
    const key = { namespace: "default", name: "web" };
    const labelled = await client.patch(
      PODS,
      key,
      { metadata: { labels: LABELS } },
      { type: "merge" },
    );
    const status = { phase: "Running" };
    const reported = await client.update(PODS, { ...labelled, status }, { subresource: "status" });
    expect(reported.status?.phase).toBe("Running");
    const released = await client.patch(
      PODS,
      key,
      { metadata: { finalizers: null } },
      { type: "merge" },
    );
    expect(released.metadata.finalizers).toBeUndefined();
  });

  it("a namespace that was stored without its finalizer still waits for its contents on deletion", async () => {
    await cluster.storage.create("/namespaces/full", { metadata: { name: "full" } });
    await cluster.client.delete(NAMESPACES, { name: "full" });
    const { status, spec } = await cluster.client.get(NAMESPACES, { name: "full" });
    expect([status?.phase, spec?.finalizers]).toEqual(["Terminating", ["kubernetes"]]);
  });
});
