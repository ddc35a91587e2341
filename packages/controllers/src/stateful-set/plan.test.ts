import { controllerAddOns } from "@sagong/addons/controllers";
import type { Stored } from "@sagong/api";
import type { ControllerRevision, StatefulSetSpec } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import { planStatefulSet, type StatefulSetPlan } from "./plan.ts";

const NOW = Date.parse("2026-01-01T00:10:00Z");
const revision = (name: string): Stored<ControllerRevision> =>
  asStored({ metadata: { name }, revision: 1 });

/** Creates a pod from a text like `0 old ready`: ordinal, revision and state. */
function pod(text: string): Stored<Pod> {
  const [ordinal, hash = "", ...words] = text.split(" ");
  const is = (word: string): boolean => words.includes(word);
  const readySince = is("just") ? "2026-01-01T00:09:55Z" : "2026-01-01T00:00:00Z";
  return asStored({
    metadata: {
      name: `db-${ordinal}`,
      labels: { "controller-revision-hash": hash },
      ...(is("docker") ? { annotations: { "sagong.dev/restart-policy": "no" } } : {}),
      ...(is("going") ? { deletionTimestamp: "2026-01-01T00:09:00Z" } : {}),
    },
    status: {
      phase: is("failed") ? "Failed" : "Running",
      conditions: is("ready")
        ? [{ type: "Ready", status: "True", lastTransitionTime: readySince }]
        : [],
    },
  });
}

function plan(pods: readonly string[], spec: Partial<StatefulSetSpec> = {}): StatefulSetPlan {
  const set = {
    metadata: { name: "db", generation: 7 },
    spec: {
      replicas: 3,
      selector: { matchLabels: { app: "db" } },
      template: {},
      updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 0 } },
      ...spec,
    },
  };
  const [current, update] = [revision("old"), revision("new")];
  return planStatefulSet({
    ...controllerAddOns(),
    set,
    pods: pods.map(pod),
    current,
    update,
    nowMs: NOW,
  });
}

/** Formats a plan: `+0 new` for a new pod, `-0` for a deleted one. */
function formatChanges({ create, remove }: StatefulSetPlan): readonly string[] {
  return [
    ...create.map((one) => `+${one.ordinal} ${one.revision.metadata.name}`),
    ...remove.map(({ metadata }) => `-${metadata.name?.replace("db-", "")}`),
  ];
}

const PARALLEL = { podManagementPolicy: "Parallel" };
const rollingUpdateSpec = (rollingUpdate: object) => ({
  updateStrategy: { type: "RollingUpdate", rollingUpdate },
});
const NEW = ["0 new ready", "1 new ready", "2 new ready"];
const OLD = ["0 old ready", "1 old ready", "2 old ready"];

