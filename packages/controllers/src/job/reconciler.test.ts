import { ApiError, JOBS, keyOf, NAMESPACES, PODS } from "@sagong/api";
import type { Job, JobSpec } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ObjectClient } from "@sagong/client";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, describe, expect, it } from "vitest";
import { createUnreliableClient, type UnreliableClient } from "../testing/unreliable-client.ts";
import { TRACKING } from "./job-pod.ts";
import { JobController } from "./reconciler.ts";

let cluster: ControllerCluster;
afterEach(() => cluster.close());

async function openCluster(
  through?: (client: ObjectClient) => ObjectClient,
  before?: (client: ObjectClient) => Promise<void>,
): Promise<void> {
  cluster = await openControllerCluster({
    controllers: (context, events) => [new JobController(context, events)],
    ...(through ? { through } : {}),
    ...(before ? { before } : {}),
  });
}

const KEY = { namespace: "default", name: "sum" };

function job(spec: Partial<JobSpec> = {}): Job {
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] } };
  return { metadata: KEY, spec: { template, ...spec } };
}

const make = (spec?: Partial<JobSpec>): Promise<Job> => cluster.client.create(JOBS, job(spec));
const getJob = (): Promise<Job> => cluster.client.get(JOBS, KEY);
const change = (spec: Partial<JobSpec>): Promise<Job> =>
  cluster.client.patch(JOBS, KEY, { spec }, { type: "merge" });
const listActivePods = async (): Promise<Pod[]> =>
  (await cluster.pods()).filter(
    ({ metadata, status }) =>
      metadata.deletionTimestamp === undefined &&
      status?.phase !== "Failed" &&
      status?.phase !== "Succeeded",
  );

async function endPods(phase: "Succeeded" | "Failed", pods?: readonly Pod[]): Promise<void> {
  for (const pod of pods ?? (await listActivePods())) {
    const options = { type: "merge", subresource: "status" } as const;
    await cluster.client.patch(PODS, keyOf(pod), { status: { phase } }, options);
  }
  await cluster.elapse(0);
}

const conditionsOf = ({ status }: Job): (string | undefined)[] =>
  (status?.conditions ?? []).map(({ type, status: is, reason }) => `${type}=${is} ${reason}`);
const COMPLETE = ["SuccessCriteriaMet=True CompletionsReached", "Complete=True CompletionsReached"];
const EXCEEDED = ["FailureTarget=True BackoffLimitExceeded", "Failed=True BackoffLimitExceeded"];

