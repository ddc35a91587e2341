/** Finds the change that took away the rule for a request. Pure. */
import { HTTP_ROUTES, INGRESSES, qualifiedResource, type Resource, type Stored } from "@sagong/api";
import { type Answer, formatList, nameOf, problemAnswer, withNamespace } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { agoText } from "../moment-text.ts";
import { subjectOf } from "../subjects.ts";
import { findRule, type RequestTarget, type RoutingObjects } from "./find-route.ts";

/** Undefined if no recently changed or deleted ingress or route had such a rule. */
export function explainLostRule(
  facts: Facts,
  { rulesOf }: RoutingObjects,
  target: RequestTarget,
): Answer | undefined {
  const edits = [INGRESSES, HTTP_ROUTES]
    .filter((resource) => facts.isServed(resource))
    .flatMap((resource: Resource) =>
      facts.recentEdits(resource).map((edit) => ({ ...edit, resource })),
    )
    .toSorted((a, b) => b.revision - a.revision);
  const serves = (resource: Resource, object: Stored | undefined): boolean =>
    object !== undefined && findRule(rulesOf(resource, object), target) !== undefined;
  const edit = edits.find(
    (one) => serves(one.resource, one.before) && !serves(one.resource, one.after),
  );
  if (!edit) return undefined;
  const { resource, before, after, author, revision, ms } = edit;
  const { namespace, name } = before.metadata;
  const about = nameOf(resource.kind.toLowerCase(), before);
  const places = (after ? rulesOf(resource, after) : []).map(
    ({ route }) => `${route.host}${route.match.path.value}`,
  );
  const left = places.length > 0 ? `; it then had ${formatList([...new Set(places)])}` : "";
  const text = `had a rule for ${target.host}${target.path} until ${author} ${after ? "changed" : "deleted"} it ${agoText(facts.nowMs - ms)}${left}`;
  const last = facts
    .changes(resource, { namespace, name })
    .findLast(({ what, fields }) => what !== "changed" || fields.length > 0);
  const to = last && last.revision > revision ? ` --to ${revision - 1}` : "";
  return problemAnswer(about, text, {
    subject: subjectOf(resource, before.metadata),
    help: [`if that change is a mistake: sagong undo ${withNamespace(about, before)}${to}`],
    change: { type: qualifiedResource(resource), namespace, name, revision, atMs: ms },
  });
}
