/**
 * Resolves the files of a compose project to one model. The model has the same content as the
 * output of `docker compose config`, and test/compose-config compares the two. Pure except for the
 * files that it reads.
 */
import { Fields } from "../source/fields.ts";
import { asMap, mapEntries, type SourceMap } from "../source/source-tree.ts";
import { checkConsistency } from "./check-consistency.ts";
import type { ChosenFiles, FileSelection } from "./choose-files.ts";
import { completeService } from "./complete-service.ts";
import type { Variables } from "./interpolate.ts";
import { FileMerger } from "./merge-files.ts";
import { projectName } from "./project-name.ts";
import type { Substitutions } from "./substitutions.ts";

export interface ComposeInput extends FileSelection {
  /** Set if the project runs on servers. */
  readonly production?: object | undefined;
  /** Enabled profiles; `*` enables all. If the list is empty, `COMPOSE_PROFILES` is used. */
  readonly profiles: readonly string[];
  /** Has priority over `COMPOSE_PROJECT_NAME` and `name`. */
  readonly projectName?: string | undefined;
}

export interface ComposeProject {
  readonly name: string;
  /** False if the project has its name from its folder. */
  readonly isNamed: boolean;
  /** Folder of the first file. */
  readonly folder: string;
  /** The files that were merged. */
  readonly files: readonly string[];
  readonly variables: Variables;
  readonly substitutions: Substitutions;
  /** The services without a profile, or with an enabled one. */
  readonly services: SourceMap;
  /** The other services. Their short forms and env files are not resolved. */
  readonly inactiveServices: SourceMap;
  readonly volumes: SourceMap;
  readonly networks: SourceMap;
  readonly configs: SourceMap;
  readonly secrets: SourceMap;
  /** Has the top-level keys that begin with `x-`, without their values. */
  readonly extensions: SourceMap;
  /** The top-level `x-notify`. */
  readonly notify?: SourceMap[string] | undefined;
  /** The top-level `x-isolated`. */
  readonly isIsolated?: boolean | undefined;
  /** The top-level `x-backup`. */
  readonly backup?: SourceMap[string] | undefined;
}

/** Throws `ImportError`. */
export function loadProject(chosen: ChosenFiles, input: ComposeInput): ComposeProject {
  const { files, remarks } = input;
  const { paths, folder } = chosen;
  const merger = new FileMerger(files, remarks);
  const documents = paths.flatMap((path) => merger.documentsOf(path));
  const { name, isNamed } = projectName(
    { ...chosen, documents, given: input.projectName },
    remarks,
  );
  const variables: Variables = { ...chosen.variables, COMPOSE_PROJECT_NAME: name };
  const tree = merger.mergeFiles(paths, { folder, variables, above: [] });
  const all = asMap(tree["services"]);
  const fields = new Fields(all, "services", remarks);
  const profiles = enabledProfiles(input.profiles, variables);
  const active = new Set(fields.keys.filter((key) => isActive(fields.fields(key), profiles)));
  const { substitutions } = merger;
  const isOnServers = input.production !== undefined;
  const around = { files, remarks, variables, substitutions, active, isOnServers };
  const project: ComposeProject = {
    name,
    isNamed,
    folder,
    files: paths,
    variables,
    substitutions,
    services: mapEntries(all, (service, key) =>
      active.has(key) ? completeService(asMap(service), fields.at(key), around) : undefined,
    ),
    inactiveServices: mapEntries(all, (service, key) => (active.has(key) ? undefined : service)),
    volumes: asMap(tree["volumes"]),
    networks: asMap(tree["networks"]),
    configs: asMap(tree["configs"]),
    secrets: asMap(tree["secrets"]),
    extensions: asMap(tree["extensions"]),
    notify: tree["x-notify"],
    isIsolated: new Fields(asMap(tree["x-isolated"]), "x-isolated", remarks).flag("value"),
    backup: tree["x-backup"],
  };
  checkConsistency(project, remarks);
  return project;
}

/**
 * If no profile is given, the empty profile is enabled. Projects rely on this with `profiles: ["",
 * x]`.
 */
function enabledProfiles(given: readonly string[], variables: Variables): readonly string[] {
  if (given.length > 0) return given;
  return (variables["COMPOSE_PROFILES"] ?? "").split(",").map((name) => name.trim());
}

function isActive(service: Fields, profiles: readonly string[]): boolean {
  const own = service.texts("profiles");
  return own.length === 0 || profiles.some((one) => one === "*" || own.includes(one));
}
