import { describe, expect, it } from "vitest";
import type { AnyObject } from "./api.ts";
import { expectLifecycle, expectStatusEndpoint } from "./lifecycle.ts";
import { podSpec } from "./pod-spec.ts";
import { testCluster } from "./test-cluster.ts";

const MINUTE_MS = 60_000;
const ago = (minutes: number): Date => new Date(Date.now() - minutes * MINUTE_MS);
const template = podSpec(undefined, { restartPolicy: "Never" });

const spec = {
  // Runs once a day. The last time was twenty minutes ago.
  schedule: `${ago(20).getUTCMinutes()} ${ago(20).getUTCHours()} * * *`,
  timeZone: "Etc/UTC",
  suspend: true,
  jobTemplate: { spec: { template: { spec: template } } },
};

/** The tests do not wait for the next minute, because the controller catches up on missed times. */
describe.concurrent("cron jobs", () => {
  const cluster = testCluster();

  interface Cron {
    /** Path of the cron job. */
    readonly path: string;
    /** Resumes the cron job, so that the controller sees the missed run. */
    resume(): Promise<void>;
    /** Waits for this number of jobs and returns their names. */
    jobs(count: number): Promise<readonly (string | undefined)[]>;
  }

  /** Creates a suspended cron job that has missed one scheduled run. Its job `first` is running. */
  async function createCron(concurrencyPolicy: string): Promise<Cron> {
    const { api } = cluster;
    const { name: namespace } = await api.namespace();
    const group = `/apis/batch/v1/namespaces/${namespace}`;
    const path = `${group}/cronjobs/often`;
    const { metadata } = await api.create(`${group}/cronjobs`, {
      metadata: { name: "often" },
      spec: { ...spec, concurrencyPolicy },
    });
    const lastScheduleTime = ago(40).toISOString().replace(/\.\d+/, "");
    await api.patch(`${path}/status`, { status: { lastScheduleTime } });
    const owner = { apiVersion: "batch/v1", kind: "CronJob", name: "often", uid: metadata.uid };
    await api.create(`${group}/jobs`, {
      metadata: { name: "first", ownerReferences: [{ ...owner, controller: true }] },
      spec: spec.jobTemplate.spec,
    });
    await api.waitUntil(path, ({ status }) => {
      expect(status).toMatchObject({ active: [{ name: "first" }] });
    });
    return {
      path,
      resume: async () => {
        await api.patch(path, { spec: { suspend: false } });
      },
      jobs: async (count) => {
        const { items } = await api.waitUntil<{ readonly items: readonly AnyObject[] }>(
          `${group}/jobs`,
          (list) => {
            expect(list.items).toHaveLength(count);
          },
        );
        return items.map(({ metadata: { name } }) => name);
      },
    };
  }

  // Kubernetes: CronJob should schedule multiple jobs concurrently
  it("jobs run concurrently with the policy Allow", async () => {
    const cron = await createCron("Allow");
    await cron.resume();
    await cron.jobs(2);
    await cluster.api.waitUntil(cron.path, ({ status }) => {
      expect(status?.["active"]).toHaveLength(2);
    });
  });

  // Kubernetes: CronJob should not schedule jobs when suspended [Slow]
  it("a suspended cron job starts no job until it is resumed", async () => {
    const suspended = await createCron("Allow");
    const other = await createCron("Allow");
    await other.resume();
    await other.jobs(2);
    expect(await suspended.jobs(1)).toEqual(["first"]);
    await suspended.resume();
    await suspended.jobs(2);
  });

  // Kubernetes: CronJob should not schedule new jobs when ForbidConcurrent [Slow]
  it("jobs do not run concurrently with the policy Forbid", async () => {
    const cron = await createCron("Forbid");
    await cron.resume();
    const namespace = cron.path.split("/")[5];
    const events = `/api/v1/namespaces/${namespace}/events?fieldSelector=reason=JobAlreadyActive`;
    await cluster.api.waitUntil<{ readonly items: readonly object[] }>(events, ({ items }) => {
      expect(items).not.toEqual([]);
    });
    expect(await cron.jobs(1)).toEqual(["first"]);
  });

  // Kubernetes: CronJob should replace jobs when ReplaceConcurrent
  it("a new job replaces the old one with the policy Replace", async () => {
    const cron = await createCron("Replace");
    await cron.resume();
    await cluster.api.waitUntilGone(cron.path.replace("cronjobs/often", "jobs/first"));
    await cron.jobs(1);
  });

  // Kubernetes: CronJob should support CronJob API operations
  it("cron jobs support every verb, and have a status", async () => {
    const { name } = await cluster.api.namespace();
    const path = `/apis/batch/v1/namespaces/${name}/cronjobs`;
    await expectLifecycle(cluster.api, {
      path,
      sample: { spec },
      change: { spec: { concurrencyPolicy: "Forbid" } },
    });
    await cluster.api.create(path, { metadata: { name: "status" }, spec });
    await expectStatusEndpoint(cluster.api, `${path}/status`, {
      patch: { lastScheduleTime: "2026-01-01T00:00:00Z" },
      update: { lastScheduleTime: "2026-01-02T00:00:00Z" },
    });
  });
});
