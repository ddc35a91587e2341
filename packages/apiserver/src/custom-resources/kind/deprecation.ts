/** The warning for clients of a deprecated version. */
import type {
  CustomResourceDefinition,
  CustomResourceDefinitionVersion,
} from "@sagong/api/gen/apiextensions-v1";
import { compareVersions } from "@sagong/api/meta";

export function deprecationOf(
  { spec }: CustomResourceDefinition,
  { name, deprecated, deprecationWarning }: CustomResourceDefinitionVersion,
): string | undefined {
  if (!deprecated) return undefined;
  if (deprecationWarning !== undefined) return deprecationWarning;
  const { group, names, versions } = spec;
  const [better] = versions
    .filter((one) => one.served && !one.deprecated && compareVersions(one.name, name) < 0)
    .toSorted((a, b) => compareVersions(a.name, b.name));
  const instead = better ? `; use ${group}/${better.name} ${names.kind}` : "";
  return `${group}/${name} ${names.kind} is deprecated${instead}`;
}
