/** Reads the flags, arguments and subcommands of a command from the parser that the command builds. */
import type { Io } from "@sagong/base/terminal";
import { type Argument, Option, type Command as Program } from "commander";
import type { HelpListener } from "../command-line.ts";
import { COMMANDS } from "../commands.ts";
import { sagongHelp } from "../commands/help.ts";

export interface Candidate {
  readonly value: string;
  readonly about?: string | undefined;
}

export interface Definition {
  /** The words after `sagong`. */
  readonly path: readonly string[];
  readonly usage: string;
  /** A name may have two words, such as `secret tls`. */
  readonly commands: readonly Candidate[];
  readonly options: readonly Option[];
  readonly args: readonly Argument[];
}

/** Subcommands that their parent starts before it builds its parser. */
const DISPATCHED: Readonly<Record<string, readonly Candidate[]>> = {
  backup: [
    { value: "now", about: "back up the volumes of a deployed app" },
    { value: "list", about: "list the backups of its volumes" },
    { value: "rehearse", about: "try a restore of its volumes, beside the app" },
    { value: "restore-volumes", about: "restore its volumes" },
    { value: "restore", about: "restore its volumes" },
    { value: "start-empty", about: "give up the missing files of a volume" },
  ],
  node: [{ value: "remove", about: "remove a machine from the cluster" }],
  store: [
    { value: "setup", about: "write certificates and settings for servers" },
    { value: "gateway", about: "provide one address for all members" },
  ],
};

/** `sagong` itself. It accepts the flags that choose a cluster before a command. */
export function rootDefinition(): Definition {
  const listed = [...sagongHelp().matchAll(/^ {2}([-a-z]+) {2,}(.*)$/gm)];
  const commands = listed.map(([, value = "", about]) => ({ value, about }));
  const flags = ["-n, --namespace <name>", "--context <name>", "--kubeconfig <file>", "--version"];
  const options = [...flags, "-h, --help"].map((one) => new Option(one));
  return { path: [], usage: "", commands, options, args: [] };
}

/** `path` must consist of commands: it is run with `--help`. */
export async function readDefinition(path: readonly string[], io: Io): Promise<Definition> {
  const [name = "", ...args] = path;
  const commands = DISPATCHED[path.join(" ")] ?? [];
  let found: Program | undefined;
  const quiet = { ...io, out: () => {}, err: () => {} };
  const run = await COMMANDS.get(name)?.();
  const listener: HelpListener = { onHelp: (program) => (found = program) };
  await run?.([...args, "--help"], { ...quiet, ...listener });
  if (!found)
    return { path, usage: "", commands, options: await optionsWithoutParser(name), args: [] };
  const help = found.createHelp();
  const own = help.visibleCommands(found).filter((command) => command.name() !== "help");
  return {
    path,
    usage: found.usage(),
    commands: [
      ...commands,
      ...own.map((one) => ({ value: one.name(), about: help.subcommandDescription(one) })),
    ],
    options: [...help.visibleOptions(found), ...help.visibleGlobalOptions(found)],
    args: found.registeredArguments,
  };
}

/** The store reads its flags as etcd does. Each may have a value after `=`. */
async function optionsWithoutParser(name: string): Promise<readonly Option[]> {
  const names =
    name === "store" ? [...(await import("@sagong/kv")).storeFlagNames(), "--version"] : [];
  return [...names, "--help"].map((flag) => new Option(flag));
}
