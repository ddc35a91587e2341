/** Converts a compose project to workloads. Pure except for the files that it reads. */
import { shellWord } from "@sagong/base";
import { Fields } from "../source/fields.js";
import { dnsLabel, ObjectNames } from "../source/object-names.js";
import type { Remarks } from "../source/remarks.js";
import { splitLabels } from "../source/split-labels.js";
import type { Workload } from "../workload.js";
import { checkReferences } from "./check-references.js";
import { checkValues } from "./check-values.js";
import type { ComposeContext, LiveSettings } from "./compose-context.js";
import { awaitedWorkloads, type Needs, needsOf } from "./depends-on.js";
import { watchRulesOf } from "./develop.js";
import { readinessOf } from "./healthcheck.js";
import { type ComposeInput, loadProject } from "./load-project.js";
import { placementOf, resourcesOf, rolloutOf } from "./service-deploy.js";
import { mountsOf } from "./service-mounts.js";
import { portsOf } from "./service-ports.js";
import { routesOf } from "./service-routes.js";
import { containerSettings, podSettings, some } from "./service-settings.js";
import { variablesOf } from "./service-variables.js";
import { UNSUPPORTED_FIELDS } from "./unsupported-fields.js";

export interface ComposeChoice extends ComposeInput {
  /** Enabled profiles. Services without a profile are always included; `*` enables all. */
  readonly profiles: readonly string[];
  readonly live?: LiveSettings | undefined;
}

export function readCompose(choice: ComposeChoice): readonly Workload[] {
  const { files, remarks, profiles, live } = choice;
  const project = loadProject(choice);
  const context: ComposeContext = {
    project,
    files,
    remarks,
    live,
    configMaps: new ObjectNames(),
    secrets: new ObjectNames(),
    claims: new ObjectNames(),
  };
  const all = new Fields(project.services, "services", remarks);
  const chosen = all.keys
    .map((name) => ({ name, service: all.fields(name) }))
    .filter(({ service }) => {
      if (service.tree("provider") !== undefined) {
        remarks.lose(service.path, "not converted: its provider is a program outside Compose");
        return false;
      }
      const own = service.texts("profiles");
      const isChosen =
        own.length === 0 || own.some((one) => profiles.includes(one)) || profiles.includes("*");
      if (!isChosen)
        remarks.note(service.path, `not converted: only with --profile ${own.join(" or ")}`);
      return isChosen;
    });
  for (const { service } of chosen) checkValues(service);
  checkReferences(
    chosen.map(({ service }) => service),
    project,
  );
  const names = new ObjectNames();
  const named = chosen.map((one) => ({ ...one, label: names.take(dnsLabel(one.name), one.name) }));
  const labels = new Map(named.map(({ name, label }) => [name, label]));
  const needs = needsOf(named.map(({ service }) => service));
  remarkOnNetworks(
    named.map(({ service }) => service),
    context,
  );
  const workloads = named.map(({ name, service, label }) =>
    readService({ name, service, label, needs, labels }, context),
  );
  remarkOnSharedVolumes(workloads, remarks);
  return workloads;
}

/**
 * Adds a remark for each volume that several services use. Such a volume often passes files from
 * one service's image to another service.
 */
function remarkOnSharedVolumes(workloads: readonly Workload[], remarks: Remarks): void {
  const names = workloads.flatMap(({ mounts }) => [
    ...new Set(mounts.flatMap(({ storage }) => (storage.kind === "claim" ? [storage.name] : []))),
  ]);
  for (const name of new Set(names.filter((one, at) => names.indexOf(one) !== at))) {
    remarks.note(
      "volumes",
      `${name} is empty at first: Docker copies the image's files into it; in Kubernetes, use an init container for this`,
    );
  }
}

/**
 * Adds a remark about separate networks: in Kubernetes, all pods of a namespace can reach each
 * other.
 */
function remarkOnNetworks(services: readonly Fields[], { project, remarks }: ComposeContext): void {
  const used = new Set(
    services.map((service) => {
      const names = service.fields("networks").keys.toSorted();
      return names.length === 0 ? "default" : names.join(" ");
    }),
  );
  const networks = new Fields(project.networks, "networks", remarks);
  const isInternal = networks.keys.some((name) => networks.fields(name).flag("internal"));
  if (used.size > 1 || isInternal) {
    remarks.lose(
      "networks",
      "separate services in Compose; in Kubernetes, all pods reach each other unless a NetworkPolicy forbids it",
    );
  }
}

interface NamedService {
  readonly name: string;
  readonly label: string;
  readonly service: Fields;
  readonly needs: Needs;
  /** Names of all services in the cluster. */
  readonly labels: ReadonlyMap<string, string>;
}

