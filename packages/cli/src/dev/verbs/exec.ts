/** The verb `exec`: runs a command in the container of a service. */
import { findContainer, type RunningProject } from "@sagong/apps/dev";
import type { Io } from "@sagong/base/terminal";
import { createProgram, parseWholeNumber } from "../../command-line.js";
import { containerOutput, execWithInput } from "../../objects/exec.js";
import {
  addCommandFlags,
  type CommandFlags,
  commandOf,
  hasTty,
  variablesOf,
} from "./command-flags.js";
import { parseAndRun } from "./project-flags.js";
import { DEV, type VerbPlace } from "./verb-place.js";

interface Flags extends CommandFlags {
  readonly index: number;
}

const SHELL = ["sh", "-c", "command -v bash >/dev/null && exec bash || exec sh"];

export function execVerb(args: readonly string[], io: Io, place: VerbPlace = DEV): Promise<number> {
  const program = addCommandFlags(createProgram(`${place.command} exec`, io))
    .description(
      "Run a command in the container of a service, and return its exit code. -e needs env in the image, and -w needs sh.",
    )
    .argument("<service>")
    .argument("[command...]", "default: bash, or else sh")
    .option(
      "--index <n>",
      "number of the container, if the service has several",
      parseWholeNumber,
      1,
    )
    .addHelpText(
      "after",
      `\nExamples:\n  ${place.command} exec api\n  ${place.command} exec -T db psql -U postgres <dump.sql`,
    );
  return parseAndRun({ program: place.addFlags(program), args, io }, (context) => {
    const flags = program.opts<Flags>();
    const [service = ""] = program.args;
    const run = (project: RunningProject) =>
      exec(project, { service, command: commandOf(program) }, flags);
    return place.open(program, context, run);
  });
}

async function exec(
  project: RunningProject,
  { service, command }: { readonly service: string; readonly command: readonly string[] },
  flags: Flags,
): Promise<number> {
  const { session } = project;
  const { io } = session;
  const source = await findContainer(project, service, flags.index);
  // The API has no fields for these two settings.
  const variables = [...variablesOf(flags, io)].map(([name, value]) => `${name}=${value}`);
  const words = [
    ...(flags.workdir === undefined ? [] : ["sh", "-c", 'cd "$0" && exec "$@"', flags.workdir]),
    ...(variables.length === 0 ? [] : ["env", ...variables]),
    ...(command.length > 0 ? command : SHELL),
  ];
  const tty = hasTty(flags, io);
  return execWithInput(session, source, {
    ...containerOutput(io, tty),
    command: words,
    stdin: true,
    tty,
  });
}
