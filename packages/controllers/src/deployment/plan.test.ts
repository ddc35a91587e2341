import type { Stored } from "@sagong/api";
import type { Deployment, DeploymentCondition, ReplicaSet } from "@sagong/api/gen/apps-v1";
import { asStored } from "@sagong/api/testing";
import { REVISION_ANNOTATION } from "@sagong/api/types";
import { describe, expect, it } from "vitest";
import {
  DESIRED_ANNOTATION,
  HISTORY_ANNOTATION,
  MAX_ANNOTATION,
  nameOf,
} from "./new-replica-set.ts";
import { type DeploymentAction, type DeploymentPlan, planDeployment } from "./plan.ts";

const NOW = Date.parse("2026-01-01T01:00:00Z");
/**
 * Annotations of a replica set that was sized for two replicas, plus one more from the default
 * surge.
 */
const SIZED = { [DESIRED_ANNOTATION]: "2", [MAX_ANNOTATION]: "3" };

function deployment(
  version: number,
  spec: Partial<NonNullable<Deployment["spec"]>> = {},
  more: Partial<Deployment> = {},
): Deployment {
  return {
    metadata: { name: "web", namespace: "default", uid: "web", generation: 7 },
    ...more,
    spec: {
      replicas: 2,
      progressDeadlineSeconds: 600,
      selector: { matchLabels: { app: "web" } },
      template: template(version),
      ...spec,
    },
  };
}

const template = (version: number) => ({ metadata: { annotations: { version: `${version}` } } });

interface ReplicaSetOptions {
  readonly size?: number;
  readonly revision?: number;
  readonly annotations?: Record<string, string>;
  readonly conditions?: NonNullable<ReplicaSet["status"]>["conditions"];
}

function replicaSet(version: number, options: ReplicaSetOptions = {}): Stored<ReplicaSet> {
  const { size = 0, revision = version, annotations = {}, conditions } = options;
  return asStored({
    metadata: {
      name: `web-${version}`,
      uid: `rs-${version}`,
      creationTimestamp: new Date(version * 1000).toISOString(),
      annotations: { [REVISION_ANNOTATION]: `${revision}`, ...SIZED, ...annotations },
    },
    spec: { replicas: size, selector: {}, template: template(version) },
    status: {
      replicas: size,
      readyReplicas: size,
      availableReplicas: size,
      ...(conditions ? { conditions } : {}),
    },
  });
}

function plan(
  wanted: Deployment,
  owned: readonly Stored<ReplicaSet>[],
  nowMs = NOW,
): DeploymentPlan {
  return planDeployment({ deployment: wanted, owned, withLivePods: new Set(), nowMs });
}

function textOf(action: DeploymentAction): string {
  if (action.kind === "create") return `create ${action.replicas}`;
  const { name } = action.replicaSet.metadata;
  return action.kind === "delete" ? `delete ${name}` : `${name} → ${action.replicas}`;
}

const conditionOf = (of: DeploymentPlan, type = "Progressing"): DeploymentCondition | undefined =>
  of.status.conditions?.find((one) => one.type === type);

function progressingCondition(reason: string, agoMs: number, status = "True"): DeploymentCondition {
  const time = new Date(NOW - agoMs).toISOString();
  return { type: "Progressing", status, reason, lastUpdateTime: time, lastTransitionTime: time };
}

/** Status of a deployment that matches these replica sets. */
function deploymentStatus(condition: DeploymentCondition, updated: number, available = updated) {
  return {
    replicas: 2,
    updatedReplicas: updated,
    readyReplicas: available,
    availableReplicas: available,
    conditions: [condition],
  };
}

