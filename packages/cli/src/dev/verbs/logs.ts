/** The verb `logs`: prints the logs of services. */
import { type LogOptions, showLogs } from "@sagong/apps/dev";
import type { Io } from "@sagong/base/terminal";
import { InvalidArgumentError } from "commander";
import { createProgram } from "../../command-line.ts";
import { parseAndRun } from "./project-flags.ts";
import { DEV, type VerbPlace } from "./verb-place.ts";

export function logsVerb(args: readonly string[], io: Io, place: VerbPlace = DEV): Promise<number> {
  const program = createProgram(`${place.command} logs`, io)
    .description("Show the logs of the app's services.")
    .argument("[services...]", "default: all")
    .option("-f, --follow", "keep printing new lines", false)
    .option(
      "-n, --tail <lines>",
      "number of lines to show from the end of each log (default: all)",
      parseTailCount,
    )
    .option("-t, --timestamps", "show the time before each line", false)
    .option("--no-log-prefix", "do not show the service before each line")
    .option("--no-color", "do not colour the names of the services")
    .addHelpText(
      "after",
      `\nExamples:\n  ${place.command} logs\n  ${place.command} logs -f --tail 20 api worker`,
    );
  return parseAndRun({ program: place.addFlags(program, "-f", "-n"), args, io }, (context) =>
    place.open(program, context, (project) =>
      showLogs(project, program.args, program.opts<LogOptions>()),
    ),
  );
}

function parseTailCount(text: string): number {
  if (text === "all") return -1;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Expected a number of lines, or "all".');
}
