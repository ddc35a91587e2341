/**
 * Uses commander as a parser that neither prints errors nor exits. Errors are thrown with the
 * messages of etcdctl's parser (spf13/cobra), because scripts may search for them.
 */
import { type Io, styleOf } from "@sagong/base/terminal";
import { type AddHelpTextContext, Command as Program, CommanderError } from "commander";
import type { HelpListener } from "../command-line.ts";
import { styleHelp } from "../display/style-help.ts";
import { optionDescription } from "../option-description.ts";
import { KV_EXIT, KvError } from "./kv-error.ts";

export type ProgramOutput = Pick<Io, "out" | "err" | "columns" | "style"> & HelpListener;

const HELP_COLUMNS = 100;

/** Creates a program. Its subcommands inherit the settings if they are created with `command()`. */
export function createProgram(name: string, output: ProgramOutput): Program {
  return new Program(name)
    .exitOverride()
    .showSuggestionAfterError(false)
    .helpCommand(false)
    .helpOption("-h, --help", "show this help")
    .configureHelp({
      optionDescription,
      showGlobalOptions: true,
      // Omits "[options] [words...]", which contains no information.
      subcommandTerm: (command) => [command.name(), ...command.aliases()].join(", "),
      subcommandDescription: (command) => command.summary() || firstSentence(command.description()),
    })
    .configureOutput({
      writeOut: (text) => output.out(styleHelp(text, styleOf(output))),
      writeErr: output.err,
      getOutHelpWidth: () => output.columns ?? HELP_COLUMNS,
      getErrHelpWidth: () => output.columns ?? HELP_COLUMNS,
      outputError: () => {},
    })
    .on("beforeAllHelp", ({ command }: AddHelpTextContext) => output.onHelp?.(command));
}

/** The first sentence as an entry of a list: `Manage leases. When …` becomes `manage leases`. */
function firstSentence(text: string): string {
  const [sentence = ""] = text.split(/\.(?:\s|$)/, 1);
  return sentence.charAt(0).toLowerCase() + sentence.slice(1);
}

/** Parses and runs a program with synchronous actions. Help is printed. Throws `KvError`. */
export function parseProgram(program: Program, args: readonly string[]): void {
  try {
    program.parse(args, { from: "user" });
  } catch (error) {
    rethrowUnlessHelp(error, program);
  }
}

/** Like `parseProgram`, but waits for an asynchronous action. */
export async function runProgram(program: Program, args: readonly string[]): Promise<void> {
  try {
    await program.parseAsync(args, { from: "user" });
  } catch (error) {
    rethrowUnlessHelp(error, program);
  }
}

/** Returns normally if help was requested. Throws in all other cases. */
function rethrowUnlessHelp(error: unknown, program: Program): void {
  if (!(error instanceof CommanderError)) throw error;
  if (error.code === "commander.helpDisplayed" || error.code === "commander.help") return;
  throw new KvError(KV_EXIT.failure, usageErrorText(error, program));
}

function usageErrorText({ code, message }: CommanderError, program: Program): string {
  const [, subject = ""] = /'([^']*)'/.exec(message) ?? [];
  switch (code) {
    case "commander.unknownOption":
      return unknownFlagText(subject);
    case "commander.optionMissingArgument":
      return `flag needs an argument: ${/--[\w-]+/.exec(subject)?.[0] ?? subject}`;
    case "commander.unknownCommand":
      return `unknown command ${JSON.stringify(subject)} for ${JSON.stringify(program.name())}`;
    default:
      return message.replace(/^error: /, "");
  }
}

function unknownFlagText(flag: string): string {
  if (flag.startsWith("--")) return `unknown flag: ${flag.replace(/=.*$/s, "")}`;
  return `unknown shorthand flag: '${flag.charAt(1)}' in ${flag}`;
}
