/** `sagong dev run`: runs a command in a new container with the settings of a service. */
import {
  type OneOffRun,
  readServices,
  runOneOff,
  startDetached,
  type UpRequest,
  withProjectSession,
} from "@sagong/apps/dev";
import { readProject, TIMEOUT_MS } from "@sagong/apps/project";
import { EXIT_FAILURE, type Io } from "@sagong/base/terminal";
import { CommandError } from "@sagong/client/session";
import { Remarks, shellWords } from "@sagong/compose";
import type { Command as Program } from "commander";
import { createProgram, parseDurationFlag } from "../../command-line.ts";
import { containerOutput, execWithInput } from "../../objects/exec.ts";
import {
  addCommandFlags,
  type CommandFlags,
  commandOf,
  hasTty,
  variablesOf,
} from "./command-flags.ts";
import { addProjectFlags, projectChoice, parseAndRun } from "./project-flags.ts";

interface Flags extends CommandFlags {
  readonly rm: boolean;
  readonly deps: boolean;
  readonly build: boolean;
  readonly entrypoint?: string;
  readonly timeout: number;
}

const EXAMPLES = `
Examples:
  sagong dev run --rm api npm run migrate
  sagong dev run --rm --no-deps -e DEBUG=1 api sh`;

export function runVerb(args: readonly string[], io: Io): Promise<number> {
  const program = createRunProgram("sagong dev run", io)
    .description(
      "Run a command in a new container with the settings of a service, and return its exit code. The service's dependencies start first, and keep running until sagong dev down.",
    )
    .option("--rm", "remove the container at its end", false)
    .option("--no-deps", "do not start the dependencies")
    .option("--build", "build the images even if nothing has changed", false)
    .option(
      "--timeout <duration>",
      "maximum time until the dependencies are ready",
      parseDurationFlag,
      TIMEOUT_MS,
    )
    .addHelpText("after", EXAMPLES);
  return parseAndRun({ program: addProjectFlags(program, "-p"), args, io }, async (context) => {
    const flags = program.opts<Flags>();
    const run = oneOffRunOf(program, io);
    const { deps, build, timeout: timeoutMs } = flags;
    const choice = projectChoice(flags);
    const request: UpRequest = {
      kind: "up",
      choice,
      env: io.env,
      services: [],
      oneOff: run.service,
      deps,
      timeoutMs,
      isStrict: false,
    };
    const options = { dataDir: choice.dataDir, isDetached: true, request, build };
    const { place, answer } = await startDetached(
      await readServices(options, context),
      options,
      context,
    );
    const { template } = answer;
    if (!answer.isReady || !template) return EXIT_FAILURE;
    const { label } = readProject(place.dataDir, place.namespace);
    return withProjectSession(place, io, (session) =>
      runOneOff(session, template, { ...run, label }),
    );
  });
}

export function createRunProgram(name: string, io: Io): Program {
  return addCommandFlags(createProgram(name, io))
    .argument("<service>")
    .argument("[command...]", "default: that of the service")
    .option("--entrypoint <command>", "replace the entrypoint of the service");
}

export function oneOffRunOf(program: Program, io: Io): OneOffRun {
  const flags = program.opts<Flags>();
  const { rm, workdir, entrypoint } = flags;
  const tty = hasTty(flags, io);
  const input = { stdout: () => {}, stderr: () => {}, command: undefined, stdin: true, tty };
  return {
    ...containerOutput(io, tty),
    service: program.args[0] ?? "",
    command: commandOf(program),
    entrypoint: entrypoint === undefined ? undefined : entrypointWords(entrypoint),
    variables: variablesOf(flags, io),
    workdir,
    tty,
    rm,
    interrupt: io.signal,
    attach: (session, source) => execWithInput(session, source, input),
  };
}

function entrypointWords(text: string): readonly string[] {
  const remarks = new Remarks();
  const words = shellWords(text, "--entrypoint", remarks);
  const [remark] = remarks.all;
  if (remark) throw new CommandError(`${remark.path} ${remark.text}`);
  return words;
}
