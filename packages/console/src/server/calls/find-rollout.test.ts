import type { KubeObject } from "@sagong/api";
import { describeChanges } from "@sagong/client/objects";
import { expect, it } from "vitest";
import { findRollout } from "./find-rollout.ts";

/** A deployment with two replicas, of which some run the newest image. */
const web = (image: string, generation: number, updated: number) => ({
  metadata: { name: "web", generation },
  spec: { replicas: 2, template: { spec: { containers: [{ name: "main", image }] } } },
  status: {
    observedGeneration: generation,
    replicas: 2,
    updatedReplicas: updated,
    availableReplicas: updated,
  },
});
const timeOf = (second: number): string => new Date(second * 1_000).toISOString();
const changesOf = (objects: readonly KubeObject[]) =>
  describeChanges({
    first: web("a", 1, 2),
    changes: objects.map((object, index) => ({ revision: index, time: timeOf(index), object })),
  });
const RANGE = { kind: "Deployment", toMs: 60_000 };

it("findRollout() finds the end of a rollout, or explains why it is unfinished", () => {
  const changes = changesOf([web("b", 2, 0), web("b", 2, 1), web("b", 2, 2), web("c", 3, 1)]);
  expect(findRollout(changes, 0, RANGE)).toEqual({ toMs: 2_000, isDone: true, text: "complete" });
  expect(findRollout(changes, 1, RANGE)).toBeUndefined();
  expect(findRollout(changes, 3, RANGE)).toEqual({
    toMs: 60_000,
    isDone: false,
    text: expect.stringContaining("1 out of 2 new replicas"),
  });
  expect(findRollout(changes, 3, { ...RANGE, kind: "ConfigMap" })).toBeUndefined();
});

it("findRollout() treats a rollout as ended when the next rollout starts", () => {
  const changes = changesOf([web("b", 2, 0), web("c", 3, 0)]);
  expect(findRollout(changes, 0, RANGE)).toMatchObject({ toMs: 1_000, isDone: false });
});
