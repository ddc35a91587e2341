/** Parses flag values such as `a=1,b=2` and `key=value` into maps. Pure. */
import { CommandError } from "@sagong/client/session";

/** Parses `a=1,b=2`, as in --selector and --hard. Throws `CommandError`, which names `flag`. */
export function parseKeyValues(text: string, flag: string): Readonly<Record<string, string>> {
  const pairs = text.split(",").filter((part) => part !== "");
  return Object.fromEntries(pairs.map((pair) => parseKeyValue(pair, flag)));
}

export function parseKeyValue(text: string, flag: string): readonly [string, string] {
  const at = text.indexOf("=");
  if (at > 0) return [text.slice(0, at).trim(), text.slice(at + 1)];
  throw new CommandError(`invalid ${flag} ${text}, expected key=value`);
}

/** Parses the values of a repeatable flag; undefined if there are none. */
export function parsePairFlags(
  texts: readonly string[] = [],
  flag: string,
): Readonly<Record<string, string>> | undefined {
  if (texts.length === 0) return undefined;
  return Object.fromEntries(texts.map((text) => parseKeyValue(text, flag)));
}

/**
 * Converts a string of digits to a number. Used for ports, and for counts that may also be
 * percentages.
 */
export function numberOrText(text: string): number | string {
  return /^\d+$/.test(text) ? Number(text) : text;
}
