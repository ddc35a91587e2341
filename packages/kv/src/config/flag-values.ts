/**
 * The settings that the user gave to `sagong store`, by flag name. They come from Go-style
 * arguments (`-name v`, `--name v`, `--name=v`) and from `ETCD_*` variables. An argument takes
 * precedence over its variable.
 */
import { parseGoBoolean } from "@sagong/base";
import { ConfigError } from "./flag-group.ts";
import { environmentName, FLAG_KINDS } from "./flag-table.ts";

/** A value as it was typed, and its source for error messages. */
export interface FlagValue {
  readonly text: string;
  readonly where: string;
}

export type FlagValues = ReadonlyMap<string, FlagValue>;

export type Environment = Readonly<Record<string, string | undefined>>;

/** Throws `ConfigError` with the texts of Go's `flag` package. */
export function parseArguments(args: readonly string[]): FlagValues | "help" | "version" {
  const given = new Map<string, FlagValue>();
  for (let i = 0; i < args.length; i++) {
    const argument = args[i] ?? "";
    if (!/^-./.test(argument)) throw new ConfigError(`'${argument}' is not a valid flag`);
    const [, name, value] = /^--?([^-=][^=]*)(?:=([^]*))?$/.exec(argument) ?? [];
    if (name === undefined) throw new ConfigError(`bad flag syntax: ${argument}`);
    if (name === "help" || name === "h") return "help";
    if (name === "version") {
      const isWanted = parseGoBoolean(value ?? "true");
      if (isWanted) return "version";
      if (isWanted === false) continue;
      throw new ConfigError(`invalid boolean value "${value}" for -version: parse error`);
    }
    const kind = FLAG_KINDS.get(name);
    if (!kind) {
      throw new ConfigError(`flag provided but not defined: -${name} (see sagong store --help)`);
    }
    const text = value ?? (kind.isSwitch ? "true" : args[++i]);
    if (text === undefined) throw new ConfigError(`flag needs an argument: -${name}`);
    given.set(name, { text, where: `flag -${name}` });
  }
  return given;
}

/** An empty variable counts as missing. */
export function readVariables(environment: Environment): FlagValues {
  const given = new Map<string, FlagValue>();
  for (const name of FLAG_KINDS.keys()) {
    const where = environmentName(name);
    const text = environment[where];
    if (text) given.set(name, { text, where });
  }
  return given;
}

/** Returns warnings about variables that have no effect. */
export function unusedVariableWarnings(
  environment: Environment,
  { args, variables }: { readonly args: FlagValues; readonly variables: FlagValues },
): readonly string[] {
  const known = new Set([...FLAG_KINDS.keys()].map(environmentName));
  const unknown = Object.keys(environment)
    .filter((name) => name.startsWith("ETCD_") && !known.has(name))
    .map((name) => `unrecognized environment variable ${name}`);
  const shadowed = [...args.keys()]
    .filter((name) => variables.has(name))
    .map((name) => `${environmentName(name)} is not used: --${name} is given too`);
  return [...unknown, ...shadowed];
}
