/**
 * kubectl's flag syntax on top of commander: `-n=x` and `--watch=false` have the same meaning as in
 * kubectl, and durations may have several units.
 */
import { type Integer, parseInteger } from "@sagong/api/codec";
import { parseDurationMs } from "@sagong/base";
import { type Command as Program, InvalidArgumentError, Option } from "commander";

/**
 * Declares a flag of a command. Takes the arguments of commander's `option()`: either a default, or
 * a parser and a default.
 */
export function option<T>(
  flags: string,
  description: string,
  parse?: string | ((text: string, previous: T) => T),
  initially?: T,
): Option {
  const declared = new Option(flags, description);
  if (typeof parse === "function") return declared.argParser(parse).default(initially);
  return declared.default(parse);
}

/** A boolean flag that also accepts `--name=true` and `--name=false`. */
export function switchOption(flags: string, description: string, initially = false): Option {
  return Object.assign(new Option(flags, description), { initially });
}

export function addOptions(program: Program, options: readonly Option[]): Program {
  for (const one of options) {
    program.addOption(one);
    if (!("initially" in one)) continue;
    program.addOption(new Option(`--no-${one.name()}`, one.description).hideHelp());
    // The value is not declared as the option's default, because the help would then print it for
    // every flag.
    program.setOptionValueWithSource(one.attributeName(), one.initially, "default");
  }
  return program;
}

/**
 * Rewrites arguments for commander. `optionals` lists the flags with an optional value, which
 * kubectl accepts only after `=`. It maps each flag to the value that applies if the user gives
 * none.
 */
export function kubectlArguments(
  args: readonly string[],
  optionals: Readonly<Record<string, string>> = {},
): string[] {
  const end = args.indexOf("--");
  const words = end < 0 ? args : args.slice(0, end);
  return [
    ...words.flatMap((word) => {
      const short = /^(-[A-Za-z])=([\s\S]*)$/.exec(word);
      if (short?.[2] === "true") return short[1] ?? word;
      if (short) return `${short[1]}${short[2]}`;
      const bare = optionals[word];
      if (bare !== undefined) return `${word}=${bare}`;
      const stated = /^--([a-z-]+)=(true|false)$/i.exec(word);
      if (!stated || `--${stated[1]}` in optionals) return word;
      if (stated[2] === "true") return `--${stated[1]}`;
      // Flags with a negative name (--no-headers) are off by default.
      return stated[1]?.startsWith("no-") ? [] : `--no-${stated[1]}`;
    }),
    ...(end < 0 ? [] : args.slice(end)),
  ];
}

/** Parses a Go duration (`1h30m`, `500ms`, `-1s`) or `0` into milliseconds. */
export function goDurationMs(text: string): number {
  const ms = parseDurationMs(text);
  if (ms !== undefined) return ms;
  throw new InvalidArgumentError("Expected a duration such as 500ms, 30s, 5m or 1h30m.");
}

/** Collects the values of a repeatable flag that also accepts comma-separated lists. */
export function collectCommaSeparated(
  value: string,
  previous: readonly string[] = [],
): readonly string[] {
  return [...previous, ...value.split(",").filter((one) => one !== "")];
}

/** Like `collect`, but commas are part of the value. */
export function collectUnsplit(value: string, previous: readonly string[] = []): readonly string[] {
  return [...previous, value];
}

/** Parses a revision, which may have up to 64 bits. */
export function parseRevision(text: string): Integer {
  const value = parseInteger(text);
  if (value !== undefined) return value;
  throw new InvalidArgumentError("Expected a whole number.");
}

/** Like `intLiteral`, but allows a sign. */
export function parseSignedInteger(text: string): number {
  const value = /^[-+]?\d+$/.test(text) ? Number(text) : Number.NaN;
  if (Number.isSafeInteger(value)) return value;
  throw new InvalidArgumentError("Expected a whole number.");
}
