import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { at, openServer, type ServerFixture, textAt } from "./fixture.ts";
import { testKinds } from "./kind-cases.ts";

const GROUP = "/apis/batch/v1/namespaces/default";
const JOB = {
  template: {
    spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox:1" }] },
  },
};

testKinds([
  {
    path: `${GROUP}/jobs`,
    object: { spec: JOB },
    filled: {
      metadata: { generation: 1 },
      spec: {
        completions: 1,
        parallelism: 1,
        backoffLimit: 6,
        completionMode: "NonIndexed",
        suspend: false,
        manualSelector: false,
        podReplacementPolicy: "TerminatingOrFailed",
      },
      status: {},
    },
    row: ["Running", "0/1", "", "main", "busybox:1", expect.stringContaining("controller-uid=")],
    refused: [
      [
        { spec: { template: { spec: { restartPolicy: null } } } },
        'spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"',
      ],
      [
        { spec: { completionMode: "Indexed", parallelism: 1 } },
        "spec.completions: Required value: when completion mode is Indexed",
      ],
      [
        { spec: { podFailurePolicy: { rules: [{ action: "FailJob" }] } } },
        "spec.podFailurePolicy.rules[0]: Invalid value: specifying one of OnExitCodes and OnPodConditions is required",
      ],
      [
        {
          spec: {
            completionMode: "Indexed",
            completions: 3,
            successPolicy: { rules: [{ succeededIndexes: "1,0" }] },
          },
        },
        'spec.successPolicy.rules[0].succeededIndexes: Invalid value: "1,0": error parsing succeededIndexes: non-increasing order, previous: 1, current: 0',
      ],
      [
        { spec: { template: { metadata: { labels: { "controller-uid": "mine" } } } } },
        'spec.template.metadata.labels[controller-uid]: Invalid value: {"',
      ],
    ],
    fixed: [
      [{ spec: { completions: 2 } }, "spec.completions: Invalid value: 2: field is immutable"],
      [
        { spec: { template: { spec: { restartPolicy: "OnFailure" } } } },
        "spec.template: Invalid value: ",
      ],
    ],
    status: { active: 1, startTime: "2026-01-01T00:00:00Z" },
  },
  {
    path: `${GROUP}/cronjobs`,
    object: {
      spec: { schedule: "*/5 * * * *", timeZone: "Asia/Seoul", jobTemplate: { spec: JOB } },
    },
    filled: {
      spec: {
        concurrencyPolicy: "Allow",
        suspend: false,
        successfulJobsHistoryLimit: 3,
        failedJobsHistoryLimit: 1,
      },
    },
    row: ["*/5 * * * *", "Asia/Seoul", "False", 0, "<none>", "main", "busybox:1", "<none>"],
    refused: [
      [
        { spec: { schedule: "* * *" } },
        'spec.schedule: Invalid value: "* * *": expected exactly 5 fields, found 3: [* * *]',
      ],
      [
        { spec: { schedule: "TZ=UTC 0 * * * *" } },
        "cannot use TZ or CRON_TZ in schedule, use timeZone field instead",
      ],
      [
        { spec: { timeZone: "Europe/Atlantis" } },
        'spec.timeZone: Invalid value: "Europe/Atlantis": unknown time zone Europe/Atlantis',
      ],
      [{ metadata: { name: "a".repeat(53) } }, "must be no more than 52 characters"],
    ],
    status: { lastScheduleTime: "2026-01-01T00:00:00Z" },
  },
]);

