/** The plan with which `sagong dev` and `sagong deploy` change a cluster. */
import { ifFound, type KubeObject } from "@sagong/api";
import { keyOfTarget, type ManifestTarget, manifestTarget } from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";
import { objectName } from "./object-kinds.ts";

export interface PlanStep {
  /**
   * - `replace` deletes the object first, for example because a field is immutable.
   * - `force` updates it, and replaces it if the server refuses the change.
   * - `check` writes nothing, but the workload must become ready.
   */
  readonly action: "create" | "update" | "replace" | "force" | "delete" | "check" | "keep";
  readonly object: KubeObject;
  /** The name that the user knows. Default: as in `deployment/web`. */
  readonly title?: string;
  /** Default: found by the object's kind, which an earlier stage may define. */
  readonly target?: ManifestTarget;
}

export interface Planner<Wanted, Step> {
  /** Number of objects that are compared at a time. */
  readonly concurrency: number;
  /** `live` is the object in the cluster, if it exists. */
  readonly decide: (wanted: Wanted, live: KubeObject | undefined) => Promise<Step>;
}

/** Compares the wanted objects with the cluster. Changes nothing. */
export async function planProject<Wanted extends Pick<PlanStep, "object">, Step extends PlanStep>(
  session: Session,
  wanted: readonly Wanted[],
  { concurrency, decide }: Planner<Wanted, Step>,
): Promise<readonly Step[]> {
  const plan = async (one: Wanted): Promise<Step> => {
    const target = isServed(session, one.object) ? targetOf(session, one.object) : undefined;
    return decide(
      one,
      target && (await ifFound(session.calls.get(target.resource, keyOfTarget(target)))),
    );
  };
  const steps: Step[] = [];
  for (let at = 0; at < wanted.length; at += concurrency)
    steps.push(...(await Promise.all(wanted.slice(at, at + concurrency).map(plan))));
  return steps;
}

export function deletionOf(target: ManifestTarget): PlanStep {
  return { action: "delete", object: target.object, target };
}

export function isServed(
  { resources }: Session,
  { apiVersion = "", kind = "" }: KubeObject,
): boolean {
  return resources.byKind(apiVersion, kind) !== undefined;
}

/** Objects may name other namespaces than the project's. */
export function targetOf(session: Session, object: KubeObject): ManifestTarget {
  const { apiVersion = "", kind = "" } = object;
  const manifest = { apiVersion, kind, object, source: objectName(object), place: "" };
  return manifestTarget(manifest, { ...session, isNamespaceGiven: false });
}

export function needsWrite({ action }: PlanStep): boolean {
  return action !== "keep" && action !== "check";
}
