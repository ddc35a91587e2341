/** Finds the change that gave a faulty field its value, so that the user can undo it. Pure. */
import { PODS, qualifiedResource } from "@sagong/api";
import type { Answer } from "./answer.ts";
import type { Facts } from "./facts.ts";
import { latestChange } from "./pods/recent-change.ts";
import { knownChanges } from "./changes/traced-changes.ts";

/** An object that was changed earlier has probably worked since, and something else broke it. */
const RECENT_MS = 24 * 3_600_000;

/** The answers need their subjects. Pods have rules of their own, which know when a failure began. */
export function withFieldChanges(facts: Facts, answer: Answer): Answer {
  const { causes = [], isWell, isTransient, isGuess, change } = answer;
  if (isWell || isTransient || isGuess || change) return answer;
  if (causes.length > 0)
    return { ...answer, causes: causes.map((cause) => withFieldChanges(facts, cause)) };
  const found = findFieldChange(facts, answer);
  return found ? { ...answer, causes: [found] } : answer;
}

function findFieldChange(facts: Facts, { about, subject, field }: Answer): Answer | undefined {
  if (subject?.namespace === undefined || subject.type === PODS.resource) return undefined;
  const resource = facts.resources.find((one) => qualifiedResource(one) === subject.type);
  if (!resource || !field?.startsWith("spec.")) return undefined;
  const key = { namespace: subject.namespace, name: subject.name };
  const last = knownChanges(facts, resource, key).findLast(({ fields }) => fields.length > 0);
  const isSuspect =
    last?.what === "changed" &&
    facts.nowMs - last.ms < RECENT_MS &&
    last.fields.some((one) => isOnSamePath(one.field, field));
  const found = isSuspect ? latestChange(facts, { about, resource, key }) : undefined;
  return (
    found?.change && {
      ...found,
      subject,
      ...(found.change.source === "managedFields" && { isGuess: true }),
    }
  );
}

/** The history names the items of a list by key, and the rules by index. */
function isOnSamePath(...fields: readonly [string, string]): boolean {
  const [one = "", other = ""] = fields.map((field) => `${field.replaceAll(/\[[^\]]*\]/g, "")}.`);
  return one.startsWith(other) || other.startsWith(one);
}