function readService(named: NamedService, context: ComposeContext): Workload {
  const { service, label } = named;
  const deploy = service.fields("deploy");
  const ports = portsOf(service);
  const { variables, variableSets } = variablesOf(service, context);
  const given = textPairs({ ...service.pairs("labels"), ...service.pairs("annotations") });
  const routes = routesOf({ ...given, ...textPairs(deploy.pairs("labels")) }, variables, ports);
  const kept = Object.entries(given).filter(([key]) => !key.startsWith("traefik."));
  const readinessProbe = readinessOf(service);
  const { image, buildArguments } = imageOf(named, context);
  const workload: Workload = {
    name: label,
    sourceName: named.name,
    path: service.path,
    ...lifeOf(named, ports.length > 0 || readinessProbe !== undefined),
    replicas: deploy.integer("replicas") ?? service.integer("scale"),
    container: {
      image,
      ...containerSettings(service),
      ...some("resources", resourcesOf(service)),
      ...some("readinessProbe", readinessProbe),
    },
    pod: { ...podSettings(service), ...placementOf(service, label) },
    variables,
    variableSets,
    ports,
    isAddressed:
      named.needs.get(named.name)?.has("service_started") === true ||
      named.needs.get(named.name)?.has("service_healthy") === true,
    otherNames: otherNamesOf(named),
    mounts: mountsOf(service, context),
    ...splitLabels(Object.fromEntries(kept), {
      path: service.at("labels"),
      remarks: context.remarks,
    }),
    rollout: rolloutOf(deploy),
    routes,
    waitsFor: awaitedWorkloads(service, named.labels),
    buildArguments,
    ...(context.live ? { watch: watchRulesOf(service) } : {}),
  };
  deploy.pass("endpoint_mode");
  deploy.loseRest();
  service.pass("attach", "container_name", "stop_signal", "networks", "links", "profiles");
  if (service.text("stop_signal") !== undefined) {
    context.remarks.lose(service.at("stop_signal"), "is set by the image (STOPSIGNAL)");
  }
  if (/^(?:|json-file|local)$/.test(service.fields("logging").text("driver") ?? ""))
    service.pass("logging");
  service.loseRest(UNSUPPORTED_FIELDS);
  return workload;
}

function textPairs(
  pairs: Readonly<Record<string, string | null>>,
): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(pairs).map(([key, value]) => [key, value ?? ""]));
}

/**
 * Whether the service runs forever or completes. This follows from the conditions of dependent
 * services and from its restart policy.
 */
function lifeOf(
  { name, service, needs }: NamedService,
  isServer: boolean,
): Pick<Workload, "runs" | "retries"> {
  const deploy = service.fields("deploy");
  const policy = deploy.fields("restart_policy");
  const mode = deploy.text("mode") ?? "replicated";
  const restart = policy.text("condition") ?? service.text("restart");
  const attempts =
    policy.integer("max_attempts") ?? Number(/^on-failure:(\d+)$/.exec(restart ?? "")?.[1] ?? 0);
  policy.pass("delay", "window");
  policy.loseRest();
  const conditions = needs.get(name) ?? new Set();
  const isOnce =
    mode.endsWith("-job") ||
    conditions.has("service_completed_successfully") ||
    (/^(?:no|none|false)$/.test(restart ?? "") && !isServer && conditions.size === 0);
  if (isOnce) return { runs: "once", ...(attempts > 0 ? { retries: attempts } : {}) };
  return { runs: mode === "global" ? "on-every-node" : "always" };
}

function imageOf(
  { name, service }: NamedService,
  { project, remarks }: ComposeContext,
): { readonly image: string; readonly buildArguments?: readonly string[] } {
  // Empty if a variable is missing, which was already reported.
  const image = service.text("image") || undefined;
  const isBuilt = service.tree("build") !== undefined;
  service.pass("build");
  if (image === undefined && !isBuilt) {
    remarks.lose(service.path, "has neither image nor build: set an image");
  }
  const own = image ?? `${project.name}-${name}`;
  if (!isBuilt) return { image: own };
  const words = buildArguments(own, service.fields("build"));
  const command = `sagong image build ${words.map(shellWord).join(" ")}`;
  remarks.note(
    service.at("build"),
    `build the image on each node, or push it to a registry: ${command}`,
    { buildArguments: words },
  );
  return { image: own, buildArguments: words };
}

/** Additional names under which Docker's DNS resolves the service. */
function otherNamesOf({ name, service }: NamedService): readonly string[] {
  const networks = service.fields("networks");
  const aliases = networks.keys.flatMap((network) => networks.fields(network).texts("aliases"));
  const container = service.text("container_name");
  return [...new Set([...aliases, ...(container === undefined ? [] : [container])])].filter(
    (other) => other !== name,
  );
}

/** Arguments of `sagong image build` for the image of a service, from its `build`. */
function buildArguments(image: string, build: Fields): readonly string[] {
  const context = build.text("context") ?? ".";
  const file = build.text("dockerfile");
  const target = build.text("target");
  return [
    "--tag",
    image,
    // Compose resolves the Dockerfile's path in the build context. Builders resolve it in the
    // current folder.
    ...(file === undefined ? [] : ["--file", file.startsWith("/") ? file : `${context}/${file}`]),
    ...(target === undefined ? [] : ["--target", target]),
    ...Object.entries(build.pairs("args")).flatMap(([name, value]) => [
      "--build-arg",
      value === null ? name : `${name}=${value}`,
    ]),
    context,
  ];
}
