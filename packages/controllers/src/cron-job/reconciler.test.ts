import { ApiError, CRON_JOBS, JOBS } from "@sagong/api";
import type { CronJob, CronJobSpec, Job } from "@sagong/api/gen/batch-v1";
import type { ObjectClient } from "@sagong/client";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, describe, expect, it } from "vitest";
import { JobController } from "../job/reconciler.ts";
import { createUnreliableClient, type UnreliableClient } from "../testing/unreliable-client.ts";
import { CronJobController } from "./reconciler.ts";

let cluster: ControllerCluster;
afterEach(() => cluster.close());

async function openCluster(through?: (client: ObjectClient) => ObjectClient): Promise<void> {
  cluster = await openControllerCluster({
    controllers: (context, events) => [
      new CronJobController(context, events),
      new JobController(context, events),
    ],
    ...(through ? { through } : {}),
  });
}

const KEY = { namespace: "default", name: "sum" };
const MINUTE_MS = 60_000;

function createCronJob(spec: Partial<CronJobSpec> = {}): Promise<CronJob> {
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] } };
  return cluster.client.create(CRON_JOBS, {
    metadata: KEY,
    spec: { schedule: "* * * * *", jobTemplate: { spec: { template } }, ...spec },
  });
}

const getCronJob = (): Promise<CronJob> => cluster.client.get(CRON_JOBS, KEY);
const listJobs = async (): Promise<readonly Job[]> => (await cluster.client.list(JOBS)).items;
const countCreatedJobs = async (): Promise<number> =>
  (await cluster.events()).filter((one) => one.startsWith("SuccessfulCreate: Created job")).length;

describe("CronJobController", () => {
  it("creates a job each minute, and reports active jobs and the last schedule time", async () => {
    await openCluster();
    await createCronJob();
    await cluster.elapse(2.5 * MINUTE_MS);
    const names = (await listJobs()).map(({ metadata }) => metadata.name);
    expect(names).toHaveLength(2);
    const { status } = await getCronJob();
    expect(status?.active?.map(({ name }) => name)).toEqual(names);
    expect(status?.lastScheduleTime).toBe("2026-01-01T00:02:00Z");
  });

  it("creates no duplicate job when its status update fails", async () => {
    let link: UnreliableClient | undefined;
    await openCluster((client) => (link = createUnreliableClient(client)));
    await createCronJob({ schedule: "1 0 * * *" });
    await cluster.elapse(10_000);
    link?.hold(JOBS);
    link?.refuse("patch", CRON_JOBS, new ApiError("Conflict", "it was changed"));
    await cluster.elapse(MINUTE_MS);
    link?.release();
    await cluster.elapse(MINUTE_MS);
    expect([(await listJobs()).length, await countCreatedJobs()]).toEqual([1, 1]);
    expect((await getCronJob()).status?.active).toHaveLength(1);
  });

  it("deletes the running job if the concurrency policy is Replace", async () => {
    await openCluster();
    await createCronJob({ concurrencyPolicy: "Replace" });
    await cluster.elapse(2.5 * MINUTE_MS);
    expect((await listJobs()).length).toBe(1);
    expect(await countCreatedJobs()).toBe(2);
    expect((await getCronJob()).status?.active).toHaveLength(1);
  });

  it("waits for the next scheduled time after the schedule changes", async () => {
    await openCluster();
    await createCronJob({ schedule: "0 12 * * *" });
    await cluster.elapse(5.5 * MINUTE_MS);
    await cluster.client.patch(
      CRON_JOBS,
      KEY,
      { spec: { schedule: "*/5 * * * *" } },
      { type: "merge" },
    );
    await cluster.elapse(MINUTE_MS);
    expect(await listJobs()).toEqual([]);
    await cluster.elapse(4 * MINUTE_MS);
    expect(await listJobs()).toHaveLength(1);
  });
});
