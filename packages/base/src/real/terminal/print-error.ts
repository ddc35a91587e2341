/** Prints errors and hints. A terminal gets one form for all commands; a pipe gets the plain message. */
import { inspect } from "node:util";
import { errorText } from "@sagong/base";
import { type ErrorParts, errorParts } from "./error-parts.ts";
import type { Io } from "./io.ts";
import { errStyleOf } from "./style.ts";
import { rewriteCommandHints } from "./typed-commands.ts";

type ErrorOutput = Pick<Io, "err" | "env" | "errStyle" | "isErrTerminal">;

const BUG_HINT =
  "this is a bug in Sagong: please report it with these lines and `sagong --version`";

/** `message` has no final newline. `clusterFlags` is added to suggested commands. */
export function printError(io: ErrorOutput, message: string, clusterFlags?: string): void {
  io.err(io.isErrTerminal ? errorForm(io, errorParts(message, clusterFlags)) : `${message}\n`);
}

/** Prints an error that no command expected, with its stack. `plain` is the text for a pipe. */
export function printBug(io: ErrorOutput, error: unknown, plain: string = inspect(error)): void {
  if (!io.isErrTerminal) return io.err(`${plain}\n`);
  const problem = `${errorText(error)}\n${errStyleOf(io).dim(inspect(error))}`;
  io.err(errorForm(io, { problem, hints: [BUG_HINT] }));
}

/** Suggests the next command, which stands in backticks. Prints nothing if a program reads the output. */
export function printHint(io: ErrorOutput & Pick<Io, "isTerminal">, hint: string): void {
  if (io.isTerminal && io.isErrTerminal) io.err(`\n${hintLine(io, hint)}`);
}

function errorForm(io: ErrorOutput, { problem, hints }: ErrorParts): string {
  const { bad, strong } = errStyleOf(io);
  const lines = hints.map((hint) => `  ${hintLine(io, hint)}`);
  return `${strong(bad("error:"))} ${problem.replaceAll("\n", "\n  ")}\n${lines.join("")}`;
}

function hintLine(io: ErrorOutput, hint: string): string {
  const { command, strong } = errStyleOf(io);
  const typed = rewriteCommandHints(hint, io.env);
  const text = io.errStyle ? typed.replaceAll(/`(.*?)`/g, (_all, code) => command(code)) : typed;
  return `${strong("hint:")} ${text}\n`;
}
