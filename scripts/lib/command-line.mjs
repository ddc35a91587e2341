// @ts-check
/** Parses the flags of a script, prints the help, and refuses unknown flags. */
import { basename } from "node:path";
import { parseArgs } from "node:util";

/**
 * `number`: above 0; `whole`: a whole number of at least `min` (default 1); `wholes`: such numbers,
 * separated by commas; `list`: a text that may be given several times.
 * @typedef {{ type: "string", default?: string } | { type: "number", default?: number }
 *   | { type: "whole", default?: number, min?: 0 }
 *   | { type: "wholes", default: readonly number[] } | { type: "boolean" } | { type: "list" }} Flag
 */
/**
 * @template {Flag} F
 * @typedef {F extends { type: "boolean" } ? boolean
 *   : F extends { type: "list" } ? string[] | undefined
 *   : F extends { type: "wholes" } ? readonly number[]
 *   : F extends { type: "number" | "whole" } ? (F extends { default: number } ? number : number | undefined)
 *   : (F extends { default: string } ? string : string | undefined)} ValueOf
 */

/**
 * Returns the values by flag, and the other words. Prints `help` and exits for `--help`. Exits with
 * code 2 and a message if the command line is wrong.
 * @template {Record<string, Flag>} const Flags
 * @param {string} help
 * @param {Flags} flags
 * @param {{ mayHaveWords?: boolean }} [options]
 * @returns {{ flags: { [Name in keyof Flags]: ValueOf<Flags[Name]> }, words: string[] }}
 */
export function readCommandLine(help, flags, { mayHaveWords = false } = {}) {
  try {
    const result = parseCommandLine(flags, { args: process.argv.slice(2), mayHaveWords });
    if (result !== "help") return result;
    console.log(help);
    process.exit(0);
  } catch (error) {
    return exitWithUsageError(error instanceof Error ? error.message : String(error));
  }
}

/** Ends the script because of its command line. @param {string} why @returns {never} */
export function exitWithUsageError(why) {
  const name = basename(process.argv[1] ?? "", ".mjs");
  console.error(`${name}: ${why} (see --help)`);
  process.exit(2);
}

/**
 * Throws an error with a readable message.
 * @template {Record<string, Flag>} const Flags
 * @param {Flags} flags
 * @param {{ args: readonly string[], mayHaveWords: boolean }} options
 * @returns {{ flags: { [Name in keyof Flags]: ValueOf<Flags[Name]> }, words: string[] } | "help"}
 */
export function parseCommandLine(flags, { args, mayHaveWords }) {
  const known = Object.entries(flags).map(([name, { type }]) => [
    name,
    { type: type === "boolean" ? "boolean" : "string", multiple: type === "list" },
  ]);
  /** @type {{ values: Record<string, string | boolean | (string | boolean)[] | undefined>, positionals: string[] }} */
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: mayHaveWords,
    options: { ...Object.fromEntries(known), help: { type: "boolean", short: "h" } },
  });
  if (values["help"] === true) return "help";
  const read = Object.entries(flags).map(([name, flag]) => [
    name,
    valueOf(name, flag, values[name]),
  ]);
  return { flags: Object.fromEntries(read), words: positionals };
}

/** @param {string} name @param {Flag} flag @param {unknown} given */
function valueOf(name, flag, given) {
  if (flag.type === "boolean") return given === true;
  if (given === undefined) return "default" in flag ? flag.default : undefined;
  if (typeof given !== "string" || flag.type === "string" || flag.type === "list") return given;
  const min = flag.type === "whole" ? (flag.min ?? 1) : 1;
  const texts = flag.type === "wholes" ? given.split(",") : [given];
  const numbers = texts.map((text) => (text.trim() === "" ? Number.NaN : Number(text)));
  const isRight = (/** @type {number} */ one) =>
    flag.type === "number" ? one > 0 && one < Infinity : Number.isSafeInteger(one) && one >= min;
  if (!numbers.every(isRight)) {
    const expected = {
      number: "a number above 0",
      whole: `a whole number from ${min}`,
      wholes: `whole numbers from ${min}, separated by commas`,
    };
    throw new Error(`--${name}=${given}: expected ${expected[flag.type]}`);
  }
  return flag.type === "wholes" ? numbers : numbers[0];
}
