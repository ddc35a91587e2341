/** Suggests a command after a typing mistake. */
import { Command, CommanderError } from "commander";

/** The most similar known command; undefined if none is similar. */
export function similarCommand(typed: string, known: readonly string[]): string | undefined {
  const program = new Command().exitOverride().configureOutput({ writeErr: () => {} });
  for (const name of known) program.command(name);
  try {
    program.parse([typed], { from: "user" });
    return undefined;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return /Did you mean (?:one of )?([^,?]+)/.exec(error.message)?.[1];
  }
}
