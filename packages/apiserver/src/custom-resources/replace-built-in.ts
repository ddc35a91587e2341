/** Lets an installed definition serve a built-in kind of the Gateway API or of volume snapshots. */
import type { Resource } from "@sagong/api";
import { additionalVersionOf, type KindDefinition } from "@sagong/api/kinds";

/**
 * Returns the kinds to serve in place of `builtIn`. Sagong's components use the version of
 * `builtIn`. If the definition does not serve that version, it becomes an unlisted alias of the
 * storage version. For example, Gateway API 1.4 has reference grants only in v1beta1.
 *
 * Throws if the stored objects cannot belong to the definition.
 */
export function replaceBuiltIn(
  builtIn: Resource,
  served: readonly KindDefinition[],
  stored: KindDefinition,
): readonly KindDefinition[] {
  if (stored.kind !== builtIn.kind || stored.namespaced !== builtIn.namespaced)
    throw new Error(`the definition has ${describe(stored)}: expected ${describe(builtIn)}`);
  const aliases: readonly KindDefinition[] = served.some(
    ({ version }) => version === builtIn.version,
  )
    ? []
    : [{ ...additionalVersionOf(stored, builtIn.version), isUnlisted: true }];
  return [...served, ...aliases].map((kind) => ({ ...kind, replacesBuiltIn: true }));
}

function describe({ kind, namespaced }: Resource): string {
  return `the kind ${kind} and the scope ${namespaced ? "Namespaced" : "Cluster"}`;
}
