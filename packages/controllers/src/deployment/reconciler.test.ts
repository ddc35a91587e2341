import { DEPLOYMENTS, keyOf, PODS, REPLICA_SETS } from "@sagong/api";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { ReplicaSetController } from "../replica-set/reconciler.ts";
import { createUnreliableClient, type UnreliableClient } from "../testing/unreliable-client.ts";
import { nameOf } from "./new-replica-set.ts";
import { DeploymentController } from "./reconciler.ts";

let cluster: ControllerCluster;
let server: UnreliableClient;
beforeEach(async () => {
  cluster = await openControllerCluster({
    through: (client) => (server = createUnreliableClient(client)),
    controllers: (context, events) => [
      new DeploymentController(context, events),
      new ReplicaSetController(context, events),
    ],
  });
});
afterEach(() => cluster.close());

const KEY = { namespace: "default", name: "web" };

function deployment(spec: Partial<NonNullable<Deployment["spec"]>> = {}): Deployment {
  return {
    metadata: { ...KEY, annotations: { "kubernetes.io/change-cause": "first" } },
    spec: {
      replicas: 3,
      selector: { matchLabels: { app: "web" } },
      template: template("v1"),
      ...spec,
    },
  };
}

const template = (image: string) => ({
  metadata: { labels: { app: "web" } },
  spec: { containers: [{ name: "c", image }] },
});

const change = (spec: object): Promise<Deployment> =>
  cluster.client.patch(DEPLOYMENTS, KEY, { spec }, { type: "merge" });
const rollOutImage = (image: string): Promise<Deployment> => change({ template: template(image) });
const getDeployment = (): Promise<Deployment> => cluster.client.get(DEPLOYMENTS, KEY);
const listReplicaSets = async (): Promise<readonly ReplicaSet[]> =>
  (await cluster.client.list(REPLICA_SETS, { namespace: "default" })).items;

const imageOf = ({ spec }: Pod): string => spec?.containers[0]?.image ?? "";
const isGoing = ({ metadata }: Pod): boolean => metadata.deletionTimestamp !== undefined;
const listActivePods = async (): Promise<Pod[]> =>
  (await cluster.pods()).filter((pod) => !isGoing(pod));
const reasonOf = async (): Promise<string | undefined> =>
  (await getDeployment()).status?.conditions?.find(({ type }) => type === "Progressing")?.reason;

/** Simulates the nodes until the rollout is complete. Returns the images at each step. */
async function rollOut(): Promise<string[][]> {
  const steps: string[][] = [];
  for (;;) {
    await cluster.elapse(20);
    const pods = await listActivePods();
    steps.push(pods.map(imageOf));
    expect(pods.length).toBeLessThanOrEqual(4);
    const running = pods.filter(({ status }) => status?.phase === "Running");
    expect(running.length).toBeGreaterThanOrEqual(3);
    if ((await reasonOf()) === "NewReplicaSetAvailable" && steps.length > 1) return steps;
    expect(steps.length).toBeLessThan(30);
    await cluster.markPodsReady();
    await cluster.finish();
  }
}

/** The deployment with the defaults that the server adds to the manifest. */
const deploymentWithDefaults = (): Promise<Deployment> =>
  cluster.client.create(DEPLOYMENTS, deployment(), { dryRun: true });

async function createDeployment(
  spec: Partial<NonNullable<Deployment["spec"]>> = {},
): Promise<void> {
  await cluster.client.create(DEPLOYMENTS, deployment(spec));
  await cluster.elapse(100);
  await cluster.markPodsReady();
  await cluster.elapse(100);
}

