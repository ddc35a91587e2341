/**
 * Accepts a definition's names if no other definition in its group uses them
 * (k8s.io/apiextensions-apiserver pkg/controller/status). After a conflict, the later definition
 * keeps its previous names until the new names are free.
 */
import type {
  CustomResourceDefinition,
  CustomResourceDefinitionNames,
} from "@sagong/api/gen/apiextensions-v1";
import type { DefinitionCondition } from "@sagong/api/kinds";

export interface AcceptedNames {
  readonly names: CustomResourceDefinitionNames;
  readonly condition: DefinitionCondition;
}

/** `others` are all other definitions. */
export function acceptNames(
  { spec, status }: CustomResourceDefinition,
  others: readonly CustomResourceDefinition[],
): AcceptedNames {
  const taken = others
    .filter((one) => one.spec.group === spec.group)
    .flatMap((one) => one.status?.acceptedNames ?? []);
  const resources = new Set(
    taken.flatMap(({ plural, singular, shortNames = [] }) => [plural, singular, ...shortNames]),
  );
  const kinds = new Set(taken.flatMap(({ kind, listKind }) => [kind, listKind]));
  const wanted = spec.names;
  const before = status?.acceptedNames;
  let conflict: Pick<DefinitionCondition, "message" | "reason"> | undefined;

  /** Returns the wanted name if it is free, and otherwise the previous name. */
  const accept = <T extends string | undefined>(
    [now, had]: readonly [T, T | undefined],
    used: ReadonlySet<string | undefined>,
    reason: string,
  ): T | undefined => {
    if (now === had || !used.has(now)) return now;
    conflict = { reason, message: `${JSON.stringify(now)} is already in use` };
    return had;
  };
  const plural = accept([wanted.plural, before?.plural], resources, "PluralConflict") ?? "";
  const singular = accept([wanted.singular, before?.singular], resources, "SingularConflict");
  const used = (wanted.shortNames ?? []).filter(
    (name) => !before?.shortNames?.includes(name) && resources.has(name),
  );
  if (used.length > 0) {
    const texts = used.map((name) => `${JSON.stringify(name)} is already in use`);
    const message = texts.length === 1 ? texts[0] : `[${texts.join(", ")}]`;
    conflict = { reason: "ShortNamesConflict", message };
  }
  const shortNames = used.length === 0 ? wanted.shortNames : before?.shortNames;
  const kind = accept([wanted.kind, before?.kind], kinds, "KindConflict") ?? "";
  const listKind = accept([wanted.listKind, before?.listKind], kinds, "ListKindConflict");
  const { categories } = wanted;
  return {
    names: {
      plural,
      kind,
      ...(singular === undefined ? {} : { singular }),
      ...(shortNames ? { shortNames } : {}),
      ...(listKind === undefined ? {} : { listKind }),
      ...(categories ? { categories } : {}),
    },
    condition: conflict
      ? { type: "NamesAccepted", status: "False", ...conflict }
      : {
          type: "NamesAccepted",
          status: "True",
          reason: "NoConflicts",
          message: "no conflicts found",
        },
  };
}
