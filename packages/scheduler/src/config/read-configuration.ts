/**
 * Reads a KubeSchedulerConfiguration file into scheduler settings. Unknown, invalid and unsupported
 * values are rejected. Each error names the field, its value and the expected value.
 *
 * `parallelism`, the tuning in `clientConnection`, `delayCacheUntilActive` and profiling are
 * accepted but have no effect. They tune kube-scheduler's implementation and do not change where
 * pods run.
 */
import { checkFields, FieldTypeError } from "@sagong/api/codec";
import { Schema } from "@sagong/api/schema";
import { FieldErrors } from "@sagong/api/validation";
import { ObjectError, parseManifests } from "@sagong/client/objects";
import {
  type ExtenderSettings,
  extenderSettings,
  resourcesLeftToExtenders,
} from "../extenders/extender-settings.ts";
import type { Plugins } from "../framework/plugin.ts";
import { DEFAULT_PREEMPTION, PLUGINS, type PluginSettings } from "../plugins/plugin-definitions.ts";
import { choosePlugins } from "./choose-plugins.ts";
import {
  CONFIG_TYPES,
  CONFIG_VERSION,
  type ProfileConfiguration,
  type SchedulerConfiguration,
} from "./configuration.ts";
import { checkLeaderElection, type LeaderSettings, leaderSettings } from "./leader-election.ts";
import { PLUGIN_ARGS } from "./plugin-args.ts";

export interface SchedulerSettings {
  /** Plugins by scheduler name. Pods with other scheduler names are ignored. */
  readonly profiles: ReadonlyMap<string, Plugins>;
  readonly backoff: BackoffSettings;
  readonly leader: LeaderSettings;
  /** External programs that take part in scheduling decisions. */
  readonly extenders: readonly ExtenderSettings[];
  /** Kubeconfig for the API server. Undefined if the file does not specify one. */
  readonly kubeconfig: string | undefined;
}

export interface BackoffSettings {
  readonly firstMs: number;
  readonly maxMs: number;
}

interface ReadContext {
  readonly schema: Schema;
  readonly errors: FieldErrors;
}

/**
 * Parses a configuration. `kubernetes` contains the types of affinities and constraints. Throws
 * `ObjectError`.
 */
export function readSchedulerConfiguration(
  text: string,
  { source, kubernetes }: { readonly source: string; readonly kubernetes: Schema },
): SchedulerSettings {
  const types = { ...kubernetes.facts.types, ...CONFIG_TYPES };
  const schema = new Schema({ ...kubernetes.facts, types });
  const errors = new FieldErrors();
  const value = checkAgainstType("KubeSchedulerConfiguration", documentOf(text, source), {
    schema,
    errors,
  });
  const settings = settingsOf(value as SchedulerConfiguration, { schema, errors }); // Guaranteed by the type table.
  const { causes } = errors;
  if (causes.length === 0) return settings;
  const lines = causes.map(({ field, message }) => (field ? `${field}: ${message}` : message));
  throw new ObjectError(
    `cannot use ${source}: ${lines.length === 1 ? lines[0] : `\n  ${lines.join("\n  ")}`}`,
  );
}

function documentOf(text: string, source: string): object {
  const [manifest, ...more] = parseManifests(text, source);
  if (manifest instanceof ObjectError) throw manifest;
  const refuse = (why: string): never => {
    throw new ObjectError(`cannot use ${source}: ${why}`);
  };
  if (!manifest) return refuse("it is empty, expected a KubeSchedulerConfiguration");
  if (more.length > 0) return refuse(`it has ${more.length + 1} documents, expected one`);
  const { kind, apiVersion, object } = manifest;
  if (kind !== "KubeSchedulerConfiguration")
    return refuse(`kind is ${JSON.stringify(kind)}, expected "KubeSchedulerConfiguration"`);
  if (apiVersion !== CONFIG_VERSION)
    return refuse(`apiVersion is ${JSON.stringify(apiVersion)}, expected "${CONFIG_VERSION}"`);
  // A scheduler configuration has no metadata, but the manifest reader adds it to every object.
  const { metadata, ...rest } = object;
  return Object.keys(metadata).length === 0 ? rest : object;
}

/** Returns the value with unknown fields removed, and reports each unknown field. */
function checkAgainstType(
  typeName: string,
  value: unknown,
  { schema, errors }: ReadContext,
  at = "",
): unknown {
  try {
    const checked = checkFields(schema, typeName, { value });
    for (const error of checked.strictErrors) errors.invalidWithoutValue(at, error);
    return checked.value;
  } catch (error) {
    if (!(error instanceof FieldTypeError)) throw error;
    errors.invalidWithoutValue(at, error.message.replace(/^json: /, ""));
    return {};
  }
}

