import type { Stored } from "@sagong/api";
import type { Job, JobSpec, JobStatus } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import { COMPLETION_INDEX, INDEX_FAILURES, TRACKING } from "./job-pod.ts";
import { planJob } from "./plan.ts";

const NOW = Date.parse("2026-01-01T01:00:00Z");
const HOUR_AGO = timeText(NOW - 3_600_000);

function job(spec: Partial<JobSpec>, status: JobStatus = {}): Job {
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] } };
  return {
    metadata: { name: "sum", namespace: "default", uid: "sum" },
    spec: { parallelism: 1, backoffLimit: 6, template, ...spec },
    status: { startTime: HOUR_AGO, ...status },
  };
}

interface PodOptions {
  readonly phase?: string;
  readonly index?: number;
  readonly failures?: number;
  readonly exitCode?: number;
  readonly restarts?: number;
  readonly condition?: string;
  readonly isGoing?: boolean;
  readonly isReleased?: boolean;
}

function pod(name: string, traits: PodOptions = {}): Stored<Pod> {
  const { phase = "Running", index, failures = 0, exitCode, restarts = 0, condition } = traits;
  const marks = { [COMPLETION_INDEX]: String(index), [INDEX_FAILURES]: String(failures) };
  return asStored({
    metadata: {
      name,
      namespace: "default",
      uid: name,
      creationTimestamp: HOUR_AGO,
      ...(index === undefined ? {} : { annotations: marks }),
      ...(traits.isReleased ? {} : { finalizers: [TRACKING] }),
      ...(traits.isGoing ? { deletionTimestamp: timeText(NOW) } : {}),
    },
    spec: { nodeName: "n", containers: [] },
    status: {
      phase,
      ...(condition === undefined ? {} : { conditions: [{ type: condition, status: "True" }] }),
      containerStatuses: [
        {
          name: "c",
          image: "",
          imageID: "",
          ready: false,
          restartCount: restarts,
          ...(exitCode === undefined ? {} : { state: { terminated: { exitCode } } }),
        },
      ],
    },
  });
}

const NOT_YET = { failures: undefined, nowMs: NOW };
const plan = (of: Job, pods: readonly Stored<Pod>[]) => planJob({ job: of, pods, ...NOT_YET });
const namesOf = (pods: readonly Pod[]) => pods.map(({ metadata }) => metadata.name);
const decision = (of: Job, pods: readonly Stored<Pod>[]): string | undefined => {
  const { type, message } = plan(of, pods).status.conditions?.[0] ?? {};
  return type && `${type}: ${message}`;
};
const INDEXED = { completionMode: "Indexed" } as const;

