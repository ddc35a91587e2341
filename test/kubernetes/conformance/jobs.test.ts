import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { afterAll, describe, expect, it } from "vitest";
import type { AnyObject } from "./api.ts";
import { expectLifecycle, expectStatusEndpoint } from "./lifecycle.ts";
import { podSpec } from "./pod-spec.ts";
import { testCluster } from "./test-cluster.ts";

/** Pods with an odd index fail with exit code 1. */
const FAIL_ODD = "exit $((JOB_COMPLETION_INDEX % 2))";

describe.concurrent("jobs", () => {
  const cluster = testCluster();
  const folder = mkdtempSync(`${tmpdir()}/sagong-jobs-`);
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  const jobSpec = (script: string, more: object = {}): object => {
    const spec = podSpec(["sh", "-c", script], { restartPolicy: "Never" });
    return { template: { spec }, ...more };
  };

  async function createJob(spec: object): Promise<string> {
    const { name } = await cluster.api.namespace();
    const path = `/apis/batch/v1/namespaces/${name}/jobs`;
    await cluster.api.create(path, { metadata: { name: "work" }, spec });
    return `${path}/work`;
  }

  /** Waits until the job has ended in the given way, and returns its status. */
  async function waitForJobEnd(
    path: string,
    type: "Complete" | "Failed",
    reason: string,
  ): Promise<AnyObject["status"]> {
    const { status } = await cluster.api.waitUntil(path, (job) => {
      expect(job.status?.["conditions"]).toContainEqual(
        expect.objectContaining({ type, reason, status: "True" }),
      );
    });
    expect(status).toMatchObject({ ready: 0, terminating: 0 });
    expect(status).not.toHaveProperty("active");
    return status;
  }

  const podsOf = (path: string): Promise<readonly AnyObject[]> =>
    cluster.api.items(`/api/v1/namespaces/${path.split("/")[5]}/pods`);

  const indexedJobSpec = (completions: number, more: object = {}): object => ({
    completionMode: "Indexed",
    completions,
    parallelism: completions,
    ...more,
  });

  // Kubernetes: Job should manage the lifecycle of a job
  it("jobs support every verb", async () => {
    const { name } = await cluster.api.namespace();
    await expectLifecycle(cluster.api, {
      path: `/apis/batch/v1/namespaces/${name}/jobs`,
      sample: { spec: jobSpec("exec sleep infinity") },
      change: { spec: { parallelism: 2 } },
    });
  });

  // Kubernetes: Job should apply changes to a job status
  it("a job's status can be patched and updated", async () => {
    const path = await createJob(jobSpec("exec sleep infinity"));
    await cluster.api.waitUntil(path, ({ status }) => {
      expect(status).toMatchObject({ ready: 1 });
    });
    const condition = { type: "Checked", status: "True", reason: "Test", message: "by a test" };
    await expectStatusEndpoint(cluster.api, path, {
      patch: { conditions: [condition] },
      update: { conditions: [{ ...condition, status: "False" }] },
    });
  });

  // Kubernetes: Job should create pods for an Indexed job with completion indexes and specified hostname
  it("each pod of an indexed job has its index, and a hostname that contains it", async () => {
    const path = await createJob(jobSpec("true", indexedJobSpec(3)));
    expect(await waitForJobEnd(path, "Complete", "CompletionsReached")).toMatchObject({
      succeeded: 3,
      completedIndexes: "0-2",
    });
    const index = "batch.kubernetes.io/job-completion-index";
    const pods = (await podsOf(path)).map(({ metadata, spec }) => [
      metadata.annotations?.[index],
      metadata.labels?.[index],
      spec?.["hostname"],
    ]);
    expect(new Set(pods)).toEqual(new Set(["0", "1", "2"].map((i) => [i, i, `work-${i}`])));
  });

  // Kubernetes: Job should allow to use the pod failure policy on exit code to fail the job early
  it("a pod failure policy fails a job on an exit code, before the backoff limit", async () => {
    const onExitCodes = { operator: "In", values: [42] };
    const podFailurePolicy = { rules: [{ action: "FailJob", onExitCodes }] };
    const path = await createJob(jobSpec("exit 42", { backoffLimit: 6, podFailurePolicy }));
    expect(await waitForJobEnd(path, "Failed", "PodFailurePolicy")).toMatchObject({ failed: 1 });
  });

  // Kubernetes: Job should allow to use a pod failure policy to ignore failure matching on DisruptionTarget condition
  it("evicted pods do not count as failures if the pod failure policy ignores them", async () => {
    const onPodConditions = [{ type: "DisruptionTarget", status: "True" }];
    const podFailurePolicy = { rules: [{ action: "Ignore", onPodConditions }] };
    // The first pod runs until it is evicted, the second one finds the folder and succeeds.
    const script = `mkdir ${folder}/evicted 2>&- && exec sleep infinity; true`;
    const path = await createJob(jobSpec(script, { backoffLimit: 0, podFailurePolicy }));
    await cluster.api.waitUntil(path, ({ status }) => {
      expect(status).toMatchObject({ ready: 1 });
      expect(existsSync(`${folder}/evicted`)).toBe(true);
    });
    const [pod] = await podsOf(path);
    const { name, namespace } = pod?.metadata ?? {};
    const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } };
    await cluster.api.create(`/api/v1/namespaces/${namespace}/pods/${name}/eviction`, eviction);
    expect(await waitForJobEnd(path, "Complete", "CompletionsReached")).toMatchObject({
      succeeded: 1,
    });
  });

  // Kubernetes: Job should execute all indexes despite some failing when using backoffLimitPerIndex
  it("with backoffLimitPerIndex, all indexes run although some fail", async () => {
    const path = await createJob(jobSpec(FAIL_ODD, indexedJobSpec(4, { backoffLimitPerIndex: 1 })));
    expect(await waitForJobEnd(path, "Failed", "FailedIndexes")).toMatchObject({
      completedIndexes: "0,2",
      failedIndexes: "1,3",
      succeeded: 2,
      failed: 4,
    });
  });

  // Kubernetes: Job should mark indexes as failed when the FailIndex action is matched in podFailurePolicy
  it("a pod failure policy fails an index before its backoff limit", async () => {
    const onExitCodes = { operator: "In", values: [1] };
    const podFailurePolicy = { rules: [{ action: "FailIndex", onExitCodes }] };
    const more = { backoffLimitPerIndex: 3, podFailurePolicy };
    const path = await createJob(jobSpec(FAIL_ODD, indexedJobSpec(2, more)));
    expect(await waitForJobEnd(path, "Failed", "FailedIndexes")).toMatchObject({
      completedIndexes: "0",
      failedIndexes: "1",
      failed: 1,
    });
  });

  // Kubernetes: Job should terminate job execution when the number of failed indexes exceeds maxFailedIndexes
  it("a job fails when it exceeds maxFailedIndexes", async () => {
    const limits = { parallelism: 1, backoffLimitPerIndex: 0, maxFailedIndexes: 0 };
    const path = await createJob(jobSpec("exit 1", indexedJobSpec(3, limits)));
    expect(await waitForJobEnd(path, "Failed", "MaxFailedIndexesExceeded")).toMatchObject({
      failedIndexes: "0",
      failed: 1,
    });
  });

  // Kubernetes: Job with successPolicy should succeeded when all indexes succeeded
  it("a success policy is met when all indexes have succeeded", async () => {
    const successPolicy = { rules: [{ succeededCount: 2 }] };
    const path = await createJob(jobSpec("true", indexedJobSpec(2, { successPolicy })));
    const status = await waitForJobEnd(path, "Complete", "SuccessPolicy");
    expect(status?.["conditions"]).toContainEqual(
      expect.objectContaining({ type: "SuccessCriteriaMet", reason: "SuccessPolicy" }),
    );
    expect(status).toMatchObject({ succeeded: 2 });
  });

  const ONLY_FIRST = "test $JOB_COMPLETION_INDEX = 0 || exec sleep infinity";

  // Kubernetes: Job with successPolicy succeededIndexes rule should succeeded even when some indexes remain pending
  it("a job succeeds as soon as the listed indexes have succeeded", async () => {
    const successPolicy = { rules: [{ succeededIndexes: "0" }] };
    const path = await createJob(jobSpec(ONLY_FIRST, indexedJobSpec(3, { successPolicy })));
    const status = await waitForJobEnd(path, "Complete", "SuccessPolicy");
    expect(status).toMatchObject({ succeeded: 1, completedIndexes: "0" });
  });

  // Kubernetes: Job with successPolicy succeededCount rule should succeeded even when some indexes remain pending
  it("a job succeeds as soon as enough indexes have succeeded", async () => {
    const successPolicy = { rules: [{ succeededCount: 1 }] };
    const path = await createJob(jobSpec(ONLY_FIRST, indexedJobSpec(3, { successPolicy })));
    const status = await waitForJobEnd(path, "Complete", "SuccessPolicy");
    expect(status).toMatchObject({ succeeded: 1, completedIndexes: "0" });
  });
});
