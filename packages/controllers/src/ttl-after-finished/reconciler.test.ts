import { JOBS } from "@sagong/api";
import type { Job } from "@sagong/api/gen/batch-v1";
import { timeText } from "@sagong/api/meta";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, describe, expect, it } from "vitest";
import { TtlAfterFinishedController } from "./reconciler.ts";

let cluster: ControllerCluster;
afterEach(() => cluster.close());

const open = async (): Promise<void> => {
  cluster = await openControllerCluster({
    controllers: (context) => [new TtlAfterFinishedController(context)],
  });
};

async function createFinishedJob(name: string, ttlSecondsAfterFinished?: number): Promise<Job> {
  const key = { namespace: "default", name };
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] } };
  await cluster.client.create(JOBS, { metadata: key, spec: { template, ttlSecondsAfterFinished } });
  const now = timeText(cluster.clock.wallMs());
  const conditions = ["FailureTarget", "Failed"].map((type) => ({
    type,
    status: "True",
    lastTransitionTime: now,
  }));
  const status = { startTime: now, conditions };
  return cluster.client.patch(JOBS, key, { status }, { type: "merge", subresource: "status" });
}

/** Names of the jobs that are not terminating. A deleted job remains until its pods are gone. */
async function listActiveJobNames(): Promise<(string | undefined)[]> {
  const { items } = await cluster.client.list(JOBS);
  return items
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .map(({ metadata }) => metadata.name);
}

describe("TtlAfterFinishedController", () => {
  it("deletes a finished job after its TTL, and keeps jobs without a TTL", async () => {
    await open();
    await createFinishedJob("kept");
    await createFinishedJob("soon", 10);
    await createFinishedJob("later", 20);
    await cluster.elapse(9_000);
    expect(await listActiveJobNames()).toEqual(["kept", "later", "soon"]);
    await cluster.elapse(1_000);
    expect(await listActiveJobNames()).toEqual(["kept", "later"]);
    await cluster.elapse(10_000);
    expect(await listActiveJobNames()).toEqual(["kept"]);
  });

  it("honours a TTL that is set or changed after the job has finished", async () => {
    await open();
    const { metadata } = await createFinishedJob("job", 10);
    await cluster.elapse(5_000);
    const key = { namespace: "default", name: "job" };
    const change = { metadata: { uid: metadata.uid }, spec: { ttlSecondsAfterFinished: 100 } };
    await cluster.client.patch(JOBS, key, change, { type: "merge" });
    await cluster.elapse(90_000);
    expect(await listActiveJobNames()).toEqual(["job"]);
    await cluster.elapse(10_000);
    expect(await listActiveJobNames()).toEqual([]);
  });
});
