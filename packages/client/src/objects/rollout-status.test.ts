import type { Deployment } from "@sagong/api/gen/apps-v1";
import { describe, expect, it } from "vitest";
import { daemonSetStatus, deploymentStatus, statefulSetStatus } from "./rollout-status.ts";

const deployment = (status: Deployment["status"], generation = 1): Deployment => ({
  metadata: { name: "web", generation },
  spec: { replicas: 3, selector: {}, template: {} },
  status: { observedGeneration: 1, ...status },
});

describe("deploymentStatus()", () => {
  it.each([
    [{}, 2, "Waiting for deployment spec update to be observed..."],
    [
      { updatedReplicas: 1 },
      1,
      'Waiting for deployment "web" rollout to finish: 1 out of 3 new replicas have been updated...',
    ],
    [
      { updatedReplicas: 3, replicas: 4 },
      1,
      'Waiting for deployment "web" rollout to finish: 1 old replicas are pending termination...',
    ],
    [
      { updatedReplicas: 3, replicas: 3, availableReplicas: 2 },
      1,
      'Waiting for deployment "web" rollout to finish: 2 of 3 updated replicas are available...',
    ],
  ])("keeps waiting for the status %j", (status, generation, text) => {
    expect(deploymentStatus(deployment(status, generation))).toMatchObject({
      text: `${text}\n`,
      isDone: false,
    });
  });

  it("is done when all replicas are updated and available", () => {
    const status = { updatedReplicas: 3, replicas: 3, availableReplicas: 3 };
    expect(deploymentStatus(deployment(status))).toEqual({
      text: 'deployment "web" successfully rolled out\n',
      isDone: true,
    });
  });

  it("fails if the progress deadline is exceeded", () => {
    const conditions = [
      { type: "Progressing", status: "False", reason: "ProgressDeadlineExceeded" },
    ];
    expect(() => deploymentStatus(deployment({ conditions }))).toThrow(
      'deployment "web" exceeded its progress deadline',
    );
  });
});

describe("daemonSetStatus()", () => {
  const counts = { currentNumberScheduled: 2, numberMisscheduled: 0, numberReady: 0 };
  const status = { ...counts, desiredNumberScheduled: 2, observedGeneration: 1 };
  const metadata = { name: "d", generation: 1 };

  it("reports how many pods are updated, and is done when all pods are available", () => {
    expect(
      daemonSetStatus({ metadata, status: { ...status, updatedNumberScheduled: 1 } }).text,
    ).toBe(
      'Waiting for daemon set "d" rollout to finish: 1 out of 2 new pods have been updated...\n',
    );
    const done = { ...status, updatedNumberScheduled: 2, numberAvailable: 2 };
    expect(daemonSetStatus({ metadata, status: done }).isDone).toBe(true);
  });

  it("rejects the OnDelete strategy", () => {
    const spec = { selector: {}, template: {}, updateStrategy: { type: "OnDelete" } };
    expect(() => daemonSetStatus({ metadata, spec, status })).toThrow(
      "only available for RollingUpdate",
    );
  });
});

it("statefulSetStatus() waits for readiness, then for the revision", () => {
  const metadata = { name: "s", generation: 1 };
  const spec = { replicas: 2, selector: {}, template: {}, serviceName: "s" };
  const status = { replicas: 2, observedGeneration: 1, currentRevision: "a", updateRevision: "b" };
  const of = (more: object) =>
    statefulSetStatus({ metadata, spec, status: { ...status, ...more } });
  expect(of({ readyReplicas: 1 }).text).toBe("Waiting for 1 pods to be ready...\n");
  expect(of({ readyReplicas: 2, updatedReplicas: 1 }).text).toBe(
    "waiting for statefulset rolling update to complete 1 pods at revision b...\n",
  );
  expect(of({ readyReplicas: 2, currentRevision: "b", updatedReplicas: 2 }).isDone).toBe(true);
});
