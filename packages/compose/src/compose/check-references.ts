/**
 * Checks that the services, volumes, networks, configs and secrets that a service names exist.
 * Compose also refuses a project with a missing reference. Pure.
 */
import { didYouMean } from "@sagong/base";
import { type Fields, unexpectedValueError } from "../source/fields.ts";
import type { SourceMap } from "../source/source-tree.ts";
import { entriesOf } from "./canonical-service.ts";
import type { ComposeProject } from "./load-project.ts";

interface Reference {
  readonly at: string;
  readonly name: string;
}

/** Network that every project has without a definition. */
const DEFAULT_NETWORK = "default";

/** `services` contains only the converted services. Services of other profiles are not checked. */
export function checkReferences(services: readonly Fields[], project: ComposeProject): void {
  for (const service of services) {
    const neededAt = service.at("depends_on");
    const needed = service.fields("depends_on").keys.map((name) => ({ at: neededAt, name }));
    const linked = service.texts("links").map((text, index) => ({
      at: `${service.at("links")}[${index}]`,
      name: text.split(":", 1)[0] ?? "",
    }));
    checkNamesExist(
      [...needed, ...linked],
      { ...project.inactiveServices, ...project.services },
      "a service of this project",
    );
    const volumes = entriesOf(service, "volumes")
      .filter((volume) => (volume.text("type") ?? "volume") === "volume")
      .flatMap((volume) => sourceOf(volume));
    checkNamesExist(volumes, project.volumes, definedIn("volumes"));
    const networks = service
      .fields("networks")
      .keys.filter((name) => name !== DEFAULT_NETWORK)
      .map((name) => ({ at: service.at("networks"), name }));
    checkNamesExist(networks, project.networks, definedIn("networks"));
    for (const part of ["configs", "secrets"] as const)
      checkNamesExist(entriesOf(service, part).flatMap(sourceOf), project[part], definedIn(part));
  }
}

const definedIn = (part: string): string => `a name that is defined in the top-level ${part}`;

function sourceOf(entry: Fields): readonly Reference[] {
  const name = entry.text("source");
  return name === undefined ? [] : [{ at: entry.path, name }];
}

function checkNamesExist(
  references: readonly Reference[],
  known: SourceMap,
  expected: string,
): void {
  for (const { at, name } of references) {
    if (Object.hasOwn(known, name)) continue;
    throw unexpectedValueError(at, name, `${expected}${didYouMean(name, Object.keys(known))}`);
  }
}
