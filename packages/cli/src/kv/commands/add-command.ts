/** Declares the commands of `sagong kv`, and checks the number of their arguments. */
import type { Command as Program } from "commander";
import { refuseArguments } from "../kv-error.ts";
import type { Session, WithSession } from "../session.ts";
import { makeCommandGroup } from "./group.ts";

export interface CommandSpec<Flags> {
  readonly name: string;
  /** Text in the list of commands. Default: `description`. */
  readonly summary?: string;
  readonly description: string;
  /** Arguments, for example `<name> [value]`. The help shows flags before them. */
  readonly usage?: string;
  /** One example per line, without the program's name. */
  readonly examples: readonly string[];
  readonly addFlags?: (command: Program) => Program;
  readonly run: (session: Session, words: readonly string[], flags: Flags) => Promise<void>;
}

/** Adds a command that checks its arguments itself. etcdctl has a specific error for each command. */
export function addCommand<Flags = unknown>(
  group: Program,
  withSession: WithSession,
  { name, summary, description, usage = "", examples, addFlags, run }: CommandSpec<Flags>,
): Program {
  const command = group.command(name).description(description);
  if (summary !== undefined) command.summary(summary);
  addFlags?.(command);
  return command
    .usage(`[flags] ${usage}`.trim())
    .argument("[words...]")
    .addHelpText("after", examplesText(examples))
    .action((words: readonly string[], flags: Flags) =>
      withSession((session) => run(session, words, flags)),
    );
}

/** Adds a group of commands with the same first word. */
export function addGroup(
  program: Program,
  { name, description, examples }: Pick<CommandSpec<never>, "name" | "description" | "examples">,
): Program {
  return makeCommandGroup(program.command(name), `sagong kv ${name}`)
    .description(description)
    .usage("<command>")
    .addHelpText("after", examplesText(examples));
}

function examplesText(examples: readonly string[]): string {
  return `\nExamples:${examples.map((example) => `\n  sagong kv ${example}`).join("")}`;
}

/** Throws `KvError` with the message `otherwise` if the number of words is wrong. */
export function expectWords(words: readonly string[], count: number, otherwise: string): void {
  if (words.length !== count) refuseArguments(otherwise);
}

/**
 * Returns the only word. Throws `KvError` with the message `otherwise` unless there is exactly one
 * word.
 */
export function requireOneWord(words: readonly string[], otherwise: string): string {
  expectWords(words, 1, otherwise);
  return words[0] ?? "";
}