describe("planDeployment()", () => {
  it("creates the first replica set at full size as revision 1", () => {
    const wanted = deployment(1);
    const first = plan(wanted, []);
    expect(first.actions.map(textOf)).toEqual(["create 2"]);
    expect(first.revision).toBe(1);
    expect(conditionOf(first)).toMatchObject({
      status: "True",
      reason: "NewReplicaSetCreated",
      message: `Created new replica set "${nameOf(wanted).name}"`,
    });
  });

  it("copies annotations to the new replica set, except the controller's own", () => {
    const annotations = {
      "kubernetes.io/change-cause": "because",
      "kubectl.kubernetes.io/last-applied-configuration": "{}",
      [REVISION_ANNOTATION]: "3",
    };
    const { metadata } = deployment(1);
    const { actions } = plan(deployment(1, {}, { metadata: { ...metadata, annotations } }), []);
    expect(actions).toMatchObject([{ annotations: { "kubernetes.io/change-cause": "because" } }]);
    const [action] = actions;
    expect(action?.kind === "create" && Object.keys(action.annotations).toSorted()).toEqual([
      "deployment.kubernetes.io/desired-replicas",
      "deployment.kubernetes.io/max-replicas",
      "deployment.kubernetes.io/revision",
      "kubernetes.io/change-cause",
    ]);
  });

  it("counts 64-bit revisions exactly", () => {
    const owned = [
      replicaSet(1, { annotations: { [REVISION_ANNOTATION]: "3546343826724305833" } }),
    ];
    expect(String(plan(deployment(2), owned).revision)).toBe("3546343826724305834");
  });

  it("reuses the old replica set on a rollback, and gives it the newest revision", () => {
    const owned = [replicaSet(1), replicaSet(2, { size: 2 })];
    const back = plan(deployment(1), owned);
    expect(back.revision).toBe(3);
    expect(back.actions).toMatchObject([
      {
        kind: "update",
        replicaSet: { metadata: { name: "web-1" } },
        replicas: 1,
        annotations: { [REVISION_ANNOTATION]: "3", [HISTORY_ANNOTATION]: "1" },
      },
    ]);
  });

  it("deletes the oldest replica sets beyond revisionHistoryLimit after a rollout", () => {
    const owned = [1, 2, 3].map((version) => replicaSet(version));
    const limited = deployment(4, { revisionHistoryLimit: 1 });
    expect(plan(limited, [...owned, replicaSet(4, { size: 2 })]).actions.map(textOf)).toEqual([
      "delete web-1",
      "delete web-2",
    ]);
    expect(plan(limited, [...owned, replicaSet(4, { size: 1 })]).actions.map(textOf)).toEqual([
      "web-4 → 2",
    ]);
  });

  it("keeps an old replica set whose status is out of date", () => {
    const [late] = [replicaSet(1)];
    if (!late) throw new Error("no replica set");
    const behind = { ...late, metadata: { ...late.metadata, generation: 2 } };
    const limited = deployment(2, { revisionHistoryLimit: 0 });
    expect(plan(limited, [behind, replicaSet(2, { size: 2 })]).actions).toEqual([]);
  });

  it("starts no rollout while it is paused, but still scales", () => {
    const paused = deployment(2, { paused: true, replicas: 5 });
    const { actions, status, revision } = plan(paused, [replicaSet(1, { size: 2 })]);
    expect(actions.map(textOf)).toEqual(["web-1 → 5"]);
    expect(revision).toBeUndefined();
    expect(status.conditions?.find(({ type }) => type === "Progressing")).toMatchObject({
      status: "Unknown",
      reason: "DeploymentPaused",
    });
  });

  it("copies minReadySeconds to the new replica set without creating another", () => {
    const { actions } = plan(deployment(1, { minReadySeconds: 9 }), [replicaSet(1, { size: 2 })]);
    expect(actions).toMatchObject([{ kind: "update", replicas: 2, minReadySeconds: 9 }]);
  });

  it("only updates the status of a deployment that is being deleted", () => {
    const { metadata } = deployment(2);
    const going = { metadata: { ...metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } };
    expect(plan(deployment(2, {}, going), [replicaSet(1, { size: 2 })])).toMatchObject({
      actions: [],
      status: { replicas: 2, observedGeneration: 7 },
    });
  });
});