function settingsOf(config: SchedulerConfiguration, reading: ReadContext): SchedulerSettings {
  const { errors } = reading;
  const { podInitialBackoffSeconds: first = 1, podMaxBackoffSeconds: most = 10 } = config;
  const { parallelism = 16, extenders = [], leaderElection = {} } = config;
  if (parallelism <= 0) {
    const why = "should be an integer value greater than zero";
    errors.invalid("parallelism", parallelism, why);
  }
  checkLeaderElection(leaderElection, "leaderElection", errors);
  if (first <= 0) errors.invalid("podInitialBackoffSeconds", first, "must be greater than 0");
  if (most < first) {
    const why = "must be greater than or equal to PodInitialBackoffSeconds";
    errors.invalid("podMaxBackoffSeconds", most, why);
  }
  checkPercentage(config.percentageOfNodesToScore, "percentageOfNodesToScore", errors);
  return {
    profiles: profilesOf(config, reading),
    backoff: { firstMs: first * 1_000, maxMs: most * 1_000 },
    leader: leaderSettings(leaderElection),
    extenders: extenderSettings(extenders, errors),
    kubeconfig: config.clientConnection?.kubeconfig || undefined,
  };
}

function profilesOf(
  { profiles = [], percentageOfNodesToScore = 0, extenders = [] }: SchedulerConfiguration,
  reading: ReadContext,
): ReadonlyMap<string, Plugins> {
  const { errors } = reading;
  const plugins = new Map<string, Plugins>();
  const places = new Map<string, string>();
  const given = profiles.length === 0 ? [{}] : profiles;
  for (const [i, profile] of given.entries()) {
    const at = `profiles[${i}]`;
    // A profile gets the default name only if it is the only profile.
    const { schedulerName = given.length === 1 ? "default-scheduler" : "" } = profile;
    const before = places.get(schedulerName);
    if (schedulerName === "") errors.required(`${at}.schedulerName`);
    else if (before !== undefined) errors.duplicate(`${at}.schedulerName`, schedulerName);
    places.set(schedulerName, at);
    const made = profileOf(profile, at, {
      ...reading,
      leftOut: resourcesLeftToExtenders(extenders),
    });
    const percentage = profile.percentageOfNodesToScore ?? percentageOfNodesToScore;
    plugins.set(schedulerName, { ...made, percentageOfNodesToScore: percentage });
  }
  return plugins;
}

function profileOf(
  profile: ProfileConfiguration,
  at: string,
  reading: ReadContext & { readonly leftOut: readonly string[] },
): Plugins {
  const { errors, leftOut } = reading;
  const { plugins = {}, pluginConfig = [], percentageOfNodesToScore = 0 } = profile;
  checkPercentage(percentageOfNodesToScore, `${at}.percentageOfNodesToScore`, errors);
  const chosen = choosePlugins(plugins, `${at}.plugins`, errors);
  const told = pluginSettings(pluginConfig, `${at}.pluginConfig`, reading);
  const settings = leftOut.length === 0 ? told : withIgnoredResources(told, leftOut);
  return {
    filters: chosen.filter.flatMap(({ name }) => PLUGINS.get(name)?.filter?.(settings) ?? []),
    scores: chosen.score.flatMap(({ name, weight }) => {
      const plugin = PLUGINS.get(name)?.score?.(settings);
      return plugin ? [{ ...plugin, weight }] : [];
    }),
    preemption:
      chosen.postFilter.length > 0 ? (settings.preemption ?? DEFAULT_PREEMPTION) : undefined,
    percentageOfNodesToScore,
  };
}

function withIgnoredResources(settings: PluginSettings, names: readonly string[]): PluginSettings {
  const { fit } = settings;
  const ignoredResources = [...(fit?.ignoredResources ?? []), ...names];
  return {
    ...settings,
    fit: { ignoredResourceGroups: [], strategy: undefined, ...fit, ignoredResources },
  };
}

function pluginSettings(
  configs: NonNullable<ProfileConfiguration["pluginConfig"]>,
  at: string,
  reading: ReadContext,
): PluginSettings {
  const { errors } = reading;
  let settings: PluginSettings = {};
  for (const [i, { name = "", args = {} }] of configs.entries()) {
    const path = `${at}[${i}]`;
    const definition = PLUGIN_ARGS.get(name);
    if (name === "") errors.required(`${path}.name`);
    else if (!definition) errors.notSupported(`${path}.name`, name, [...PLUGIN_ARGS.keys()]);
    else if (configs.findIndex((one) => one.name === name) < i) errors.duplicate(path, name);
    else {
      const value = checkAgainstType(`${name}Args`, args, reading, `${path}.args`) as object; // Guaranteed by the type table.
      definition.check(value, `${path}.args`, errors);
      settings = { ...settings, ...definition.settings(value) };
    }
  }
  return settings;
}

function checkPercentage(value: number | undefined, at: string, errors: FieldErrors): void {
  if (value !== undefined && (value < 0 || value > 100))
    errors.invalid(at, value, "not in valid range [0-100]");
}
