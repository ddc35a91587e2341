/** Makes a shell command fail if any program of a pipeline fails, as in `pg_dump | gzip`. Pure. */
import { errorText, shellQuoted } from "@sagong/base";
import { rewritePipelines } from "./rewrite-pipelines.ts";

const SHELL = /(?:^|\/)(?:a|ba|da)?sh$/;
/** dash has no descriptor above 9. */
const DESCRIPTORS = [9, 8, 7, 6, 5, 4, 3];

/** Changes only commands of the form `sh -c SCRIPT`. The result needs no program but that shell. */
export function withPipefail(command: readonly string[]): readonly string[] {
  const at = command.findIndex((word) => /^-[a-z]+$/.test(word) && word.includes("c")) + 1;
  const script = command[at];
  if (!SHELL.test(command[0] ?? "") || at === 0 || !script?.includes("|")) return command;
  const native = `set -o pipefail; eval ${shellQuoted(script)}`;
  const emulated = `eval ${shellQuoted(emulatePipefail(script))}`;
  return command.with(at, `if (set -o pipefail) 2>/dev/null; then ${native}; else ${emulated}; fi`);
}

/** Returns the script for a shell without the option, such as the dash of Debian 12. */
function emulatePipefail(script: string): string {
  const free = DESCRIPTORS.filter((fd) => !new RegExp(`\\b${fd}[<>]`).test(script));
  try {
    return rewritePipelines(script, (stages) => checkStages(stages, free));
  } catch (error) {
    // Reported in the container, because its shell may have the option and a larger grammar.
    const message = `this shell lacks pipefail, and the command's pipelines cannot be checked: ${errorText(error)}`;
    return `printf '%s\\n' ${shellQuoted(message)} >&2; exit 2`;
  }
}

/**
 * Each stage writes its exit code to a second pipe, whose reader gives the result. A missing code
 * counts as a failure: `set -e` or a signal has ended that stage.
 */
function checkStages(stages: readonly string[], [codes, output]: readonly number[]): string {
  if (output === undefined)
    throw new Error("it uses too many file descriptors, expected two free ones from 3 to 9");
  const pipeline = stages
    .map((stage) => `{ ( ${stage} ) ${codes}>&- ${output}>&-; echo $? >&${codes}; }`)
    .join(" | ");
  const readCode = "read code || code=1; [ $code = 0 ] || result=$code; ";
  const reader = `( IFS=; result=0; ${readCode.repeat(stages.length)}exit $result )`;
  return `{ { { ${pipeline}; } ${codes}>&1 >&${output} | ${reader}; } ${output}>&1; }`;
}
