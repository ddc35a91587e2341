/** The commands and flags that can follow each command. */
import type { Command as Program } from "commander";

export interface CompletionWords {
  /** Preceding commands, for example `sagong kv lease`. */
  readonly path: string;
  readonly commands: readonly string[];
  readonly flags: readonly string[];
}

/** Completions for `program`, which is reached by `path`, and for all its subcommands. */
export function wordsOfProgram(program: Program, path: string): readonly CompletionWords[] {
  const own = {
    path,
    commands: program.commands.flatMap((command) => [command.name(), ...command.aliases()]),
    flags: [...flagsOf(program), "--help"],
  };
  const below = program.commands.flatMap((command) =>
    [command.name(), ...command.aliases()].flatMap((name) =>
      wordsOfProgram(command, `${path} ${name}`),
    ),
  );
  return [own, ...below];
}

/**
 * Flags of `program` and of its parent commands. A parent's flags are also valid after `program`.
 */
function flagsOf(program: Program): readonly string[] {
  const own = program.options.flatMap(({ long, hidden }) => (long && !hidden ? [long] : []));
  return program.parent ? [...own, ...flagsOf(program.parent)] : own;
}