describe("planDeployment() status", () => {
  it("reports terminatingReplicas only if every replica set reports it", () => {
    const withObservedStatus = (
      one: Stored<ReplicaSet>,
      terminatingReplicas?: number,
    ): Stored<ReplicaSet> => ({
      ...one,
      status: { replicas: 0, ...one.status, observedGeneration: 1, terminatingReplicas },
    });
    const sets = [
      withObservedStatus(replicaSet(1), 3),
      withObservedStatus(replicaSet(2, { size: 2 }), 0),
    ];
    expect(plan(deployment(2), sets).status.terminatingReplicas).toBe(3);
    const silent = [
      withObservedStatus(replicaSet(1)),
      withObservedStatus(replicaSet(2, { size: 2 }), 0),
    ];
    expect(plan(deployment(2), silent).status).not.toHaveProperty("terminatingReplicas");
  });

  it("is complete when all replicas are new and available, and names the replica set", () => {
    const done = plan(deployment(2), [replicaSet(1), replicaSet(2, { size: 2 })]);
    expect(done.status).toMatchObject({ replicas: 2, updatedReplicas: 2, availableReplicas: 2 });
    expect(done.status.unavailableReplicas).toBeUndefined();
    expect(conditionOf(done, "Available")?.reason).toBe("MinimumReplicasAvailable");
    expect(conditionOf(done)).toMatchObject({
      reason: "NewReplicaSetAvailable",
      message: 'ReplicaSet "web-2" has successfully progressed.',
    });
    expect(done.wakeAtMs).toBeUndefined();
  });

  const half = [replicaSet(1, { size: 1 }), replicaSet(2, { size: 1 })];

  it("times out after progressDeadlineSeconds without progress, and not before", () => {
    const at = (agoMs: number): DeploymentPlan => {
      const status = deploymentStatus(progressingCondition("ReplicaSetUpdated", agoMs), 1, 2);
      return plan(deployment(2, {}, { status }), half);
    };
    expect(conditionOf(at(600_000))?.reason).toBe("ReplicaSetUpdated");
    expect(at(500_000).wakeAtMs).toBe(NOW + 101_000);
    expect(conditionOf(at(600_001))).toMatchObject({
      status: "False",
      reason: "ProgressDeadlineExceeded",
      message: 'ReplicaSet "web-2" has timed out progressing.',
    });
  });

  it("resets the deadline whenever the rollout makes progress", () => {
    const status = deploymentStatus(progressingCondition("ReplicaSetUpdated", 900_000), 0, 2);
    const moved = conditionOf(plan(deployment(2, {}, { status }), half));
    expect(moved).toMatchObject({
      reason: "ReplicaSetUpdated",
      message: 'ReplicaSet "web-2" is progressing.',
      lastUpdateTime: "2026-01-01T01:00:00Z",
      lastTransitionTime: new Date(NOW - 900_000).toISOString(),
    });
  });

  it("marks a timed-out rollout as progressing when it makes progress again", () => {
    const status = deploymentStatus(
      progressingCondition("ProgressDeadlineExceeded", 5_000, "False"),
      0,
      2,
    );
    expect(conditionOf(plan(deployment(2, {}, { status }), half))?.reason).toBe(
      "ReplicaSetUpdated",
    );
  });

  it("keeps a finished rollout complete when a pod becomes unavailable", () => {
    const over = progressingCondition("NewReplicaSetAvailable", 900_000);
    const one = replicaSet(1, { size: 2 });
    const broken = { ...one, status: { ...one.status, replicas: 2, availableReplicas: 1 } };
    const wanted = deployment(1, { strategy: { rollingUpdate: { maxUnavailable: 0 } } });
    const again = plan({ ...wanted, status: deploymentStatus(over, 2) }, [broken]);
    expect(conditionOf(again)).toEqual(over);
    expect(conditionOf(again, "Available")?.reason).toBe("MinimumReplicasUnavailable");
    expect(again.status.unavailableReplicas).toBe(1);
  });

  it("has no deadline while it is paused, and gets a new deadline when it is resumed", () => {
    const status = deploymentStatus(
      progressingCondition("DeploymentPaused", 900_000, "Unknown"),
      1,
      2,
    );
    const paused = plan(deployment(2, { paused: true }, { status }), half);
    expect([conditionOf(paused)?.reason, paused.wakeAtMs]).toEqual(["DeploymentPaused", undefined]);
    const resumed = plan(deployment(2, {}, { status }), half);
    expect(conditionOf(resumed)).toMatchObject({
      reason: "DeploymentResumed",
      lastUpdateTime: "2026-01-01T01:00:00Z",
    });
    expect(resumed.wakeAtMs).toBe(NOW + 601_000);
  });

  it("has no Progressing condition without a deadline", () => {
    const endless = deployment(2, { progressDeadlineSeconds: 2 ** 31 - 1 });
    expect(conditionOf(plan(endless, half))).toBeUndefined();
  });

  it("copies the ReplicaFailure condition of a replica set, and clears it later", () => {
    const conditions = [
      { type: "ReplicaFailure", status: "True", reason: "FailedCreate", message: "quota" },
    ];
    const failing = plan(deployment(2), [replicaSet(2, { size: 2, conditions })]);
    expect(conditionOf(failing, "ReplicaFailure")).toMatchObject({
      status: "True",
      reason: "FailedCreate",
      message: "quota",
    });
    const fine = plan({ ...deployment(2), status: failing.status }, [replicaSet(2, { size: 2 })]);
    expect(conditionOf(fine, "ReplicaFailure")).toBeUndefined();
  });
});
