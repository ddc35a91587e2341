/**
 * Orders the changes of a release in stages. A stage begins when the previous one is ready. Pure.
 *
 * S1 A workload changes after the workloads that it waits for.
 * S2 A running workload changes after the migrations, unless a migration waits for it.
 * S3 A Service changes together with its workload. Routes and CronJobs change last.
 */
import type { KubeObject } from "@sagong/api";
import type { Service } from "@sagong/api/gen/core-v1";
import { CommandError } from "@sagong/client/session";
import {
  groupKind,
  isFoundation,
  isMigration,
  isWorkload,
  podTemplateOf,
} from "../../project/object-kinds.ts";
import { needsWrite, type PlanStep } from "../../project/plan-project.ts";
import { hooksOf } from "./release-content.ts";
import type { RenderedObject } from "./render-release.ts";

export type PlannedObject = RenderedObject & PlanStep;

export interface Stage {
  readonly applied: readonly PlannedObject[];
  /** Objects that must be ready at the end of the stage. */
  readonly awaited: readonly PlannedObject[];
}

/** `restore` runs no migration. */
export type ReleaseMode = "install" | "upgrade" | "restore";

type Needs = ReadonlyMap<string, readonly string[]>;

const LAST =
  /^(?:Ingress\.networking\.k8s\.io|\w+Route\.gateway\.networking\.k8s\.io|CronJob\.batch)$/;
const HOOK_WEIGHT = "helm.sh/hook-weight";

/** Throws `CommandError` if workloads wait for each other. */
export function planStages(all: readonly PlannedObject[], mode: ReleaseMode): readonly Stage[] {
  const objects = all.filter(({ object }) => !isMigration(object) || runsIn(object, mode));
  const workloads = objects.filter(({ object }) => isWorkload(object));
  const needs = findNeeds(workloads, mode);
  const levels = findLevels(workloads, needs);
  const last = Math.max(0, ...levels.values()) + 1;
  const levelOf = ({ id, object, action }: PlannedObject): number => {
    if (isFoundation(object)) return -1;
    if (LAST.test(groupKind(object))) return last;
    const served =
      action === "create" ? [] : workloads.filter((one) => selects(object, one.object));
    return levels.get(id) ?? Math.max(0, ...served.map((one) => levels.get(one.id) ?? 0));
  };
  const changed = objects.filter(({ action }) => action !== "keep");
  // An unchanged workload with a problem only stops the changes that depend on it.
  const needed = new Set(changed.flatMap(({ id, waitsFor }) => [id, ...waitsFor]));
  const stages = Array.from({ length: last + 2 }, (_unused, at): Stage => {
    const own = objects.filter((one) => needed.has(one.id) && levelOf(one) === at - 1);
    const applied = own.filter(needsWrite);
    return {
      applied: applied.toSorted((a, b) => Number(levels.has(a.id)) - Number(levels.has(b.id))),
      awaited: own.filter(({ id, object }) => levels.has(id) || isFoundation(object)),
    };
  });
  return stages.filter(({ applied, awaited }) => applied.length + awaited.length > 0);
}

function runsIn(job: KubeObject, mode: ReleaseMode): boolean {
  return mode !== "restore" && (hooksOf(job)?.some((hook) => hook.endsWith(`-${mode}`)) ?? true);
}

/** Maps each workload to the workloads that must be ready before it changes. */
function findNeeds(workloads: readonly PlannedObject[], mode: ReleaseMode): Needs {
  const idsOf = (chosen: readonly PlannedObject[]): readonly string[] => chosen.map(({ id }) => id);
  const jobs = workloads.filter(({ object }) => isMigration(object));
  const [pre = [], post = []] = ["pre", "post"].map((time) =>
    jobs.filter(({ object }) => hooksOf(object)?.includes(`${time}-${mode}`)),
  );
  const early = jobs.filter((job) => !post.includes(job) || pre.includes(job));
  // The loop also visits the ids that it adds.
  const prerequisites = new Set(idsOf(early));
  for (const id of prerequisites)
    for (const other of workloads.find((one) => one.id === id)?.waitsFor ?? [])
      prerequisites.add(other);
  const impliedBy = (one: PlannedObject): readonly PlannedObject[] => {
    const isLighter = (other: PlannedObject): boolean => weightOf(other) < weightOf(one);
    if (pre.includes(one)) return pre.filter(isLighter);
    if (post.includes(one))
      return workloads.filter((other) => !post.includes(other) || isLighter(other));
    if (prerequisites.has(one.id)) return [];
    // A migration may need a new workload without saying so.
    return one.action === "create" ? pre : early;
  };
  return new Map(workloads.map((one) => [one.id, [...one.waitsFor, ...idsOf(impliedBy(one))]]));
}

function weightOf({ object }: PlannedObject): number {
  return Number(object.metadata.annotations?.[HOOK_WEIGHT] ?? 0);
}

function findLevels(
  workloads: readonly PlannedObject[],
  needs: Needs,
): ReadonlyMap<string, number> {
  const levels = new Map<string, number>();
  for (let level = 0, open = workloads; open.length > 0; level++) {
    const isFree = ({ id }: PlannedObject): boolean =>
      (needs.get(id) ?? []).every((other) => levels.has(other) || !needs.has(other));
    const free = open.filter(isFree);
    if (free.length === 0)
      throw new CommandError(`${open.map(({ title }) => title).join(", ")} wait for each other`);
    for (const { id } of free) levels.set(id, level);
    open = open.filter(({ id }) => !levels.has(id));
  }
  return levels;
}

function selects(service: KubeObject, workload: KubeObject): boolean {
  if (groupKind(service) !== "Service") return false;
  const wanted = Object.entries((service as Service).spec?.selector ?? {}); // The kind determines the type.
  const labels = podTemplateOf(workload)?.metadata?.labels ?? {};
  return wanted.length > 0 && wanted.every(([key, value]) => labels[key] === value);
}
