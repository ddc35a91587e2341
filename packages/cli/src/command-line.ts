/**
 * Runs a commander program as a function. It neither prints directly nor ends the process, so that
 * every command is `(args, io) => exit code`.
 */
import { isIP } from "node:net";
import { errorText, LOG_LEVELS, parseDurationMs, parsePeriodMs } from "@sagong/base";
import {
  CLUSTER_FOLDER,
  EXIT_FAILURE,
  EXIT_OK,
  EXIT_USAGE,
  type Io,
  printError,
  styleOf,
} from "@sagong/base/terminal";
import { readAsciiFile } from "@sagong/base/text-file";
import { DEFAULT_TRANSPORT, TRANSPORTS } from "@sagong/rpc";
import {
  type AddHelpTextContext,
  Command as Program,
  CommanderError,
  InvalidArgumentError,
  Option,
} from "commander";
import { styleHelp } from "./display/style-help.ts";
import { optionDescription } from "./option-description.ts";

/** A program named `sagong <name>` that writes to `io` and throws instead of exiting. */
export function createProgram(name: string, io: Io & HelpListener): Program {
  return new Program(name)
    .exitOverride()
    .configureHelp({ optionDescription })
    .configureOutput({
      writeOut: (text) => io.out(styleHelp(text, styleOf(io))),
      writeErr: io.err,
      getOutHelpWidth: () => io.columns ?? 100,
      getErrHelpWidth: () => io.columns ?? 100,
      outputError: (text) =>
        printError(io, `${name}: ${text.replace(/^error: /, "")}(see ${name} --help)`),
    })
    .on("beforeAllHelp", ({ command }: AddHelpTextContext) => io.onHelp?.(command))
    .helpOption("-h, --help", "show this help");
}

/**
 * Parses `args`. Returns undefined if the program should continue. Otherwise help or an error was
 * printed, and the result is the exit code.
 */
export function parseArguments(program: Program, args: readonly string[]): number | undefined {
  try {
    program.parse(args, { from: "user" });
    return undefined;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return error.exitCode === 0 ? EXIT_OK : EXIT_USAGE;
  }
}

/** Runs a command's work. Prints its error after `prefix`, and resolves with the exit code. */
export async function runAndReportFailure(
  prefix: string,
  io: Io,
  work: () => Promise<unknown> | void,
): Promise<number> {
  try {
    await work();
    return EXIT_OK;
  } catch (error) {
    printError(io, `${prefix}: ${errorText(error)}`);
    return EXIT_FAILURE;
  }
}

/** Prints the help of a program whose subcommands parse their own flags. */
export function showCommands(
  program: Program,
  commands: readonly { readonly name: string; readonly about: string }[],
): void {
  program.helpCommand(false);
  for (const { name, about } of commands) program.addCommand(new Program(name).description(about));
  program.outputHelp();
}

/** Option for the transport of gRPC and HTTP/2. The value is `flags.experimentalTransport`, a `Transport`. */
export function transportOption(): Option {
  return new Option(
    "--experimental-transport <name>",
    "implementation of gRPC and HTTP/2: Sagong's own, or the reference",
  )
    .choices(TRANSPORTS)
    .default(DEFAULT_TRANSPORT);
}

/** The value is `flags.logLevel`. */
export function logLevelOption(): Option {
  return new Option("--log-level <level>", "minimum level of log messages")
    .choices(LOG_LEVELS)
    .default("info");
}

/**
 * Option for how long the object history is kept. The value is `flags.history` in milliseconds. By
 * default, the API server decides.
 */
export function historyOption(
  help = "how long earlier states of objects are kept for `history`, `undo` and `--at`, such as 12h or 7d; with 0, for 5 to 10 minutes (default: 1d)",
): Option {
  return new Option("--history <duration>", help).argParser((text) => {
    const value = parsePeriodMs(text);
    if (value !== undefined && value >= 0) return value;
    throw new InvalidArgumentError("Expected a duration such as 90m, 12h or 7d.");
  });
}

/**
 * Runs the parser of a flag's value. Errors of the `expected` types are reported as an invalid
 * value.
 */
