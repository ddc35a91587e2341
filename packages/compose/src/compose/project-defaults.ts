/**
 * Fills in the values that depend on a project's folder or variables, after its files are merged.
 * An included project has its own folder and variables. Pure.
 */
import {
  asMap,
  isSourceList,
  isSourceMap,
  mapEntries,
  type SourceMap,
  type SourceTree,
} from "../source/source-tree.ts";
import { variableOf, type Variables } from "./interpolate.ts";
import type { Substitutions } from "./substitutions.ts";

interface ProjectContext {
  readonly folder: string;
  readonly variables: Variables;
  readonly substitutions: Substitutions;
}

export function withProjectDefaults(project: SourceMap, place: ProjectContext): SourceMap {
  return mapEntries(project, (entries, part) =>
    mapEntries(asMap(entries), (entry) => {
      if (part === "services") return withServiceDefaults(asMap(entry), place);
      const { environment } = asMap(entry);
      const content =
        typeof environment === "string" ? variableOf(place.variables, environment) : undefined;
      return content === undefined ? entry : { ...asMap(entry), content };
    }),
  );
}

function withServiceDefaults(
  service: SourceMap,
  { folder, variables, substitutions }: ProjectContext,
): SourceMap {
  const withValue = (item: SourceTree): SourceTree => {
    if (typeof item !== "string") return item;
    const value = variableOf(variables, item);
    if (value === undefined) return item;
    substitutions.addVariable(item, value);
    return `${item}=${value}`;
  };
  return mapEntries(service, (value, key) => {
    if (key === "build" && isSourceMap(value))
      return { ...value, context: value["context"] ?? folder };
    // In Compose, only the list form uses the variables of an included project.
    return key === "environment" && isSourceList(value) ? value.map(withValue) : value;
  });
}
