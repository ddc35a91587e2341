/** Says how to take a change back on a server that has no `sagong undo`. Pure. */
import type { KubeObject } from "@sagong/api";
import { quoteIfNeeded } from "@sagong/base";
import { withNamespace } from "../answer.ts";
import type { Facts } from "../facts.ts";
import type { PastChange } from "../questions.ts";
import { type Manager, managerOf, managerText } from "../owners/manager-of.ts";
import { helmRevisionsOf } from "./helm-revisions.ts";

export function revertAdvice(
  facts: Facts,
  { about, object }: { readonly about: string; readonly object: KubeObject },
  change: PastChange,
): string {
  // A change by hand is in no repository and in no release.
  const manager = change.author.startsWith("kubectl") ? undefined : managerOf(object);
  if (manager && manager.tool !== "Helm")
    return `revert it in the source of ${managerText(manager)}`;
  if (manager && change.author === "helm") return helmAdvice(facts, manager, change);
  const target = withNamespace(quoteIfNeeded(about), object);
  return change.rollout === undefined
    ? `kubectl edit ${target}`
    : `kubectl rollout undo ${target} --to-revision=${change.rollout - 1}`;
}

function helmAdvice(
  facts: Facts,
  { namespace = "default", name }: Manager,
  change: PastChange,
): string {
  const good = helmRevisionsOf(facts, namespace, name)
    .filter(({ ms }) => ms <= change.ms)
    .slice(0, -1)
    .findLast(({ status }) => status === "superseded" || status === "deployed");
  const release = `-n ${quoteIfNeeded(namespace)} ${quoteIfNeeded(name)}`;
  return good
    ? `helm rollback ${release} ${good.number}`
    : `helm rollback ${release} REVISION, with a revision from helm history`;
}