describe("planJob()", () => {
  it.each<[string, Partial<JobSpec>, PodOptions[], number, number]>([
    ["as many pods as parallelism allows", { completions: 5, parallelism: 3 }, [], 3, 0],
    ["no more pods than completions", { completions: 2, parallelism: 3 }, [{}], 1, 0],
    ["no pods for succeeded completions", { completions: 2 }, [{ phase: "Succeeded" }, {}], 0, 0],
    ["fewer pods when parallelism is lowered", { completions: 5 }, [{}, {}, {}], 0, 2],
    ["no more pods after one success", { parallelism: 3 }, [{ phase: "Succeeded" }, {}], 0, 0],
    ["no pods while it is suspended", { suspend: true, completions: 2 }, [{}], 0, 1],
    ["at most 500 new pods at once", { completions: 900, parallelism: 900 }, [], 500, 0],
    ["no immediate replacement for a deleted pod", { completions: 1 }, [{ isGoing: true }], 0, 0],
  ])("runs %s", (_what, spec, pods, create, remove) => {
    const wanted = plan(
      job(spec),
      pods.map((traits, i) => pod(`p${i}`, traits)),
    );
    expect([wanted.create.length, wanted.remove.length]).toEqual([create, remove]);
  });

  it("waits for a terminating pod to fail if the policy replaces only failed pods", () => {
    const spec = { completions: 1, podReplacementPolicy: "Failed" };
    const waiting = plan(job(spec), [pod("a", { isGoing: true })]);
    expect(waiting).toMatchObject({ create: [], release: [], wakeAtMs: undefined });
    expect(plan(job(spec), [pod("a", { phase: "Failed", isGoing: true })]).release).toHaveLength(1);
  });

  it("deletes duplicate pods of an index, and pods whose index is out of range", () => {
    const pods = [0, 0, 1, 7].map((index, i) => pod(`p${i}`, { index }));
    const { remove, create } = plan(job({ ...INDEXED, completions: 3, parallelism: 3 }), pods);
    expect(namesOf(remove)).toEqual(["p0", "p3"]);
    expect(create).toEqual([]); // The missing index comes in the next step.
  });

  it("starts the lowest indexes that are neither completed nor running", () => {
    const spec = { ...INDEXED, completions: 9, parallelism: 4 };
    const { create } = plan(job(spec, { completedIndexes: "0,2-4" }), [pod("a", { index: 5 })]);
    expect(create.map(({ generateName }) => generateName)).toEqual(["sum-1-", "sum-6-", "sum-7-"]);
  });

  it("records finished pods as uncounted, and counts them after their finalizers are removed", () => {
    const spec = { completions: 3, parallelism: 3 };
    const ended = [pod("a", { phase: "Succeeded" }), pod("b", { phase: "Failed" })];
    const first = plan(job(spec), ended);
    expect(namesOf(first.release)).toEqual(["a", "b"]);
    const named = { succeeded: ["a"], failed: ["b"] };
    expect(first.status.uncountedTerminatedPods).toEqual(named);
    expect([first.status.succeeded, first.status.failed]).toEqual([undefined, undefined]);
    expect(plan(job(spec, first.status), ended).status).toMatchObject({
      uncountedTerminatedPods: named,
    });
    const gone = [pod("a", { phase: "Succeeded", isReleased: true })];
    const next = plan(job(spec, first.status), gone);
    expect(next.status).toMatchObject({ succeeded: 1, failed: 1, uncountedTerminatedPods: {} });
    expect(next.release).toEqual([]);
  });

  it("records at most 500 uncounted pods at a time", () => {
    const pods = Array.from({ length: 700 }, (_, i) => pod(`p${i}`, { phase: "Succeeded" }));
    const spec = { completions: 900, parallelism: 900 };
    const { release, status } = plan(job(spec), pods);
    expect(release).toHaveLength(500);
    expect(status.uncountedTerminatedPods?.succeeded).toHaveLength(500);
  });

  it.each<[string, Partial<JobSpec>, PodOptions[], string | undefined]>([
    [
      "fails when backoffLimit is exceeded",
      { backoffLimit: 0 },
      [{ phase: "Failed" }],
      "FailureTarget: Job has reached the specified backoff limit",
    ],
    [
      "fails when containers restart too often",
      {
        backoffLimit: 2,
        template: { spec: { restartPolicy: "OnFailure", containers: [] } },
      },
      [{ restarts: 2 }],
      "FailureTarget: Job has reached the specified backoff limit",
    ],
    [
      "fails when its deadline has passed",
      { activeDeadlineSeconds: 3_600 },
      [{}],
      "FailureTarget: Job was active longer than specified deadline",
    ],
    ["does not fail before its deadline", { activeDeadlineSeconds: 3_601 }, [{}], undefined],
    [
      "fails when too many indexes have failed",
      { ...INDEXED, completions: 9, backoffLimitPerIndex: 1, maxFailedIndexes: 0 },
      [{ index: 3, phase: "Failed", failures: 1 }],
      "FailureTarget: Job has exceeded the specified maximal number of failed indexes",
    ],
    [
      "fails by a policy for exit codes",
      {
        podFailurePolicy: {
          rules: [
            { action: "Ignore", onExitCodes: { operator: "In", values: [1] } },
            { action: "FailJob", onExitCodes: { operator: "NotIn", values: [1, 2] } },
          ],
        },
      },
      [
        { phase: "Failed", exitCode: 1 },
        { phase: "Failed", exitCode: 42 },
      ],
      "FailureTarget: Container c for pod default/p1 failed with exit code 42 matching FailJob rule at index 1",
    ],
    [
      "fails by a policy for conditions",
      {
        podFailurePolicy: {
          rules: [{ action: "FailJob", onPodConditions: [{ type: "DisruptionTarget" }] }],
        },
      },
      [{ phase: "Failed", condition: "DisruptionTarget" }],
      "FailureTarget: Pod default/p0 has condition DisruptionTarget matching FailJob rule at index 0",
    ],
    [
      "succeeds by its successPolicy",
      {
        ...INDEXED,
        completions: 5,
        successPolicy: { rules: [{ succeededIndexes: "0-1", succeededCount: 1 }] },
      },
      [{ index: 1, phase: "Succeeded" }, { index: 2 }],
      "SuccessCriteriaMet: Matched rules at index 0",
    ],
    [
      "does not succeed by an index that the successPolicy does not name",
      { ...INDEXED, completions: 5, successPolicy: { rules: [{ succeededIndexes: "0-1" }] } },
      [{ index: 1, phase: "Succeeded" }, { index: 2 }],
      undefined,
    ],
  ])("%s", (_what, spec, pods, expected) => {
    const its = pods.map((traits, i) => pod(`p${i}`, traits));
    expect(decision(job({ completions: 1, ...spec }), its)).toBe(expected);
  });

  it("does not count a failure that its policy ignores, and still replaces the pod", () => {
    const rule = { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget" }] };
    const spec = { completions: 1, backoffLimit: 0, podFailurePolicy: { rules: [rule] } };
    const its = [pod("a", { phase: "Failed", condition: "DisruptionTarget" })];
    const { status, release, create } = plan(job(spec), its);
    expect([status.uncountedTerminatedPods, namesOf(release), create.length]).toEqual([
      {},
      ["a"],
      1,
    ]);
  });

  it("delays once for an ignored failure, however often it sees the pod", () => {
    const rule = { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget" }] };
    const pods = [pod("a", { phase: "Failed", condition: "DisruptionTarget" })];
    const seen = { job: job({ podFailurePolicy: { rules: [rule] } }), pods, nowMs: 0 };
    const { failures } = planJob({ ...seen, failures: undefined });
    expect(planJob({ ...seen, failures }).failures.count).toBe(1);
  });

  it("fails an index immediately when its failure policy says so", () => {
    const rule = { action: "FailIndex", onExitCodes: { operator: "In", values: [42] } };
    const spec = { ...INDEXED, completions: 2, backoffLimitPerIndex: 5 };
    const its = [pod("a", { index: 1, phase: "Failed", exitCode: 42 })];
    const { status } = plan(job({ ...spec, podFailurePolicy: { rules: [rule] } }), its);
    expect(status.failedIndexes).toBe("1");
  });

  it("does not finish a job until all its pods have terminated and are counted", () => {
    const decided = { type: "SuccessCriteriaMet", status: "True", reason: "CompletionsReached" };
    const done = job({ completions: 1 }, { succeeded: 1, conditions: [decided] });
    const typesWith = (pods: readonly Stored<Pod>[]) =>
      plan(done, pods).status.conditions?.map(({ type }) => type);
    expect(typesWith([pod("a", { isGoing: true, isReleased: true })])).toEqual([decided.type]);
    expect(typesWith([pod("a", { phase: "Succeeded" })])).toEqual([decided.type]);
    const ended = [pod("a", { phase: "Succeeded", isReleased: true })];
    expect(typesWith(ended)).toEqual([decided.type, "Complete"]);
  });
});