describe("JobController", () => {
  it("runs a pod to completion, and reports each step", async () => {
    await openCluster();
    await make();
    await cluster.elapse(0);
    const [pod] = await cluster.pods();
    expect(pod?.metadata).toMatchObject({ finalizers: [TRACKING], labels: { "job-name": "sum" } });
    expect((await getJob()).status).toMatchObject({ active: 1, ready: 0, terminating: 0 });
    await cluster.markPodsReady();
    await cluster.elapse(0);
    expect((await getJob()).status).toMatchObject({ active: 1, ready: 1 });
    await endPods("Succeeded");
    const done = await getJob();
    expect(done.status).toMatchObject({ succeeded: 1, ready: 0, uncountedTerminatedPods: {} });
    expect(done.status?.active).toBeUndefined();
    expect(done.status?.completionTime).toBeDefined();
    expect(conditionsOf(done)).toEqual(COMPLETE);
    expect((await cluster.pods()).map(({ metadata }) => metadata.finalizers)).toEqual([undefined]);
    expect(await cluster.events()).toEqual([
      `SuccessfulCreate: Created pod: ${pod?.metadata.name}`,
      "Completed: Job completed",
    ]);
  });

  it("retries after 10 s, 20 s, … and fails when backoffLimit is exceeded", async () => {
    await openCluster();
    await make({ backoffLimit: 2 });
    await cluster.elapse(0);
    await endPods("Failed");
    await cluster.elapse(8_000);
    expect(await listActivePods()).toHaveLength(0);
    await cluster.elapse(2_000);
    expect(await listActivePods()).toHaveLength(1);
    await endPods("Failed");
    await cluster.elapse(18_000);
    expect(await listActivePods()).toHaveLength(0);
    await cluster.elapse(2_000);
    await endPods("Failed");
    const done = await getJob();
    expect([done.status?.failed, conditionsOf(done)]).toEqual([3, EXCEEDED]);
    await cluster.elapse(600_000);
    expect(await cluster.pods()).toHaveLength(3);
    expect(await cluster.events()).toContain(
      "BackoffLimitExceeded: Job has reached the specified backoff limit",
    );
  });

  it("runs one pod per index, tells each pod its index, and completes each index once", async () => {
    await openCluster();
    await make({ completions: 3, parallelism: 2, completionMode: "Indexed" });
    await cluster.elapse(0);
    const [first, second] = await cluster.pods();
    expect([first, second].map((pod) => pod?.metadata.name)).toEqual([
      expect.stringMatching(/^sum-0-[a-z0-9]{5}$/),
      expect.stringMatching(/^sum-1-[a-z0-9]{5}$/),
    ]);
    const mark = { "batch.kubernetes.io/job-completion-index": "1" };
    expect(second).toMatchObject({
      metadata: { annotations: mark, labels: mark },
      spec: { hostname: "sum-1", containers: [{ env: [{ name: "JOB_COMPLETION_INDEX" }] }] },
    });
    if (!first || !second) throw new Error("pods are missing");
    await endPods("Succeeded", [second]);
    expect((await getJob()).status).toMatchObject({ completedIndexes: "1", succeeded: 1 });
    await endPods("Succeeded");
    const done = await getJob();
    expect(done.status).toMatchObject({ completedIndexes: "0-2", succeeded: 3 });
    expect(conditionsOf(done)).toEqual(COMPLETE);
    expect(await cluster.pods()).toHaveLength(3);
  });

  it("counts failures per index across pods, and fails the index at its limit", async () => {
    await openCluster();
    const limits = { backoffLimitPerIndex: 1, maxFailedIndexes: 2 };
    await make({ completions: 2, parallelism: 2, completionMode: "Indexed", ...limits });
    await cluster.elapse(0);
    const [first, second] = await cluster.pods();
    if (!first || !second) throw new Error("pods are missing");
    await endPods("Succeeded", [second]);
    await endPods("Failed", [first]);
    expect((await getJob()).status?.failed).toBeUndefined();
    await cluster.until(async () => (await listActivePods()).length === 1);
    const [next] = await listActivePods();
    expect(next?.metadata.annotations).toMatchObject({
      "batch.kubernetes.io/job-index-failure-count": "1",
    });
    await endPods("Failed");
    const done = await getJob();
    expect(done.status).toMatchObject({ completedIndexes: "1", failedIndexes: "0", failed: 2 });
    expect(conditionsOf(done)).toEqual([
      "FailureTarget=True FailedIndexes",
      "Failed=True FailedIndexes",
    ]);
  });

  it("deletes its pods when suspended, and starts again when resumed", async () => {
    await openCluster();
    await make({ parallelism: 2, completions: 2 });
    await cluster.elapse(0);
    await cluster.markPodsReady();
    const begun = (await getJob()).status?.startTime;
    await cluster.elapse(5_000);
    await change({ suspend: true });
    await cluster.elapse(0);
    expect((await getJob()).status).toMatchObject({ ready: 0, terminating: 2 });
    await cluster.finish();
    await cluster.elapse(0);
    const suspended = await getJob();
    expect(conditionsOf(suspended)).toEqual(["Suspended=True JobSuspended"]);
    expect([suspended.status?.failed, suspended.status?.terminating]).toEqual([undefined, 0]);
    await change({ suspend: false });
    await cluster.elapse(0);
    const resumed = await getJob();
    expect(conditionsOf(resumed)).toEqual(["Suspended=False JobResumed"]);
    expect(resumed.status).toMatchObject({ active: 2 });
    expect(resumed.status?.startTime).not.toBe(begun);
    expect((await cluster.events()).filter((one) => one.endsWith("ed: Job suspended"))).toEqual([
      "Suspended: Job suspended",
    ]);
  });

  it("deletes its pods after the deadline, and fails once they have terminated", async () => {
    await openCluster();
    await make({ activeDeadlineSeconds: 30 });
    await cluster.elapse(0);
    await cluster.markPodsReady();
    await cluster.elapse(29_000);
    expect(conditionsOf(await getJob())).toEqual([]);
    await cluster.elapse(1_000);
    expect(conditionsOf(await getJob())).toEqual(["FailureTarget=True DeadlineExceeded"]);
    await cluster.finish();
    await cluster.elapse(0);
    const done = await getJob();
    expect(conditionsOf(done)).toEqual([
      "FailureTarget=True DeadlineExceeded",
      "Failed=True DeadlineExceeded",
    ]);
    expect(done.status).toMatchObject({ failed: 1, terminating: 0 });
  });

  it("ignores a job that another controller manages", async () => {
    await openCluster();
    await make({ managedBy: "example.com/queue" });
    await cluster.elapse(1_000);
    expect([await cluster.pods(), (await getJob()).status]).toEqual([[], {}]);
  });

  it("removes the finalizers from the pods of a deleted job", async () => {
    await openCluster();
    await make();
    await cluster.elapse(0);
    await cluster.client.delete(JOBS, KEY, { propagationPolicy: "Background" });
    const [pod] = await cluster.pods();
    if (!pod) throw new Error("the pod is missing");
    await cluster.client.delete(PODS, keyOf(pod));
    await cluster.elapse(0);
    expect(await cluster.pods()).toEqual([]);
  });

  it("counts pods that finished while no controller was running", async () => {
    await openCluster(undefined, async (client) => {
      const { metadata, spec } = await client.create(JOBS, job({ completions: 1 }));
      const owner = { apiVersion: "batch/v1", kind: "Job", controller: true };
      const ownerReferences = [{ ...owner, name: "sum", uid: metadata.uid ?? "" }];
      const { labels } = spec?.template.metadata ?? {};
      await client.create(PODS, {
        metadata: {
          ...KEY,
          labels: { ...labels },
          finalizers: [TRACKING],
          ownerReferences,
        },
        spec: { containers: [{ name: "c", image: "i" }], restartPolicy: "Never" },
      });
      const status = { phase: "Succeeded" };
      await client.patch(PODS, KEY, { status }, { type: "merge", subresource: "status" });
    });
    await cluster.elapse(0);
    expect(conditionsOf(await getJob())).toEqual(COMPLETE);
    expect(await cluster.pods()).toHaveLength(1);
  });

  it("stops without an error in a terminating namespace", async () => {
    await openCluster();
    await cluster.client.create(NAMESPACES, { metadata: { name: "going" } });
    const key = { namespace: "going", name: "sum" };
    await cluster.client.create(JOBS, { ...job({ suspend: true }), metadata: key });
    await cluster.elapse(0);
    await cluster.client.delete(NAMESPACES, { name: "going" });
    await cluster.client.patch(JOBS, key, { spec: { suspend: false } }, { type: "merge" });
    await cluster.elapse(10_000);
    expect((await cluster.events()).filter((one) => one.includes("Failed"))).toEqual([]);
  });

  describe("with a lagging informer and lost responses", () => {
    let link: UnreliableClient;
    const openUnreliable = (): Promise<void> =>
      openCluster((client) => (link = createUnreliableClient(client)));

    it("creates no duplicate pod", async () => {
      await openUnreliable();
      link.hold(PODS);
      link.loseAnswer("create", PODS);
      await make({ parallelism: 2, completions: 2 });
      await cluster.elapse(10_000);
      expect(await listActivePods()).toHaveLength(1);
      link.release();
      await cluster.elapse(100);
      expect(await listActivePods()).toHaveLength(2);
    });

    it.each([JOBS, PODS])(
      "counts a pod once, and creates no extra pod, while the $resource informer lags",
      async (late) => {
        await openUnreliable();
        await make({ completions: 1 });
        await cluster.elapse(0);
        link.onPatch = () => link.hold(late);
        await endPods("Succeeded");
        await cluster.elapse(5_000);
        link.onPatch = undefined;
        link.release();
        await cluster.elapse(100);
        const done = await getJob();
        expect([done.status?.succeeded, conditionsOf(done)]).toEqual([1, COMPLETE]);
        const told = (await cluster.events()).map((event) => event.split(":")[0]);
        expect(told).toEqual(["SuccessfulCreate", "Completed"]);
      },
    );

    it("completes when a pod whose create response was lost has already finished", async () => {
      await openUnreliable();
      link.loseAnswer("create", PODS);
      await make();
      await cluster.elapse(0);
      link.hold(PODS);
      await endPods("Succeeded");
      await cluster.elapse(2_000);
      link.release();
      await cluster.elapse(100);
      expect(conditionsOf(await getJob())).toEqual(COMPLETE);
    });

    it.each([
      ["the status is written", "patch", JOBS],
      ["a finalizer is removed", "patch", PODS],
    ] as const)(
      "counts a pod once if the response is lost when %s",
      async (_what, verb, resource) => {
        await openUnreliable();
        await make({ completions: 2 });
        await cluster.elapse(0);
        link.loseAnswer(verb, resource);
        await endPods("Succeeded");
        await cluster.elapse(2_000);
        expect((await getJob()).status).toMatchObject({ succeeded: 1, active: 1 });
        link.refuse(verb, resource, new ApiError("Forbidden", "not today"));
        await endPods("Succeeded");
        await cluster.elapse(2_000);
        const done = await getJob();
        expect([done.status?.succeeded, conditionsOf(done)]).toEqual([2, COMPLETE]);
      },
    );
  });
});
