/** Reduces a compose project to the services that a command starts. */
import { parseWaitFor, WAIT_FOR, waitForText } from "@sagong/addons/annotations";
import type { Service } from "@sagong/api/gen/core-v1";
import type { Manifest } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";
import type { Workload } from "@sagong/compose";
import type { DevProject } from "../project/load-project.ts";
import { templateOf, withTemplateAnnotations } from "../project/pod-template.ts";

/** Services are identified here by their names in the compose file. */
export interface ServiceChoice {
  /** If empty, all services of the active profiles start, unless `oneOff` is set. */
  readonly services: readonly string[];
  /** Service whose image and files are prepared for a single container. */
  readonly oneOff?: string | undefined;
  /** Whether the dependencies of these services start, too. */
  readonly deps: boolean;
}

export interface ChosenServices {
  /** Workloads come after their data and after the workloads that they depend on. */
  readonly project: DevProject;
  /** The services that the command starts. */
  readonly started: readonly string[];
  /** The started services, plus the services that keep running. */
  readonly running: readonly string[];
}

/** `kept` are services that already run. `load` reads the project, optionally with all profiles. */
export async function loadServices(
  choice: ServiceChoice & { readonly kept: readonly string[] },
  load: (withAllProfiles: boolean) => Promise<DevProject>,
): Promise<ChosenServices> {
  const { services, oneOff, deps, kept } = choice;
  const named = oneOff === undefined ? services : [oneOff];
  const { project, active } = await loadWithServices(named, kept, load);
  const { workloads } = project;
  // A scheduled job runs only if it is named.
  const scheduled = workloads
    .filter(({ schedule }) => schedule)
    .map(({ sourceName }) => sourceName);
  const wanted = named.length > 0 ? named : active.filter((name) => !scheduled.includes(name));
  const needed = inStartOrder(workloads, wanted).map(({ sourceName }) => sourceName);
  const started = (deps ? needed : wanted).filter((name) => name !== oneOff);
  const running = workloads
    .map(({ sourceName }) => sourceName)
    .filter((name) => started.includes(name) || kept.includes(name));
  const prepared = oneOff === undefined ? running : [...running, oneOff];
  return { project: withServices(project, prepared), started, running };
}

/** Throws if `name` is not among the services. */
export function checkService(name: string, services: readonly string[]): void {
  if (services.includes(name)) return;
  throw new CommandError(`no service "${name}": expected one of ${services.join(", ")}`);
}

/**
 * Naming a service overrides its profiles, as in Compose. `active` contains only the services in
 * the given profiles.
 */
async function loadWithServices(
  named: readonly string[],
  kept: readonly string[],
  load: (withAllProfiles: boolean) => Promise<DevProject>,
): Promise<{ readonly project: DevProject; readonly active: readonly string[] }> {
  const namesOf = ({ workloads }: DevProject) => workloads.map(({ sourceName }) => sourceName);
  // Without profiles, the project may have no service at all. Any other error occurs again below.
  const plain = await (named.length > 0 ? load(false).catch(() => undefined) : load(false));
  const active = plain ? namesOf(plain) : [];
  const areActive = (names: readonly string[]) => names.every((name) => active.includes(name));
  if (plain && areActive(named)) {
    // An error in a service of an inactive profile must not prevent the active services from
    // starting.
    const project = areActive(kept) ? plain : await load(true).catch(() => plain);
    return { project, active };
  }
  const project = await load(true);
  if (project.workloads.length === 0)
    throw new CommandError(`cannot choose the service "${named[0]}": expected a Compose project`);
  for (const name of named) checkService(name, namesOf(project));
  return { project, active };
}

/** The wanted services and all that they depend on. Dependencies come first. */
function inStartOrder(all: readonly Workload[], wanted: readonly string[]): readonly Workload[] {
  const [seen, ordered] = [new Set<Workload>(), [] as Workload[]];
  const visit = (workload: Workload | undefined): void => {
    if (!workload || seen.has(workload)) return;
    seen.add(workload);
    for (const { name } of workload.waitsFor ?? []) visit(all.find((one) => one.name === name));
    ordered.push(workload);
  };
  for (const workload of all) if (wanted.includes(workload.sourceName)) visit(workload);
  return ordered;
}

function withServices(project: DevProject, services: readonly string[]): DevProject {
  if (project.workloads.length === 0) return project;
  const workloads = inStartOrder(project.workloads, services).filter(({ sourceName }) =>
    services.includes(sourceName),
  );
  const names = workloads.map(({ name }) => name);
  const others = project.manifests.filter(({ kind, object }) => {
    const app = kind === "Service" ? (object as Service).spec?.selector?.["app"] : undefined; // The kind determines the type.
    return !templateOf(object) && (app === undefined || names.includes(app));
  });
  const own = names.flatMap((name) =>
    project.manifests
      .filter(({ object }) => templateOf(object) && object.metadata.name === name)
      .map((manifest) => restrictDependencies(manifest, names)),
  );
  return { ...project, workloads, manifests: [...others, ...own] };
}

/** A service would wait forever for dependencies that do not start. */
function restrictDependencies(manifest: Manifest, names: readonly string[]): Manifest {
  const all = parseWaitFor(templateOf(manifest.object)?.metadata?.annotations?.[WAIT_FOR] ?? "");
  const present = all.filter(({ name }) => names.includes(name));
  if (present.length === all.length) return manifest;
  const changes = { [WAIT_FOR]: present.length > 0 ? waitForText(present) : undefined };
  return { ...manifest, object: withTemplateAnnotations(manifest.object, changes) };
}
