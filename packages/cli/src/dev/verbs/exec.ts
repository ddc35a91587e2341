/** `sagong dev exec`: runs a command in the container of a service. */
import { serviceState, serviceStateText } from "@sagong/api/extensions";
import {
  chooseApps,
  listPods,
  type RunningProject,
  throwNotRunning,
  withRunningProject,
} from "@sagong/apps/dev";
import { isRunning } from "@sagong/apps/project";
import type { Io } from "@sagong/base/terminal";
import { defaultContainer } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";
import { createProgram, parseWholeNumber } from "../../command-line.js";
import { containerOutput, execWithInput } from "../../objects/exec.js";
import {
  addCommandFlags,
  type CommandFlags,
  commandOf,
  hasTty,
  variablesOf,
} from "./command-flags.js";
import { addProjectFlags, projectChoice, parseAndRun } from "./project-flags.js";

interface Flags extends CommandFlags {
  readonly index: number;
}

const EXAMPLES = `
Examples:
  sagong dev exec api sh
  sagong dev exec -T db psql -U postgres <dump.sql`;

export function execVerb(args: readonly string[], io: Io): Promise<number> {
  const program = addCommandFlags(createProgram("sagong dev exec", io))
    .description(
      "Run a command in the container of a service, and return its exit code. -e needs env in the image, and -w needs sh.",
    )
    .argument("<service>")
    .argument("<command...>")
    .option(
      "--index <n>",
      "number of the container, if the service has several",
      parseWholeNumber,
      1,
    )
    .addHelpText("after", EXAMPLES);
  return parseAndRun({ program: addProjectFlags(program), args, io }, async (context) => {
    const flags = program.opts<Flags>();
    const [service = ""] = program.args;
    const run = (project: RunningProject) =>
      exec(project, { service, command: commandOf(program) }, flags);
    return (await withRunningProject(projectChoice(flags), context, run)) ?? throwNotRunning(io);
  });
}

async function exec(
  { session, apps }: RunningProject,
  { service, command }: { readonly service: string; readonly command: readonly string[] },
  flags: Flags,
): Promise<number> {
  const { io } = session;
  const all = await listPods(session);
  const pods = chooseApps(apps, [service]).flatMap((app) =>
    all.filter((pod) => app.hasPod(pod) && app.isCurrent(pod)),
  );
  const pod = pods[flags.index - 1];
  if (pods.length === 0) throw new CommandError(`${service} is not running`);
  if (!pod) throw new CommandError(`--index is ${flags.index}, expected 1 to ${pods.length}`);
  if (!isRunning(pod))
    throw new CommandError(
      `${service} is not running: ${serviceStateText(serviceState(pod, all))}`,
    );
  // The API has no fields for these two settings.
  const variables = [...variablesOf(flags, io)].map(([name, value]) => `${name}=${value}`);
  const words = [
    ...(flags.workdir === undefined ? [] : ["sh", "-c", 'cd "$0" && exec "$@"', flags.workdir]),
    ...(variables.length === 0 ? [] : ["env", ...variables]),
    ...command,
  ];
  const { namespace = "", name = "" } = pod.metadata;
  const source = { namespace, pod: name, container: defaultContainer(pod) ?? "" };
  const tty = hasTty(flags, io);
  return execWithInput(session, source, {
    ...containerOutput(io, tty),
    command: words,
    stdin: true,
    tty,
  });
}
