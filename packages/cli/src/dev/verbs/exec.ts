/** The verb `exec`: runs a command in the container of a service. */
import { EXEC_AS, parseRunAs } from "@sagong/addons/annotations";
import { findContainer, type RunningProject } from "@sagong/apps/dev";
import { errorText } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { InvalidArgumentError } from "commander";
import { createProgram, parseWholeNumber } from "../../command-line.ts";
import { containerOutput, execWithInput } from "../../objects/exec.ts";
import {
  addCommandFlags,
  type CommandFlags,
  commandOf,
  hasTty,
  variablesOf,
} from "./command-flags.ts";
import { parseAndRun } from "./project-flags.ts";
import { DEV, type VerbPlace } from "./verb-place.ts";

interface Flags extends CommandFlags {
  readonly index: number;
  readonly user?: string;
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
    .option("-u, --user <user[:group]>", "run the command as this user, by name or id", parseUser)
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
  // The API has no fields for these settings.
  const variables = [...variablesOf(flags, io)].map(([name, value]) => `${name}=${value}`);
  const words = [
    ...(flags.user === undefined ? [] : [`${EXEC_AS}${flags.user}`]),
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

function parseUser(text: string): string {
  try {
    parseRunAs(text);
    return text;
  } catch (error) {
    throw new InvalidArgumentError(errorText(error));
  }
}
