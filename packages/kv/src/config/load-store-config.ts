/**
 * Creates the `StoreConfig` of `sagong store` from flags, environment and configuration file. A
 * flag has precedence over its `ETCD_*` variable, which has precedence over the default. With a
 * configuration file, flags and variables are ignored, as in etcd. Every error is one sentence,
 * with etcd's text if there is one.
 */
import { FEATURE_GATES, type FeatureGates } from "./feature-gates.ts";
import { ConfigError } from "./flag-group.ts";
import type { FlagKind } from "./flag-kinds.ts";
import {
  buildConfig,
  environmentName,
  STORE_FLAGS,
  type StoreFlags,
  UNUSED_FLAGS,
} from "./flag-table.ts";
import {
  type Environment,
  type FlagValue,
  type FlagValues,
  parseArguments,
  readVariables,
  unusedVariableWarnings,
} from "./flag-values.ts";
import { withCurrentNames } from "./renamed-flags.ts";
import { checkStoreConfig, type StoreConfig } from "./store-config.ts";

export type { Environment } from "./flag-values.ts";

export type LoadedConfig =
  | { readonly kind: "config"; readonly config: StoreConfig; readonly warnings: readonly string[] }
  | { readonly kind: "help" }
  | { readonly kind: "version" }
  | { readonly kind: "error"; readonly error: string };

/** Texts of values, by the flag's name. */
type FlagDefaults = Readonly<Record<string, string>>;

/** etcd's message. */
const ONLY_THE_FILE =
  "loaded server configuration, other configuration command line flags and environment variables " +
  "will be ignored if provided";

/**
 * Loads settings from flags and the environment only. Use `loadStoreSettings` for configuration
 * files. It is separate so that the YAML library is loaded only when needed.
 */
export function loadStoreConfig(args: readonly string[], environment: Environment): LoadedConfig {
  return load(args, environment, { readFile: refuseFile, defaults: {} });
}

/** `defaults` replaces the defaults of the flags that it names. */
export async function loadStoreSettings(
  args: readonly string[],
  environment: Environment,
  defaults: FlagDefaults = {},
): Promise<LoadedConfig> {
  const isNamed =
    args.some((text) => /config.file/i.test(text)) || environmentName("config-file") in environment;
  const readFile = isNamed ? (await import("./config-file.ts")).readConfigFile : refuseFile;
  return load(args, environment, { readFile, defaults });
}

function refuseFile(path: string): never {
  throw new ConfigError(`--config-file ${path} is for sagong store: give flags in its place`);
}

function load(
  args: readonly string[],
  environment: Environment,
  {
    readFile,
    defaults,
  }: { readonly readFile: (path: string) => FlagValues; readonly defaults: FlagDefaults },
): LoadedConfig {
  try {
    const given = parseArguments(args);
    if (given === "help" || given === "version") return { kind: given };
    const variables = readVariables(environment);
    const path = (given.get("config-file") ?? variables.get("config-file"))?.text;
    const { texts, warnings } = withCurrentNames(
      path ? readFile(path) : new Map([...variables, ...given]),
    );
    const flags = readValues(texts, defaults);
    const config = buildConfig(flags, (name) => texts.has(name));
    const error = checkStoreConfig(config);
    if (error !== undefined) return { kind: "error", error };
    return {
      kind: "config",
      config,
      warnings: [
        ...(path
          ? [ONLY_THE_FILE]
          : unusedVariableWarnings(environment, { args: given, variables })),
        ...warnings,
        ...caveatWarnings(flags, texts),
        ...unusedFlagWarnings(texts),
        ...unusedGateWarnings(flags["feature-gates"]),
      ],
    };
  } catch (error) {
    if (error instanceof ConfigError) return { kind: "error", error: error.message };
    throw error;
  }
}

function readValues(given: FlagValues, defaults: FlagDefaults): StoreFlags {
  const values: Record<string, unknown> = {};
  for (const [name, { kind, ...row }] of STORE_FLAGS) {
    const text = given.get(name) ?? { text: defaults[name] ?? row.default, where: "the default" };
    values[name] = readValue(text, kind);
  }
  // The type of each group guarantees that its rows parse to the types of its flags.
  return values as unknown as StoreFlags;
}

function caveatWarnings(flags: StoreFlags, given: FlagValues): readonly string[] {
  const values = new Map<string, unknown>(Object.entries(flags));
  return [...given].flatMap(([name, { text }]) => {
    const caveat = STORE_FLAGS.get(name)?.caveat?.(values.get(name));
    return caveat === undefined ? [] : [`--${name}=${text}: ${caveat}`];
  });
}

/** Returns warnings about flags that have no effect here. Invalid values are still refused. */
function unusedFlagWarnings(given: FlagValues): readonly string[] {
  const warnings: string[] = [];
  for (const [name, { kind, why }] of UNUSED_FLAGS) {
    const text = given.get(name);
    if (!text) continue;
    readValue(text, kind);
    if (why !== undefined) warnings.push(`--${name} has no effect: ${why}`);
  }
  return warnings;
}

function unusedGateWarnings(gates: FeatureGates): readonly string[] {
  return Object.entries(FEATURE_GATES).flatMap(([name, row]) =>
    row.unused !== undefined && gates[name as keyof FeatureGates] !== row.default
      ? [`feature gate ${name} has no effect: ${row.unused}`]
      : [],
  );
}

function readValue({ text, where }: FlagValue, kind: FlagKind<unknown>): unknown {
  const parsed = kind.parse(text);
  if (parsed.ok) return parsed.value;
  // Go's flag package has a special message for switches.
  const invalid =
    kind.isSwitch && where.startsWith("flag ")
      ? `invalid boolean value "${text}" for ${where.slice("flag ".length)}`
      : `invalid value "${text}" for ${where}`;
  throw new ConfigError(`${invalid}: ${parsed.error}`);
}
