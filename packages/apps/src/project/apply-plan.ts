/** Carries out a plan of `sagong dev` or `sagong deploy`. */
import { ifFound, isApiError, type KubeObject } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import {
  applyManifest,
  type DryRun,
  followObject,
  keyOfTarget,
  type ManifestTarget,
} from "@sagong/client/objects";
import { type Session, withTimeout } from "@sagong/client/session";
import { objectName } from "./object-kinds.ts";
import { needsWrite, type PlanStep, targetOf } from "./plan-project.ts";

export interface PlanWriter {
  readonly fieldManager: string;
  /** The deletion of a replaced object, and its timeout. 0: no timeout. */
  readonly replacement: { readonly propagationPolicy: string; readonly ms: number };
  /** Called before a `force` step replaces its object. May reject to prevent that. */
  readonly checkReplacement?: (session: Session, step: PlanStep) => Promise<void>;
}

/** Resolves with the written objects. `beforeStep` may throw to end the plan. */
export async function applyPlan<Step extends PlanStep>(
  session: Session,
  steps: readonly Step[],
  writer: PlanWriter,
  beforeStep?: (step: Step) => void,
): Promise<ReadonlyMap<PlanStep, KubeObject>> {
  const written = new Map<PlanStep, KubeObject>();
  for (const step of steps.filter(needsWrite)) {
    beforeStep?.(step);
    const object = await applyStep(session, step, writer);
    if (object) written.set(step, object);
  }
  return written;
}

export async function writeObject(
  session: Session,
  target: ManifestTarget,
  { fieldManager }: PlanWriter,
  dryRun: DryRun = "none",
): Promise<KubeObject> {
  const options = { schema: loadSchema(), dryRun, fieldManager };
  return (await applyManifest(session, target, { ...options, fieldValidation: "Strict" })).object;
}

async function applyStep(
  session: Session,
  step: PlanStep,
  writer: PlanWriter,
): Promise<KubeObject | undefined> {
  const { action, object, title = objectName(object), target = targetOf(session, object) } = step;
  const { resource } = target;
  const key = keyOfTarget(target);
  if (action === "delete") {
    await ifFound(session.calls.delete(resource, key, { propagationPolicy: "Background" }));
    return undefined;
  }
  if (action === "replace") {
    const { propagationPolicy, ms } = writer.replacement;
    await ifFound(session.calls.delete(resource, key, { propagationPolicy }));
    const message = (): string => `${title} is still being deleted after ${ms / 1_000} s`;
    await withTimeout(session, { ms, message }, async (signal) => {
      for await (const found of followObject(session, resource, { ...key, signal }))
        if (!found) return;
    });
  }
  return writeObject(session, target, writer).catch(async (error: unknown) => {
    if (action !== "force" || !isApiError(error, "Invalid")) throw error;
    const replacement = { ...step, action: "replace" } as const;
    await writer.checkReplacement?.(session, replacement);
    return applyStep(session, replacement, writer);
  });
}
