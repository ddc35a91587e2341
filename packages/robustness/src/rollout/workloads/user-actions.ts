/** Shorthands for the actions of a workload's user. */
import type { KubeObject, Resource } from "@sagong/api";
import { type Random, randomBelow } from "@sagong/base";
import type { UserAction, UserStep } from "../workload.ts";

/** Time for the cluster to start before the first change. */
const FIRST_CHANGE_MS = 4_000;

export const create = (resource: Resource, object: KubeObject): UserAction => ({
  kind: "create",
  request: { verb: "create", resource, object },
});

/** `kind` is used in reports. */
export const patch = (kind: string, of: [Resource, string], spec: object): UserAction => ({
  kind,
  request: { verb: "patch", resource: of[0], name: of[1], patch: { spec } },
});

export const deletePod: UserAction = { kind: "delete-pod", request: { verb: "delete-pod" } };

/** Schedules actions one after the other until the safety phase ends. Some actions overlap. */
export function scheduleActions(
  random: Random,
  safetyMs: number,
  next: () => UserAction,
): readonly UserStep[] {
  const steps: UserStep[] = [];
  let atMs = FIRST_CHANGE_MS + randomBelow(random, 3_000);
  while (atMs < safetyMs) {
    steps.push({ atMs, ...next() });
    const isSoon = randomBelow(random, 3) === 0;
    atMs += isSoon ? 100 + randomBelow(random, 1_500) : 2_000 + randomBelow(random, 20_000);
  }
  return steps;
}
