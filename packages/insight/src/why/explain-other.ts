/**
 * Explains objects of any kind, including custom resources, with their finalizers and conditions.
 * Pure.
 */
import { isCustomResource, type KubeObject, type Resource, type Stored } from "@sagong/api";
import type { Condition } from "@sagong/api/gen/meta-v1";
import { isRecord } from "@sagong/base";
import { type Answer, nameOf, problemAnswer, healthyAnswer } from "./answer.ts";
import { explainFinalizers } from "./explain-deletion.ts";
import type { Facts } from "./facts.ts";
import { explainUnobservedGeneration } from "./unobserved-change.ts";

/** Common conditions that are True for a healthy object. */
const POSITIVE = ["Ready", "Available", "Established", "Complete", "Synced", "Healthy"];
const NEGATIVE = ["Failed", "Stalled", "Reconciling", "Degraded"];

/** `owned` explains the objects that this one owns and that have problems. */
export function explainOther(
  facts: Facts,
  resource: Resource,
  { object, owned }: { readonly object: Stored; readonly owned: () => readonly Answer[] },
): Answer {
  const about = nameOf(resource.kind.toLowerCase(), object);
  const held = explainFinalizers(facts, { about, object });
  if (held) return held;
  const conditions = conditionsOf(object);
  const observed = observedGenerationOf(object, conditions);
  const controller = `the operator for ${resource.resource}`;
  const stale =
    observed === undefined
      ? undefined
      : explainUnobservedGeneration(facts, { about, object, observed, controller });
  if (stale && isCustomResource(resource)) return stale;
  const bad = conditions.find(
    ({ type, status }) =>
      (POSITIVE.includes(type) && status !== "True") ||
      (NEGATIVE.includes(type) && status === "True"),
  );
  if (!bad && conditions.some(({ type }) => POSITIVE.includes(type)))
    return healthyAnswer(about, "reports that it is ready");
  if (!bad && isCustomResource(resource))
    facts.noteUnchecked(`whether ${about} works: it has no condition such as Ready`);
  const causes = owned();
  if (!bad) {
    if (causes.length === 0) return healthyAnswer(about, "is there");
    return problemAnswer(about, "owns objects that do not work", { causes });
  }
  const { type, status, message, reason } = bad;
  return problemAnswer(
    about,
    `reports ${type}=${status}: ${message || reason || "no reason is given"}`,
    {
      field: `status.conditions[type=${type}]`,
      ...(type === "Reconciling" && causes.length === 0 && { isTransient: true }),
      ...(causes.length > 0 ? { causes } : {}),
    },
  );
}

/** Undefined if the status does not say which generation it is about. */
function observedGenerationOf(
  object: KubeObject,
  conditions: readonly Condition[],
): number | undefined {
  const status = isRecord(object) ? object["status"] : undefined;
  const own = isRecord(status) ? status["observedGeneration"] : undefined;
  const all = [own, ...conditions.map((one) => one.observedGeneration)].filter(
    (one) => typeof one === "number",
  );
  return all.length === 0 ? undefined : Math.max(...all);
}

function conditionsOf(object: KubeObject): readonly Condition[] {
  const status = isRecord(object) ? object["status"] : undefined;
  const found = isRecord(status) ? status["conditions"] : undefined;
  if (!Array.isArray(found)) return [];
  // By convention all conditions have at least these fields.
  return found.filter(isRecord).filter(({ type }) => typeof type === "string") as never;
}
