import { DEPLOYMENTS, REPLICA_SETS } from "@sagong/api";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ReplicaSetController } from "../replica-set/reconciler.ts";
import { createUnreliableClient, type UnreliableClient } from "../testing/unreliable-client.ts";
import { DeploymentController } from "./reconciler.ts";

let cluster: ControllerCluster;
let link: UnreliableClient;
beforeEach(async () => {
  cluster = await openControllerCluster({
    controllers: (context, events) => [
      new DeploymentController(context, events),
      new ReplicaSetController(context, events),
    ],
    through: (client) => (link = createUnreliableClient(client)),
  });
  await cluster.client.create(DEPLOYMENTS, deployment("v1"));
  await cluster.elapse(100);
  await cluster.markPodsReady();
  await cluster.elapse(100);
});
afterEach(async () => {
  link.release();
  await cluster.close();
});

const KEY = { namespace: "default", name: "web" };

function deployment(image: string): Deployment {
  return {
    metadata: KEY,
    spec: {
      replicas: 3,
      selector: { matchLabels: { app: "web" } },
      strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
      template: template(image),
    },
  };
}

const template = (image: string) => ({
  metadata: { labels: { app: "web" } },
  spec: { containers: [{ name: "c", image }] },
});

async function rollOutImage(image: string): Promise<void> {
  const patch = { spec: { template: template(image) } };
  await cluster.client.patch(DEPLOYMENTS, KEY, patch, { type: "merge" });
  await cluster.elapse(3_000);
}

async function listSizes(): Promise<number[]> {
  const { items } = await cluster.client.list(REPLICA_SETS, { namespace: "default" });
  return items.map(({ spec }: ReplicaSet) => spec?.replicas ?? 1).toSorted((a, b) => b - a);
}

describe("DeploymentController with a lagging informer", () => {
  it("counts a replica set that it created but the informer has not seen yet", async () => {
    link.hold(REPLICA_SETS);
    await rollOutImage("v2");
    expect(await listSizes()).toEqual([3, 1]);
    await rollOutImage("v3");
    expect(await listSizes()).toEqual([3, 1, 0]);
  });

  it("counts a replica set whose create response was lost", async () => {
    link.hold(REPLICA_SETS);
    link.loseAnswer("create", REPLICA_SETS);
    await rollOutImage("v2");
    await rollOutImage("v3");
    expect(await listSizes()).toEqual([3, 1, 0]);
  });

  it("continues when the informer has caught up with its writes", async () => {
    link.hold(REPLICA_SETS);
    link.loseAnswer("create", REPLICA_SETS);
    await rollOutImage("v2");
    link.release();
    for (let i = 0; i < 8; i++) {
      await cluster.markPodsReady();
      await cluster.elapse(1_000);
      await cluster.finish();
    }
    expect(await listSizes()).toEqual([3, 0]);
  });
});