describe("planStatefulSet()", () => {
  it.each<[string, readonly string[], Partial<StatefulSetSpec>, readonly string[]]>([
    ["creates the lowest ordinal first", [], {}, ["+0 new"]],
    ["creates the next pod when the first is ready", ["0 new ready"], {}, ["+1 new"]],
    ["waits for the first pod", ["0 new"], {}, []],
    ["waits for minReadySeconds", ["0 new ready just"], { minReadySeconds: 30 }, []],
    ["fills a gap first", ["1 new ready", "2 new ready"], {}, ["+0 new"]],
    ["creates all pods at once with Parallel", ["1 new"], PARALLEL, ["+0 new", "+2 new"]],
    ["counts from ordinals.start", ["5 new ready"], { ordinals: { start: 5 } }, ["+6 new"]],
    ["deletes a failed pod", ["0 new failed"], {}, ["-0"]],
    ["waits until a failed pod is gone", ["0 new failed going"], {}, []],
    ["deletes the highest ordinal first", [...NEW, "3 new ready", "4 new ready"], {}, ["-4"]],
    ["waits until the deleted pod is gone", [...NEW, "3 new ready", "4 new ready going"], {}, []],
    [
      "does not scale down while a remaining pod is not ready",
      ["0 new", "1 new ready"],
      { replicas: 1 },
      [],
    ],
    ["deletes a surplus pod that is not ready", [...NEW, "3 new"], {}, ["-3"]],
    [
      "deletes all surplus pods at once with Parallel",
      ["0 new", "1 new", "2 new ready"],
      { ...PARALLEL, replicas: 1 },
      ["-2", "-1"],
    ],
    ["updates the highest ordinal first", OLD, {}, ["-2"]],
    ["continues when the updated pod is ready", [...OLD.slice(0, 2), "2 new ready"], {}, ["-1"]],
    ["waits while the updated pod is not ready", [...OLD.slice(0, 2), "2 new"], {}, []],
    ["does not replace a pod that an update broke", [...OLD.slice(0, 2), "2 bad"], {}, []],
    ["recreates a broken pod after it is deleted", OLD.slice(0, 2), {}, ["+2 new"]],
    ["updates down to the partition", OLD, rollingUpdateSpec({ partition: 2 }), ["-2"]],
    [
      "does not update pods below the partition",
      [...OLD.slice(0, 2), "2 new ready"],
      rollingUpdateSpec({ partition: 2 }),
      [],
    ],
    [
      "recreates a pod below the partition with the old revision",
      ["0 old ready"],
      rollingUpdateSpec({ partition: 2 }),
      ["+1 old"],
    ],
    ["does not update pods with OnDelete", OLD, { updateStrategy: { type: "OnDelete" } }, []],
    [
      "updates several pods with maxUnavailable",
      OLD,
      rollingUpdateSpec({ maxUnavailable: 2 }),
      ["-2", "-1"],
    ],
    [
      "counts unready pods against maxUnavailable",
      ["0 old ready", "1 old ready", "2 new"],
      { ...PARALLEL, ...rollingUpdateSpec({ maxUnavailable: 2 }) },
      ["-1"],
    ],
    [
      "replaces an old, unready pod first with Parallel",
      ["0 old", "1 old ready", "2 old ready"],
      { ...PARALLEL, ...rollingUpdateSpec({ maxUnavailable: 1 }) },
      ["-0"],
    ],
    [
      "updates at least one pod if maxUnavailable rounds to zero",
      OLD,
      rollingUpdateSpec({ maxUnavailable: "10%" }),
      ["-2"],
    ],
    [
      "creates at most 500 pods at once",
      [],
      { ...PARALLEL, replicas: 2_000_000_000 },
      firstFiveHundredCreations(),
    ],
  ])("%s", (_what, pods, spec, expected) => {
    expect(formatChanges(plan(pods, spec))).toEqual(expected);
  });

  it("reports replica counts during an update", () => {
    const { status, wakeAtMs } = plan(["0 old ready", "1 new ready just", "2 new going"], {
      minReadySeconds: 30,
    });
    expect(status).toEqual({
      replicas: 3,
      readyReplicas: 2,
      availableReplicas: 1,
      currentReplicas: 1,
      updatedReplicas: 1,
      currentRevision: "old",
      updateRevision: "new",
      collisionCount: 0,
      observedGeneration: 7,
    });
    expect(wakeAtMs).toBe(NOW + 25_000);
  });

  it("sets currentRevision when all pods are updated and ready", () => {
    expect(plan(NEW).status).toMatchObject({ currentRevision: "new", currentReplicas: 3 });
    expect(plan(NEW, { updateStrategy: { type: "OnDelete" } }).status.currentRevision).toBe("new");
  });
});

function firstFiveHundredCreations(): readonly string[] {
  return Array.from({ length: 500 }, (_, i) => `+${i} new`);
}

it("planStatefulSet() replaces an old, unready pod that has Docker's restart policy", () => {
  expect(formatChanges(plan(["0 old docker"], { replicas: 1 }))).toEqual(["-0"]);
  expect(formatChanges(plan(["0 new docker"], { replicas: 1 }))).toEqual([]);
});
