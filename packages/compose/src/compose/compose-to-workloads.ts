/** Converts a compose project to workloads. Pure except for the files that it reads. */
import { dnsLabel, ObjectNames } from "../source/object-names.ts";
import type { Workload } from "../workload.ts";
import { checkReferences } from "./check-references.ts";
import { checkValues } from "./check-values.ts";
import { chooseServices } from "./choose-services.ts";
import type {
  ComposeContext,
  LiveSettings,
  NamedService,
  ProductionSettings,
} from "./compose-context.ts";
import { awaitedWorkloads, needsOf } from "./depends-on.ts";
import { watchRulesOf } from "./develop.ts";
import { healthOf } from "./healthcheck.ts";
import { withKeptVolumes } from "./kept-volumes.ts";
import type { ComposeInput, ComposeProject } from "./load-project.ts";
import { backupSecretOf, withBackup } from "./service-backup.ts";
import { imageOf } from "./service-build.ts";
import { placementOf, resourcesOf, rolloutOf } from "./service-deploy.ts";
import { kernelAnnotations } from "./service-kernel.ts";
import { labelsOf } from "./service-labels.ts";
import { runPolicyOf, scheduledPolicyOf } from "./service-life.ts";
import { mountAnnotations, mountsOf } from "./service-mounts.ts";
import { workloadNetworks } from "./service-names.ts";
import { portsOf } from "./service-ports.ts";
import { productionWishesOf } from "./service-production.ts";
import { routesOf } from "./service-routes.ts";
import { scheduleOf } from "./service-schedule.ts";
import { containerSettings, podSettings, optionalField } from "./service-settings.ts";
import { userAnnotations } from "./service-user.ts";
import { variablesOf } from "./service-variables.ts";
import { reportUnsupportedFields } from "./unsupported-fields.ts";

export interface ComposeOptions extends ComposeInput {
  readonly live?: LiveSettings | undefined;
  readonly production?: ProductionSettings | undefined;
  readonly imageVolumes?: ComposeContext["imageVolumes"];
}

export function readCompose(project: ComposeProject, choice: ComposeOptions): readonly Workload[] {
  const { files, remarks, live, production, imageVolumes } = choice;
  const context: ComposeContext = {
    project,
    files,
    remarks,
    live,
    production,
    imageVolumes,
    configMaps: new ObjectNames(),
    secrets: new ObjectNames(),
    claims: new ObjectNames(),
  };
  const chosen = chooseServices(context);
  for (const { service } of chosen) checkValues(service);
  checkReferences(
    chosen.map(({ service }) => service),
    project,
  );
  const names = new ObjectNames();
  // The namespace `default` already has a Service with this name.
  names.take("kubernetes", "the API server");
  const named = chosen.map((one) => ({ ...one, label: names.take(dnsLabel(one.name), one.name) }));
  const labels = new Map(named.map(({ name, label }) => [name, label]));
  const needs = needsOf(named.map(({ service }) => service));
  const networks = workloadNetworks(named, context);
  const backup = choice.production && backupSecretOf(context);
  return named.map(({ name, service, label }) => {
    const own = readService({ name, service, label, needs, labels }, context);
    const workload = { ...withKeptVolumes(own, service, context), network: networks.get(name) };
    return choice.production ? withBackup(workload, service, backup) : workload;
  });
}

function readService(named: NamedService, context: ComposeContext): Workload {
  const { service, label } = named;
  const deploy = service.fields("deploy");
  const ports = portsOf(service);
  const { variables, variableSets } = variablesOf(service, context);
  const { health, readinessProbe } = healthOf(named);
  const { image, build } = imageOf(named, context);
  const mounts = mountsOf(named, context);
  const { labels, annotations } = labelsOf(service);
  const production = context.production && productionWishesOf(service, ports);
  const isServer =
    ports.length > 0 || readinessProbe !== undefined || Boolean(production?.domains.length);
  const schedule = (context.production ?? context.live) && scheduleOf(named);
  const workload: Workload = {
    name: label,
    sourceName: named.name,
    path: service.path,
    ...(schedule ? { schedule, ...scheduledPolicyOf(service) } : runPolicyOf(named, isServer)),
    replicas: deploy.integer("replicas") ?? service.integer("scale"),
    container: {
      image,
      ...containerSettings(service),
      ...optionalField("resources", resourcesOf(service)),
      ...optionalField("readinessProbe", readinessProbe),
    },
    pod: { ...podSettings(service), ...placementOf(service, label, context.live) },
    variables,
    variableSets,
    ports,
    mounts,
    labels,
    annotations: {
      ...annotations,
      ...kernelAnnotations(service),
      ...userAnnotations(service),
      ...mountAnnotations(mounts, context),
    },
    rollout: rolloutOf(deploy, context),
    routes: routesOf(service, { variables, ports }, context),
    health,
    waitsFor: awaitedWorkloads(service, named.labels),
    build,
    ...(context.live ? { watch: watchRulesOf(service) } : {}),
    ...(production ? { production } : {}),
  };
  reportUnsupportedFields(service, context);
  return workload;
}
