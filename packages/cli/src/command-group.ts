import { EXIT_FAILURE, EXIT_OK, EXIT_USAGE, type Io, printError } from "@sagong/base/terminal";
import { createProgram, showCommands } from "./command-line.ts";

type Run = (args: readonly string[], io: Io) => Promise<number>;

/** A command that consists of subcommands, such as `sagong rollout`. */
export interface CommandGroup {
  readonly name: string;
  readonly description: string;
  readonly usage: string;
  /** Text after the list of subcommands. */
  readonly help: string;
  readonly subcommands: Readonly<Record<string, { readonly run: Run; readonly about: string }>>;
  readonly aliases?: Readonly<Record<string, string>>;
  /** Whether wrong usage is reported with kubectl's wording and exit code. */
  readonly isLikeKubectl?: boolean;
}

/** Runs the subcommand that the first argument names, or prints the group's help. */
export async function runCommandGroup(
  group: CommandGroup,
  args: readonly string[],
  io: Io,
): Promise<number> {
  const { subcommands, aliases = {}, isLikeKubectl } = group;
  const [word = "", ...rest] = args;
  const subcommand = subcommands[aliases[word] ?? word];
  if (subcommand) return subcommand.run(rest, io);
  const failure = isLikeKubectl ? EXIT_FAILURE : EXIT_USAGE;
  if (["", "help", "-h", "--help"].includes(word)) {
    const program = createProgram(group.name, io)
      .description(group.description)
      .usage(group.usage)
      .addHelpText("after", group.help);
    showCommands(
      program,
      Object.entries(subcommands).map(([name, { about }]) => ({ name, about })),
    );
    return word === "" ? failure : EXIT_OK;
  }
  const why = `unknown command "${word}", expected one of ${Object.keys(subcommands).join(", ")}`;
  printError(
    io,
    isLikeKubectl ? `error: ${why} (see ${group.name} --help)` : `${group.name}: ${why}`,
  );
  return failure;
}
