import { describe, expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import { BUILT_IN_KINDS } from "./built-in-kinds.ts";
import type { ServedKind } from "./kind-definition.ts";
import { ALPHA_AND_BETA_KINDS } from "./alpha-and-beta-kinds.ts";

const { facts } = loadSchema();

/** Kubernetes' own discovery entry for a resource or a subresource. */
function discoveryEntryOf({ group, version, resource }: ServedKind, subresource?: string) {
  return facts.resources.find(
    (one) =>
      one.group === group &&
      one.version === version &&
      one.resource === resource &&
      one.subresource === subresource,
  );
}

/** Discovery's verb for each connection method in the schema. The other methods have no verb. */
const VERBS_OF_CONNECTIONS: ReadonlyMap<string, string> = new Map([
  ["connect:delete", "delete"],
  ["connect:get", "get"],
  ["connect:patch", "patch"],
  ["connect:post", "create"],
  ["connect:put", "update"],
]);

const discoveryVerbsOf = (verb: string): string[] =>
  verb.startsWith("connect:") ? [VERBS_OF_CONNECTIONS.get(verb) ?? []].flat() : [verb];

describe("BUILT_IN_KINDS", () => {
  const all = [...BUILT_IN_KINDS, ...ALPHA_AND_BETA_KINDS];
  it.each(all.map((kind) => [`${kind.resource}.${kind.version}.${kind.group}`, kind] as const))(
    "%s has the same discovery entry as in Kubernetes",
    (_name, kind) => {
      const known = discoveryEntryOf(kind);
      expect({ ...kind, verbs: kind.verbs.filter((verb) => verb !== "watch") }).toMatchObject({
        kind: known?.kind,
        namespaced: known?.namespaced,
        verbs: known?.verbs,
        shortNames: known?.shortNames ?? [],
        categories: known?.categories ?? [],
        singular: known?.kind.toLowerCase(),
      });
      for (const part of kind.subresources) {
        const own = discoveryEntryOf(kind, part.name);
        expect(part).toMatchObject({
          kind: own?.kind,
          group: own?.kindGroup ?? kind.group,
          version: own?.kindVersion ?? kind.version,
          verbs: own?.verbs.flatMap(discoveryVerbsOf).toSorted(),
        });
      }
    },
  );
});
