/** `sagong dev ps`: lists the containers of an app by service. */
import {
  containersText,
  findProjectProcess,
  findRecord,
  listContainers,
  type ListOptions,
  type PortsAnswer,
  type PortsRequest,
  requestFromProjectProcess,
  type RunningProject,
  withRunningProject,
} from "@sagong/apps/dev";
import { EXIT_OK, type Io, rewriteCommandHints, styleOf } from "@sagong/base/terminal";
import { Option, type Command as Program } from "commander";
import { createProgram } from "../../command-line.ts";
import { reportFormatOption } from "../../report-format.ts";
import { addProjectFlags, projectChoice, type ProjectFlags, parseAndRun } from "./project-flags.ts";

/** Maximum wait for the ports. The process of the project may be suspended. */
const ASK_LIMIT_MS = 10_000;

export function createPsProgram(name: string, io: Io): Program {
  return createProgram(name, io)
    .description("List the running containers of the app, with their state and ports.")
    .argument("[services...]", "default: all")
    .option(
      "-a, --all",
      "also list containers that have ended or have not started, and those of run",
      false,
    )
    .option("--services", "print only the names of the services", false)
    .addOption(
      new Option("--format <format>", "json: one object per line")
        .choices(["table", "json"])
        .default("table"),
    )
    .addOption(reportFormatOption());
}

export function psVerb(args: readonly string[], io: Io): Promise<number> {
  const program = createPsProgram("sagong dev ps", io);
  return parseAndRun({ program: addProjectFlags(program), args, io }, async (context) => {
    const flags = program.opts<ProjectFlags & ListOptions>();
    const choice = projectChoice(flags);
    const names = program.args;
    const stopped = ((await findRecord(choice, io))?.stopped ?? [])
      .filter(({ service }) => names.length === 0 || names.includes(service))
      .map((one) => ({ ...one, isOneOff: false, ports: [] }));
    const others = names.filter((name) => stopped.every(({ service }) => service !== name));
    const found = await withRunningProject(choice, context, async (project) =>
      names.length > 0 && others.length === 0
        ? []
        : listContainers(project, others, await requestPublishedPorts(project, choice.dataDir)),
    );
    io.out(containersText([...(found ?? []), ...stopped], flags, styleOf(io)));
    return EXIT_OK;
  });
}

async function requestPublishedPorts(
  { session: { io, namespace } }: RunningProject,
  dataDir: string,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const host = findProjectProcess({ dataDir, namespace });
  if (!host) {
    const text =
      "The process that publishes ports and watches files has ended. To start it: sagong dev -d";
    io.err(`${rewriteCommandHints(text, io.env)}\n`);
    return new Map();
  }
  const request: PortsRequest = { kind: "ports" };
  const signal = AbortSignal.any([io.signal, AbortSignal.timeout(ASK_LIMIT_MS)]);
  const answer = await requestFromProjectProcess(host, request, { print: io.err, signal });
  return new Map(Object.entries(answer as PortsAnswer)); // The request determines the type.
}
