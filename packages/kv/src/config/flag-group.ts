/**
 * The structure of the files in `flags/`. Each file defines a group of flags: the types of their
 * values, their rows in the help, their conversion into a part of `StoreConfig`, and their checks.
 * To add a flag, change only that one file.
 */
import type { FlagKind } from "./flag-kinds.ts";

export interface FlagSpec<Value = unknown> {
  readonly kind: FlagKind<Value>;
  /** The default as text. It is parsed like a value from the command line. */
  readonly default: string;
  readonly help: string;
  /**
   * Returns a warning if the value has less effect in Sagong than in etcd. The warning is logged
   * after `--name=value: `.
   */
  caveat?(value: Value): string | undefined;
  /** The flag's name in etcd 3.5 (`experimental-…`). The old name still works. */
  readonly formerly?: string;
}

/** A flag of etcd that has no effect here. It is accepted, and the log explains why it has no effect. */
export interface UnusedFlag {
  readonly kind: FlagKind<unknown>;
  /** etcd's default. */
  readonly default: string;
  /**
   * The reason, logged after "has no effect: ". Omitted if the flag only accepts the value that
   * disables the feature.
   */
  readonly why?: string;
  readonly formerly?: string;
}

/**
 * `Flags` maps each flag's name to the type of its value. `Config` is the group's part of
 * `StoreConfig`. If `read` also uses flags from other groups, `Seen` lists all the flags it uses.
 */
export interface FlagGroup<Flags, Config, Seen = Flags, Checked = Config> {
  readonly title: string;
  /** Listed in the order shown by `--help`. */
  readonly flags: { readonly [Name in keyof Flags]: FlagSpec<Flags[Name]> };
  readonly unused?: Readonly<Record<string, UnusedFlag>>;
  /** Throws `ConfigError`. */
  read(flags: Seen, isGiven: GivenFlags<Seen>): Config;
  /** Returns the first error in the settings, which may have been written by hand. */
  check?(config: Checked): string | undefined;
}

/** Whether the user set a flag, on the command line or through its environment variable. */
export type GivenFlags<Flags> = (name: keyof Flags) => boolean;

/** The settings are invalid. The message explains the error in one sentence. */
export class ConfigError extends Error {
  override readonly name: string = "ConfigError";
}

/** A flag, its value, and the minimum and maximum of the value. */
type FlagRange = readonly [flag: string, value: number, least: number, most: number];

export function checkRanges(ranges: readonly FlagRange[]): string | undefined {
  for (const [flag, value, least, most] of ranges) {
    if (value < least || value > most) {
      return `--${flag} is ${value}, expected a number from ${least} to ${most}`;
    }
  }
  return undefined;
}
