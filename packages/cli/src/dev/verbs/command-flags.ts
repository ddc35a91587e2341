/** The flags that `exec` and `run` have in common. */
import { describeLostBytes } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { CommandError } from "@sagong/client/session";
import { type Command as Program, InvalidArgumentError, Option } from "commander";
import type { ProjectFlags } from "./project-flags.ts";

export interface CommandFlags extends ProjectFlags {
  readonly TTY: boolean;
  readonly env?: readonly string[];
  readonly workdir?: string;
}

/** All words after the service belong to the command, including flags. */
export function addCommandFlags(program: Program): Program {
  return program
    .passThroughOptions()
    .option(
      "-T, --no-TTY",
      "do not give the command a terminal (default: only if this one has one)",
    )
    .option(
      "-e, --env <name[=value]>",
      "set a variable; without a value, to that in this shell; may be repeated",
      parseVariableFlag,
    )
    .option("-w, --workdir <folder>", "working folder of the command")
    // Both flags are on by default. Docker users type them anyway.
    .addOption(new Option("-i, --interactive").hideHelp())
    .addOption(new Option("-t, --tty").hideHelp());
}

/** The words after the service. Users of kubectl put `--` before them. */
export function commandOf({ args: [, ...words] }: Program): readonly string[] {
  return words[0] === "--" ? words.slice(1) : words;
}

export function hasTty(flags: CommandFlags, io: Io): boolean {
  return flags.TTY && io.isTerminal && io.terminal !== undefined;
}

/**
 * The variables given with `-e`. A name without a value is omitted if the shell does not define it.
 */
export function variablesOf(
  { env = [] }: CommandFlags,
  io: Pick<Io, "env">,
): ReadonlyMap<string, string> {
  return new Map(
    env.flatMap((text) => {
      const [name = "", ...rest] = text.split("=");
      const value = rest.length > 0 ? rest.join("=") : io.env[name];
      const refusal = describeLostBytes(`the variable ${name}`, value);
      if (refusal) throw new CommandError(refusal);
      return value === undefined ? [] : [[name, value] as const];
    }),
  );
}

function parseVariableFlag(text: string, previous: readonly string[] = []): readonly string[] {
  if (/^[^-=]/.test(text)) return [...previous, text];
  throw new InvalidArgumentError("Expected NAME or NAME=VALUE.");
}