describe("DeploymentController", () => {
  it("creates a replica set with the template's hash, and completes the rollout", async () => {
    await createDeployment();
    expect((await cluster.pods()).map(imageOf)).toEqual(["v1", "v1", "v1"]);
    const [only] = await listReplicaSets();
    const { name, hash } = nameOf(await getDeployment());
    expect(only?.metadata).toMatchObject({
      name,
      labels: { app: "web", "pod-template-hash": hash },
      annotations: {
        "deployment.kubernetes.io/revision": "1",
        "kubernetes.io/change-cause": "first",
      },
    });
    expect(only?.spec?.selector.matchLabels).toEqual({ app: "web", "pod-template-hash": hash });
    expect(await getDeployment()).toMatchObject({
      metadata: { annotations: { "deployment.kubernetes.io/revision": "1" } },
      status: { replicas: 3, updatedReplicas: 3, availableReplicas: 3, observedGeneration: 1 },
    });
    expect(await reasonOf()).toBe("NewReplicaSetAvailable");
    expect(await cluster.events()).toContain(
      `ScalingReplicaSet: Scaled up replica set ${name} from 0 to 3`,
    );
  });

  it("rolls out a new template in steps, and rolls back as a new revision", async () => {
    await createDeployment({ strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } });
    await rollOutImage("v2");
    const steps = await rollOut();
    expect(steps.length).toBeGreaterThan(3); // One pod at a time.
    expect(steps.at(-1)).toEqual(["v2", "v2", "v2"]);
    expect((await getDeployment()).metadata.annotations).toMatchObject({
      "deployment.kubernetes.io/revision": "2",
    });
    await rollOutImage("v1");
    await rollOut();
    const revisions = (await listReplicaSets()).map(({ metadata, spec }) => [
      spec?.template?.spec?.containers[0]?.image,
      spec?.replicas,
      metadata.annotations?.["deployment.kubernetes.io/revision"],
      metadata.annotations?.["deployment.kubernetes.io/revision-history"],
    ]);
    expect(new Set(revisions)).toEqual(
      new Set([
        ["v1", 3, "3", "1"],
        ["v2", 0, "2", undefined],
      ]),
    );
  });

  it("Recreate creates no new pod until the last old one has terminated", async () => {
    await createDeployment({ strategy: { type: "Recreate" } });
    await rollOutImage("v2");
    await cluster.elapse(5_000);
    expect((await cluster.pods()).map((pod) => [imageOf(pod), isGoing(pod)])).toEqual([
      ["v1", true],
      ["v1", true],
      ["v1", true],
    ]);
    const [first, ...others] = await cluster.pods();
    for (const pod of others) {
      await cluster.client.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0 });
    }
    await cluster.elapse(5_000);
    expect(await listActivePods()).toEqual([]);
    if (first) await cluster.client.delete(PODS, keyOf(first), { gracePeriodSeconds: 0 });
    await cluster.elapse(100);
    expect((await listActivePods()).map(imageOf)).toEqual(["v2", "v2", "v2"]);
  });

  it("scales while it is paused, but does not roll out a new template", async () => {
    await createDeployment();
    await change({ paused: true, template: template("v2"), replicas: 4 });
    await cluster.elapse(1_000);
    expect((await listActivePods()).map(imageOf)).toEqual(["v1", "v1", "v1", "v1"]);
    expect(await reasonOf()).toBe("DeploymentPaused");
    await change({ paused: false });
    await cluster.elapse(100);
    expect((await listReplicaSets()).length).toBe(2);
  });

  it("scales the old and new replica sets of a stuck rollout, then continues the rollout", async () => {
    await createDeployment({
      replicas: 4,
      strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } },
    });
    await rollOutImage("broken");
    await cluster.elapse(100);
    const count = async (image: string): Promise<number> =>
      (await listActivePods()).filter((pod) => imageOf(pod) === image).length;
    expect([await count("v1"), await count("broken")]).toEqual([3, 2]);
    await change({ replicas: 8 });
    await cluster.elapse(100);
    // Scaling from 5 to 9 pods in total turns the sizes 3 and 2 into 5 and 4.
    expect([await count("v1"), await count("broken")]).toEqual([5, 4]);
  });

  it("reports a rollout that exceeds its progress deadline", async () => {
    await createDeployment({ progressDeadlineSeconds: 30 });
    await rollOutImage("broken");
    await cluster.elapse(25_000);
    expect(await reasonOf()).toBe("ReplicaSetUpdated");
    await cluster.elapse(10_000);
    expect(await reasonOf()).toBe("ProgressDeadlineExceeded");
  });

  it("adopts a matching replica set together with its pods", async () => {
    const labels = { app: "web", "pod-template-hash": "orphan" };
    await cluster.client.create(REPLICA_SETS, {
      metadata: { namespace: "default", name: "orphan", labels },
      spec: {
        replicas: 3,
        selector: { matchLabels: labels },
        template: { ...template("v1"), metadata: { labels } },
      },
    });
    await cluster.elapse(100);
    await createDeployment();
    const [only, ...others] = await listReplicaSets();
    expect(others).toEqual([]);
    expect(only?.metadata.ownerReferences).toMatchObject([{ kind: "Deployment", name: "web" }]);
    expect(await listActivePods()).toHaveLength(3);
  });

  it("picks another replica set name after a name collision", async () => {
    const { name } = nameOf(await deploymentWithDefaults());
    await cluster.client.create(REPLICA_SETS, {
      metadata: { namespace: "default", name },
      spec: {
        replicas: 0,
        selector: { matchLabels: { app: "other" } },
        template: { ...template("v1"), metadata: { labels: { app: "other" } } },
      },
    });
    await createDeployment();
    expect(await getDeployment()).toMatchObject({
      status: { collisionCount: 1, availableReplicas: 3 },
    });
    const names = (await listReplicaSets()).map(({ metadata }) => metadata.name);
    expect(names).toHaveLength(2);
    expect(names).toContain(name);
  });
});

it.each([DEPLOYMENTS, REPLICA_SETS])(
  "repeats no status while the informer of $resource is late",
  async (resource) => {
    await cluster.client.create(DEPLOYMENTS, deployment());
    await cluster.elapse(20);
    server.hold(resource);
    await cluster.markPodsReady();
    const patch = vi.spyOn(server, "patch");
    const metadata = { annotations: { touched: "true" } };
    for (const one of await listReplicaSets())
      await cluster.client.patch(REPLICA_SETS, keyOf(one), { metadata }, { type: "merge" });
    for (const one of await cluster.pods())
      await cluster.client.patch(PODS, keyOf(one), { metadata }, { type: "merge" });
    await cluster.elapse(20);
    expect(patch).not.toHaveBeenCalled();
  },
);
