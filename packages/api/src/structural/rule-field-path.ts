/**
 * Parses the `fieldPath` of a rule, which is relative to the rule's value: `.spec.replicas` or
 * `.labels['a.b']`.
 */
import type { StructuralNode } from "./structural-node.ts";

const STEP = /(?:\.([^.[\]]+)|\['((?:[^'\\]|\\.)*)'\])/y;

/** The path as in error messages. Undefined if the schema has no such field. */
export function ruleFieldPath(path: string, root: StructuralNode): string | undefined {
  let node: StructuralNode | undefined = root;
  let text = "";
  STEP.lastIndex = 0;
  while (STEP.lastIndex < path.length) {
    const [, plain, quoted] = STEP.exec(path) ?? [];
    const name = plain ?? quoted?.replaceAll(/\\(.)/g, "$1");
    if (name === undefined || !node) return undefined;
    const named: StructuralNode | undefined = node.properties.get(name);
    if (!named && node.properties.size > 0) return undefined;
    text += named ? `${text === "" ? "" : "."}${name}` : `[${name}]`;
    node = named ?? node.additional;
  }
  return node && text !== "" ? text : undefined;
}