describe("a job", () => {
  let server: ServerFixture;
  beforeAll(async () => {
    server = await openServer();
  });
  afterAll(() => server.close());

  const path = `${GROUP}/jobs`;
  const create = async (name: string, spec: object = {}) => {
    const body = { metadata: { name }, spec: { ...JOB, ...spec } };
    return (await server.send({ method: "POST", path, body })).json();
  };
  const patch = (name: string, body: object) =>
    server.send({
      method: "PATCH",
      path: `${path}/${name}`,
      headers: { "content-type": "application/merge-patch+json" },
      body: JSON.stringify(body),
    });

  it("selects its pods by labels that the server generates", async () => {
    const job = await create("own");
    const uid = textAt(job, "metadata.uid");
    expect(at(job, "spec.selector")).toEqual({
      matchLabels: { "batch.kubernetes.io/controller-uid": uid },
    });
    const labels = {
      "batch.kubernetes.io/controller-uid": uid,
      "batch.kubernetes.io/job-name": "own",
      "controller-uid": uid,
      "job-name": "own",
    };
    expect(at(job, "spec.template.metadata.labels")).toEqual(labels);
    const read = (await server.send({ path: `${path}/own` })).json();
    expect(at(read, "metadata.labels")).toEqual(labels);
  });

  it("gets the generated labels beside its template's, unless it has labels of its own", async () => {
    const template = { ...JOB.template, metadata: { labels: { app: "a" } } };
    expect(at(await create("shared", { template }), "metadata.labels")).toMatchObject({
      app: "a",
      "job-name": "shared",
    });
    const body = {
      metadata: { name: "labelled", labels: { app: "a" } },
      spec: { ...JOB, template },
    };
    const labelled = await server.send({ method: "POST", path, body });
    expect(at(labelled.json(), "metadata.labels")).toEqual({ app: "a" });
  });

  it("defaults the status of a pod failure condition to True", async () => {
    const rule = { action: "FailJob", onPodConditions: [{ type: "DisruptionTarget" }] };
    const job = await create("failing", { podFailurePolicy: { rules: [rule] } });
    expect(at(job, "spec.podFailurePolicy.rules.0.onPodConditions.0.status")).toBe("True");
    expect(at(job, "spec.podReplacementPolicy")).toBe("Failed");
  });

  it("may change its scheduling constraints only while it is suspended", async () => {
    await create("waiting", { suspend: true });
    const nodeSelector = { disk: "ssd" };
    const template = { spec: { nodeSelector } };
    const moved = await patch("waiting", { spec: { template } });
    expect(at(moved.json(), "spec.template.spec.nodeSelector")).toEqual(nodeSelector);
    await patch("waiting", { spec: { suspend: false } });
    const late = await patch("waiting", { spec: { template: { spec: { nodeSelector: null } } } });
    expect(textAt(late.json(), "message")).toContain("field is immutable");
  });

  it("may change its resources while it is suspended, but not its program", async () => {
    await create("resized", { suspend: true });
    const withMain = (more: object): object => {
      const [main] = JOB.template.spec.containers;
      return { spec: { template: { spec: { containers: [{ ...main, ...more }] } } } };
    };
    const resources = { requests: { cpu: "2" } };
    const resized = await patch("resized", withMain({ resources }));
    expect(at(resized.json(), "spec.template.spec.containers.0.resources")).toEqual(resources);
    const other = await patch("resized", withMain({ resources, image: "busybox:2" }));
    expect(textAt(other.json(), "message")).toContain("field is immutable");
  });

  it("orphans its pods with a warning if it is deleted without a propagation policy", async () => {
    await create("parent");
    const answer = await server.send({ method: "DELETE", path: `${path}/parent` });
    expect(answer.headers["warning"]).toContain("child pods are preserved by default");
    expect(at(answer.json(), "metadata.finalizers")).toEqual(["orphan"]);
    await create("alone");
    const gone = await server.send({
      method: "DELETE",
      path: `${path}/alone?propagationPolicy=Background`,
    });
    expect(gone.headers["warning"]).toBeUndefined();
    expect(gone.json()).toMatchObject({ kind: "Status", status: "Success" });
  });

  it("can be marked finished only if all required status fields are set", async () => {
    await create("done");
    const conditions = [{ type: "Complete", status: "True" }];
    const answer = await server.send({
      method: "PATCH",
      path: `${path}/done/status`,
      headers: { "content-type": "application/merge-patch+json" },
      body: JSON.stringify({ status: { conditions } }),
    });
    expect(textAt(answer.json(), "message")).toBe(
      'Job.batch "done" is invalid: [status.conditions: Invalid value: cannot set Complete=True condition without the SuccessCriteriaMet=true condition, status.completionTime: Required value: completionTime is required for Complete jobs, status.startTime: Required value: startTime is required for finished job]',
    );
  });
});
