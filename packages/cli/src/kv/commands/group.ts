import type { Command as Program } from "commander";
import { similarCommand } from "../../similar-command.ts";
import { KV_EXIT, KvError } from "../kv-error.ts";

/** Makes `group` print its help without a command, and refuse unknown commands. */
export function makeCommandGroup(group: Program, name: string): Program {
  return group.argument("[command...]").action((words: readonly string[]) => {
    const [word] = words;
    if (word === undefined) return group.outputHelp();
    const meant = suggestCommand(word, group);
    const advice = meant === undefined ? "" : ` (did you mean ${meant}?)`;
    const message = `unknown command ${JSON.stringify(word)} for ${JSON.stringify(name)}${advice}`;
    throw new KvError(KV_EXIT.failure, message);
  });
}

/** Suggests a command, including those of subgroups: `restore` is a command of `snapshot`. */
function suggestCommand(typed: string, { commands }: Program): string | undefined {
  const [owner, ...others] = commands.filter((below) =>
    below.commands.some((command) => command.name() === typed),
  );
  if (owner && others.length === 0) return `${owner.name()} ${typed}`;
  const known = commands.flatMap((command) => [command.name(), ...command.aliases()]);
  return similarCommand(typed, known);
}
