/**
 * Prepares arguments for commander. Turns etcdctl's environment variables (`ETCDCTL_ENDPOINTS`, …)
 * into flags and puts them first, so that the user's flags have priority. Also rewrites Go's flag
 * formats (`--prefix=false`, `-w=json`).
 */
import { parseGoBoolean } from "@sagong/base";
import { type Command as Program, Option } from "commander";
import { valuesOption } from "../option-description.ts";
import { KV_EXIT, KvError } from "./kv-error.ts";

const FORMATS = ["simple", "json", "table", "fields", "protobuf"];

export interface GlobalFlags extends ConnectionOptions {
  readonly writeOut: string;
  readonly hex?: true;
}

export interface ConnectionOptions {
  readonly endpoints: string;
  readonly dialTimeout: string;
  readonly commandTimeout: string;
  readonly keepaliveTime: string;
  readonly keepaliveTimeout: string;
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly user?: string;
  readonly password?: string;
  readonly authJwtToken?: string;
  readonly debug?: true;
  readonly insecureTransport: boolean;
  readonly insecureSkipTlsVerify?: true;
  readonly discoverySrv?: string;
  readonly discoverySrvName?: string;
  readonly insecureDiscovery: boolean;
  readonly maxRequestBytes: string;
  readonly maxRecvBytes: string;
}

/** Adds etcdctl's global flags, with its defaults. */
export function addGlobalFlags(program: Program): Program {
  program
    .addOption(valuesOption("-w, --write-out <format>", "output format", FORMATS).default("simple"))
    .addOption(valuesOption("-o, --output <format>", "the same as --write-out", FORMATS))
    .on("option:output", (format: string) => program.setOptionValue("writeOut", format))
    .option("--hex", "print keys, values and member IDs as hexadecimal");
  return addConnectionFlags(program, "5s");
}

/** Adds the flags that `sagong doctor` takes, too. */
export function addConnectionFlags(program: Program, commandTimeout: string): Program {
  program
    .option(
      "--endpoints <list>",
      "addresses of the members: host:port or URL, comma-separated; may be repeated",
      "127.0.0.1:2379",
    )
    .option(
      "--command-timeout <duration>",
      "timeout for one request, including the connection",
      commandTimeout,
    )
    .option(
      "--user <name[:password]>",
      "user name, with or without the password; a missing password is asked for",
    )
    .option("--password <password>", "password of --user; --user then contains only the name")
    .option("--auth-jwt-token <token>", "token that the store accepts, in place of --user")
    .option("--cacert <file>", "certificate authority of the servers")
    .option("--cert <file>", "client certificate")
    .option("--key <file>", "private key of the client certificate")
    .option("--insecure-skip-tls-verify", "do not verify the servers' certificates; only for tests")
    .option("-d, --discovery-srv <domain>", "domain whose SRV records contain the endpoints")
    .option(
      "--discovery-srv-name <name>",
      "name of the service in the SRV records, if the domain has several",
    )
    .option("--dial-timeout <duration>", "timeout for a connection", "2s")
    .option(
      "--keepalive-time <duration>",
      "idle time before a keepalive ping is sent; less than 10s counts as 10s",
      "2s",
    )
    .option("--keepalive-timeout <duration>", "timeout for the answer to a keepalive ping", "6s")
    .option(
      "--max-request-bytes <count>",
      "accepted for compatibility with etcdctl; the store's limit applies",
      "0",
    )
    .option("--max-recv-bytes <count>", "maximum size of a response; 0: no limit", "0")
    .option("--debug", "print the settings that are used to standard error");
  addDefaultTrueFlag(program, "insecure-transport", "use http for endpoints without https://");
  return addDefaultTrueFlag(
    program,
    "insecure-discovery",
    "accept discovered endpoints without TLS",
  );
}

/**
 * Rewrites `args` for commander. `program` must already have its flags. Commands may be abbreviated
 * if the abbreviation is unique, and boolean flags may have values. Throws `KvError` if such a
 * value is invalid.
 */
