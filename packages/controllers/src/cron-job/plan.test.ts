import type { Stored } from "@sagong/api";
import type { CronJob, CronJobSpec, CronJobStatus, Job } from "@sagong/api/gen/batch-v1";
import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import { planCronJob } from "./plan.ts";

const NOW = Date.parse("2026-01-01T12:00:30Z");
const CREATED = "2026-01-01T11:59:30Z";

function cronJob(spec: Partial<CronJobSpec> = {}, status: CronJobStatus = {}): Stored<CronJob> {
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] } };
  return asStored({
    metadata: { name: "sum", namespace: "default", uid: "cj", creationTimestamp: CREATED },
    spec: { schedule: "* * * * *", jobTemplate: { spec: { template } }, ...spec },
    status,
  });
}

function job(name: string, { end, at }: { end?: string; at?: string } = {}): Stored<Job> {
  return asStored({
    metadata: { name, namespace: "default", uid: name },
    status: {
      startTime: at,
      conditions: end === undefined ? [] : [{ type: end, status: "True" }],
      ...(end === "Complete" ? { completionTime: at } : {}),
    },
  });
}

const plan = (of: Stored<CronJob>, jobs: readonly Stored<Job>[] = [], nowMs = NOW) =>
  planCronJob({ cronJob: of, jobs, nowMs });
const namesOf = (jobs: readonly Job[]) => jobs.map(({ metadata }) => metadata.name);
const MINUTE = Date.parse("2026-01-01T12:00:00Z") / 60_000;

describe("planCronJob()", () => {
  it("creates a job that is named after its scheduled minute", () => {
    const { due, wakeAtMs } = plan(cronJob({ timeZone: "Europe/Berlin" }));
    expect(due?.job.metadata).toMatchObject({
      name: `sum-${MINUTE}`,
      annotations: {
        "batch.kubernetes.io/cronjob-scheduled-timestamp": "2026-01-01T13:00:00+01:00",
      },
      ownerReferences: [{ kind: "CronJob", uid: "cj", controller: true }],
    });
    expect(due?.lastScheduleTime).toBe("2026-01-01T12:00:00Z");
    expect(wakeAtMs).toBe(Date.parse("2026-01-01T12:01:00Z"));
  });

  it.each<[string, Partial<CronJobSpec>, CronJobStatus]>([
    ["a job exists for this scheduled time", {}, { lastScheduleTime: "2026-01-01T12:00:00Z" }],
    ["it was never due", { schedule: "0 13 * * *" }, {}],
    ["it is suspended", { suspend: true }, {}],
    ["the starting deadline has passed", { startingDeadlineSeconds: 29 }, {}],
  ])("creates no job when %s", (_what, spec, status) => {
    expect(plan(cronJob(spec, status)).due).toBeUndefined();
  });

  it("warns about a date that never occurs, but not about a leap day", () => {
    expect(plan(cronJob({ schedule: "0 6 31 4 *" })).notes).toEqual([
      {
        type: "Warning",
        reason: "InvalidSchedule",
        message: "invalid schedule: 0 6 31 4 * : it never occurs",
      },
    ]);
    expect(plan(cronJob({ schedule: "0 6 29 2 *" })).notes).toEqual([]);
  });

  it("runs only the latest missed run, and warns if more than 100 runs were missed", () => {
    const planSince = (lastScheduleTime: string) => plan(cronJob({}, { lastScheduleTime }));
    const some = planSince("2026-01-01T10:20:00Z");
    expect([some.due?.job.metadata.name, some.notes]).toEqual([`sum-${MINUTE}`, []]);
    const many = planSince("2026-01-01T10:19:00Z");
    expect(many.due?.job.metadata.name).toBe(`sum-${MINUTE}`);
    expect(many.notes).toMatchObject([{ type: "Warning", reason: "TooManyMissedTimes" }]);
    const limited = cronJob({ startingDeadlineSeconds: 60 }, { lastScheduleTime: CREATED });
    expect(plan(limited).notes).toEqual([]);
  });

  it("does not catch up on runs from before the schedule was changed", () => {
    const scheduledSinceMs = Date.parse("2026-01-01T12:00:10Z");
    const changed = planCronJob({ cronJob: cronJob(), jobs: [], scheduledSinceMs, nowMs: NOW });
    expect([changed.due, changed.wakeAtMs]).toEqual([undefined, (MINUTE + 1) * 60_000]);
  });

  it.each([
    ["Allow", true, []],
    ["Forbid", false, []],
    ["Replace", true, ["before"]],
  ])(
    "applies the concurrency policy %s to a running job",
    (concurrencyPolicy, isMade, replaced) => {
      const { due, replace } = plan(cronJob({ concurrencyPolicy }), [job("before")]);
      expect([due !== undefined, namesOf(replace)]).toEqual([isMade, replaced]);
    },
  );

  it("keeps the newest finished jobs, up to the history limits", () => {
    const jobs = [1, 2, 3, 4].flatMap((hour) => [
      job(`good${hour}`, { end: "Complete", at: `2026-01-01T0${hour}:00:00Z` }),
      job(`bad${hour}`, { end: "Failed", at: `2026-01-01T0${hour}:00:00Z` }),
    ]);
    const limits = { successfulJobsHistoryLimit: 3, failedJobsHistoryLimit: 1 };
    const { forget, status } = plan(cronJob(limits), jobs);
    expect(namesOf(forget)).toEqual(["good1", "bad1", "bad2", "bad3"]);
    expect(status.lastSuccessfulTime).toBe("2026-01-01T04:00:00Z");
  });

  it("reports active jobs, and records events for completed and missing jobs", () => {
    const active = ["ended", "gone", "running"].map((name) => ({ name, uid: name }));
    const jobs = [job("ended", { end: "Complete", at: CREATED }), job("running"), job("forgotten")];
    const { status, notes } = plan(cronJob({ suspend: true }, { active }), jobs);
    expect(status.active?.map(({ name }) => name)).toEqual(["running", "forgotten"]);
    expect(notes.map(({ message }) => message)).toEqual([
      "Saw completed job: ended, condition: Complete",
      "Active job went missing: gone",
    ]);
  });
});
