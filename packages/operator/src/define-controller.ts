import type { KubeObject } from "@sagong/api";
import type { PolicyRule } from "@sagong/api/gen/rbac-v1";
import type { ControllerOptions, Controller, ToolsWithList } from "./controller/controller.ts";
import { labelSelection } from "./controller/label-selection.ts";
import { resourceOf } from "./controller/owned-kinds.ts";
import { watchesOf } from "./controller/watch.ts";
import type { Kind } from "./kind/kind.ts";
import { runControllers } from "./run/run-controllers.ts";

/**
 * Defines a controller for the objects of a kind. Throws `TypeError` if `owns`, `reads` or `watches`
 * name an unknown kind, or if a selector or a right is malformed.
 */
export function controller<T extends KubeObject>(
  kind: Kind<T>,
  options: ControllerOptions<T, ToolsWithList>,
): Controller<T> {
  for (const one of [...(options.owns ?? []), ...(options.reads ?? [])]) resourceOf(one);
  for (const { watched, labelSelector } of watchesOf(options)) {
    resourceOf(watched);
    labelSelection("watch()", labelSelector);
  }
  options.rights?.forEach(checkRight);
  const { name = `${kind.plural}.${kind.group}` } = options;
  const defined: Controller<T> = {
    name,
    kind,
    options,
    run: (how) => runControllers([defined], how),
  };
  return defined;
}

function checkRight(right: PolicyRule, index: number): void {
  const { apiGroups = [], resources = [], nonResourceURLs = [], verbs } = right;
  const hasTarget = nonResourceURLs.length > 0 || (apiGroups.length > 0 && resources.length > 0);
  if (hasTarget && Array.isArray(verbs) && verbs.length > 0) return;
  const example = '{ apiGroups: [""], resources: ["pods/log"], verbs: ["get"] }';
  const given = JSON.stringify(right);
  throw new TypeError(
    `controller(): rights[${index}]: ${given}: expected a rule such as ${example}`,
  );
}