export function normalizeArguments(
  program: Program,
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  const end = args.indexOf("--");
  const flagsEnd = end < 0 ? args.length : end;
  const words: string[] = [...environmentFlags(program, env)];
  const endpoints: string[] = [];
  let command = program;
  let isOperand = false;
  for (let at = 0; at < flagsEnd; at++) {
    const word = args[at] ?? "";
    if (!word.startsWith("-") || word === "-") {
      const next: Program | undefined = isOperand ? undefined : commandOf(command, word);
      isOperand = next === undefined;
      command = next ?? command;
      words.push(next ? next.name() : word);
      continue;
    }
    const [, name = word, value] = /^(--?[^=]+)=(.*)$/s.exec(word) ?? [];
    const option = optionOf(command, name);
    if (!option || (value === undefined && !takesValue(option))) {
      words.push(word);
    } else if (takesValue(option)) {
      // The next word is the value, even if it looks like a flag.
      const given = value ?? args[++at];
      if (given === undefined) return [...words, name];
      // Typed lists add up. Together they replace the list of the environment.
      if (name === "--endpoints") endpoints.push(given);
      words.push(`${option.long}=${name === "--endpoints" ? endpoints.join() : given}`);
    } else {
      setBoolean(words, option, parseBoolean(name, value ?? ""));
    }
  }
  return [...words, ...args.slice(flagsEnd)];
}

/** Finds a command by name, by alias, or by a unique prefix of either (cobra's rule). */
function commandOf(program: Program, word: string): Program | undefined {
  const findCommands = (test: (name: string) => boolean): readonly Program[] =>
    program.commands.filter((command) => [command.name(), ...command.aliases()].some(test));
  const [exact] = findCommands((name) => name === word);
  if (exact || word === "") return exact;
  const [only, ...others] = findCommands((name) => name.startsWith(word));
  return others.length === 0 ? only : undefined;
}

/**
 * Finds a flag of the command or of its parents. A parent's flags are also valid after the command.
 */
function optionOf(command: Program, name: string): Option | undefined {
  for (let at: Program | null = command; at; at = at.parent) {
    const option = at.options.find(({ long, short }) => long === name || short === name);
    if (option) return option;
  }
  return undefined;
}

function takesValue(option: Option): boolean {
  return option.required || option.optional;
}

/** Sets a boolean flag. The last value counts, so earlier ones are removed. */
function setBoolean(words: string[], option: Option, value: boolean): void {
  const { long = "", defaultValue } = option;
  const no = long.replace("--", "--no-");
  for (let at = words.length - 1; at >= 0; at--) {
    if ([long, option.short, no].includes(words[at])) words.splice(at, 1);
  }
  if (value) words.push(long);
  else if (defaultValue === true) words.push(no);
}

/**
 * The environment variables of `program`'s own flags. For example, `ETCDCTL_COMMAND_TIMEOUT` means
 * `--command-timeout`.
 */
function environmentFlags(
  program: Program,
  env: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  const words: string[] = [];
  for (const option of program.options) {
    const { long = "" } = option;
    const name = long.replace("--", "");
    const value = env[`ETCDCTL_${name.toUpperCase().replaceAll("-", "_")}`] ?? "";
    // etcdctl has no --output, so its variable may have another meaning.
    if (value === "" || option.negate || long === "--output") continue;
    if (takesValue(option)) words.push(`${long}=${value}`);
    else setBoolean(words, option, parseBoolean(long, value));
  }
  return words;
}

/** Adds a flag that is true unless the user gives `--name=false`. */
export function addDefaultTrueFlag(program: Program, name: string, description: string): Program {
  return program
    .option(`--${name}`, description, true)
    .addOption(new Option(`--no-${name}`).hideHelp());
}

/** Parses a boolean. `flag` includes its hyphens and is used in the error. */
function parseBoolean(flag: string, text: string): boolean {
  const value = parseGoBoolean(text);
  if (value !== undefined) return value;
  const why = `strconv.ParseBool: parsing ${JSON.stringify(text)}: invalid syntax`;
  throw new KvError(
    KV_EXIT.failure,
    `invalid argument ${JSON.stringify(text)} for "${flag}" flag: ${why}`,
  );
}