export function readFlagValue<T>(
  read: () => T,
  expected: readonly (new (...args: never[]) => Error)[] = [Error],
): T {
  try {
    return read();
  } catch (error) {
    if (!expected.some((type) => error instanceof type)) throw error;
    throw new InvalidArgumentError(`${errorText(error)}.`);
  }
}

export function parseWholeNumber(text: string): number {
  const value = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (Number.isSafeInteger(value)) return value;
  throw new InvalidArgumentError("Expected a whole number.");
}

/** Parses a boolean in the formats of Go's flags. */
export function parseBooleanFlag(text: string): boolean {
  if (/^(?:1|t|true)$/i.test(text)) return true;
  if (/^(?:0|f|false)$/i.test(text)) return false;
  throw new InvalidArgumentError("Expected true or false.");
}

/** Parses a decimal number such as 0.1, without a sign or an exponent. */
export function parseDecimal(text: string): number {
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Expected a number such as 0.1 or 2.");
}

/** Parses a fraction from 0 to 1. */
export function parseFraction(text: string): number {
  const value = parseDecimal(text);
  if (value <= 1) return value;
  throw new InvalidArgumentError("Expected a number from 0 to 1, such as 0.55.");
}

export function parsePortNumber(text: string): number {
  const value = parseWholeNumber(text);
  if (value <= 65_535) return value;
  throw new InvalidArgumentError("Expected a port from 0 to 65535.");
}

/** Parses a non-negative duration in Go's format. */
export function parseDurationFlag(text: string): number {
  const value = parseDurationMs(text);
  if (value !== undefined && value >= 0) return value;
  throw new InvalidArgumentError("Expected a duration such as 500ms, 30s or 5m.");
}

/** Reads a PEM file with certificates or a key. */
export function readPemFile(path: string): string {
  let text: string;
  try {
    text = readAsciiFile(path);
  } catch (error) {
    throw new InvalidArgumentError(`Cannot read it: ${errorText(error)}.`);
  }
  if (text.includes("-----BEGIN ")) return text;
  throw new InvalidArgumentError("Expected a file in PEM format.");
}

/** Checks a PEM file, and returns its path so that the file can be read again later. */
export function checkPemPath(path: string): string {
  readPemFile(path);
  return path;
}

export function parseIpAddress(text: string): string {
  if (isIP(text) !== 0) return text;
  throw new InvalidArgumentError("Expected an IP address.");
}

/** Splits a comma-separated list. Empty entries are dropped. */
export function parseCommaList(text: string): readonly string[] {
  return text
    .split(",")
    .map((word) => word.trim())
    .filter(Boolean);
}

/** Splits a comma-separated list of IP addresses and DNS names, which may begin with `*.`. */
export function parseCertificateNames(text: string): readonly string[] {
  const names = parseCommaList(text);
  const wrong = names.find((name) => isIP(name) === 0 && !DNS_NAME.test(name.replace(/^\*\./, "")));
  if (wrong === undefined && names.length > 0) return names;
  throw new InvalidArgumentError(
    `Expected DNS names or IP addresses, such as api.example.com,10.0.0.10, found "${wrong ?? text}".`,
  );
}

/** A DNS name without wildcards. */
export const DNS_NAME: RegExp =
  /^(?!.{254})[a-z\d]([-a-z\d]{0,61}[a-z\d])?(\.[a-z\d]([-a-z\d]{0,61}[a-z\d])?)*$/i;

export function parseUrlList(text: string): readonly string[] {
  const urls = text.split(",").map((url) => url.trim());
  for (const url of urls) {
    if (!URL.canParse(url) || !/^https?:/.test(url)) {
      throw new InvalidArgumentError(`Expected http:// or https:// URLs, found "${url}".`);
    }
  }
  return urls;
}

/** Option for the data folder of a cluster that exists. The value is `flags.dataDir`. */
export function clusterFolderOption(): Option {
  return new Option("--data-dir <folder>", "data folder of the cluster").default(CLUSTER_FOLDER);
}

export interface HelpListener {
  /** Receives the definition of a command that prints its help. Completion reads it. */
  readonly onHelp?: (program: Program) => void;
}
