/** `sagong completion bash|zsh|fish`: a script that completes command lines, and the answers to that script. */
import { errorText } from "@sagong/base";
import {
  EXIT_FAILURE,
  EXIT_OK,
  EXIT_USAGE,
  type Io,
  printError,
  styleOf,
} from "@sagong/base/terminal";
import { styleHelp } from "../display/style-help.ts";
import { SHELLS } from "../shells.ts";
import { completeLine } from "./complete-line.ts";
import { answerText, SCRIPTS } from "./shell-scripts.ts";
import { splitLine } from "./split-line.ts";

export async function completionCommand(args: readonly string[], io: Io): Promise<number> {
  const [name = "", flag, line = "", replaced = ""] = args;
  if (name === "" || name === "-h" || name === "--help") {
    io.out(styleHelp(HELP, styleOf(io)));
    return name === "" ? EXIT_USAGE : EXIT_OK;
  }
  const shell = SHELLS.find((known) => known === name);
  if (shell === undefined || (flag !== undefined && flag !== "--line")) {
    const given = JSON.stringify(args.join(" "));
    printError(io, `sagong completion: unknown shell ${given}, expected ${SHELLS.join(", ")}`);
    return EXIT_USAGE;
  }
  if (flag === undefined) {
    io.out(SCRIPTS[shell]);
    return EXIT_OK;
  }
  const typed = splitLine(line);
  try {
    io.out(answerText(shell, await completeLine(typed, io), { ...typed, replaced }));
    return EXIT_OK;
  } catch (error) {
    printError(io, `sagong completion: ${errorText(error)}`); // The scripts discard it.
    return EXIT_FAILURE;
  }
}

const HELP = `Print a script that completes commands, flags, kinds and the names of objects and services.

Usage: sagong completion bash|zsh|fish

Examples:
  source <(sagong completion bash)
  sagong completion zsh > "\${fpath[1]}/_sagong"
  sagong completion fish > ~/.config/fish/completions/sagong.fish
`;
