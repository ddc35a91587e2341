/** The verbs of `sagong deploy`. Those that `sagong dev` also has share its code. */
import {
  type ControlRequest,
  clusterFlags,
  controlServices,
  type DeployedProjectFlags,
  knownTarget,
  listServices,
  readReleasedProject,
  type ReleasedProject,
  runReleased,
  serveTunnel,
  type Target,
  withTarget,
  withWorkloadNames,
} from "@sagong/apps/deploy";
import { containersText, type ListOptions } from "@sagong/apps/dev";
import { TIMEOUT_MS } from "@sagong/apps/project";
import { type Command, EXIT_OK, type Io, styleOf } from "@sagong/base/terminal";
import { CommandError, type ConnectionFlags, withSignal } from "@sagong/client/session";
import { Option, type Command as Program } from "commander";
import { createProgram, parseDurationFlag } from "../command-line.ts";
import { execVerb } from "../dev/verbs/exec.ts";
import { logsVerb } from "../dev/verbs/logs.ts";
import { parseAndRun } from "../dev/verbs/project-flags.ts";
import { createPsProgram } from "../dev/verbs/ps.ts";
import { createRunProgram, oneOffRunOf } from "../dev/verbs/run.ts";
import type { VerbPlace } from "../dev/verbs/verb-place.ts";
import { addOptions } from "../session/kubectl-flags.ts";
import type { ObjectCommand } from "../session/session.ts";
import { addDeployedProjectFlags } from "./release-flags.ts";
import { runWithAdvice } from "./run-with-advice.ts";

export const DEPLOY_VERBS: Readonly<Record<string, Command>> = {
  ps: psVerb,
  logs: (args, io) => logsVerb(args, io, DEPLOYED),
  exec: (args, io) => execVerb(args, io, DEPLOYED),
  run: runVerb,
  restart: controlVerb(
    "restart",
    "[services...]",
    "Replace the containers of services as a release does, and wait until they are ready. Default: all services.",
  ),
  stop: controlVerb(
    "stop",
    "<services...>",
    "Remove the containers of services, or suspend their schedules, until start or the next release. Volumes stay.",
  ),
  start: controlVerb(
    "start",
    "[services...]",
    "Start stopped services and their dependencies, and wait until they are ready. Default: all services.",
  ),
  scale: controlVerb(
    "scale",
    "<service=copies...>",
    "Change the number of copies until the next release, as in web=2.",
  ),
  why: async (args, io) => reportVerb((await import("../objects/why.ts")).WHY, args, io),
  status: async (args, io) => reportVerb((await import("../objects/status.ts")).STATUS, args, io),
  tunnel: tunnelVerb,
};

const DEPLOYED: VerbPlace<ReleasedProject> = {
  command: "sagong deploy",
  addFlags: addVerbFlags,
  open: (program, { io }, work) =>
    connect(program, io, async ({ session }) =>
      work(await readReleasedProject(withSignal(session, io.signal))),
    ),
};

function psVerb(args: readonly string[], io: Io): Promise<number> {
  const program = addVerbFlags(createPsProgram("sagong deploy ps", io));
  return parseAndRun({ program, args, io }, (context) =>
    DEPLOYED.open(program, context, async (project) => {
      const options = { ...program.opts<ListOptions>(), isDeployed: true };
      io.out(containersText(await listServices(project, program.args), options, styleOf(io)));
      return EXIT_OK;
    }),
  );
}

function runVerb(args: readonly string[], io: Io): Promise<number> {
  const program = createRunProgram("sagong deploy run", io)
    .description(
      "Run a command in a new container with the released image and settings of a service, and return its exit code. The container gets no traffic.",
    )
    .option("--rm", "has no effect: the container is always removed")
    .option("--no-deps", "has no effect: dependencies are never started");
  return parseAndRun({ program: addVerbFlags(program, "-p"), args, io }, () => {
    const run = oneOffRunOf(program, io);
    return connect(program, io, ({ session }) => runReleased(session, run));
  });
}

function controlVerb(verb: ControlRequest["verb"], words: string, about: string): Command {
  return (args, plainIo) => {
    const program = createProgram(`sagong deploy ${verb}`, plainIo)
      .description(about)
      .argument(words)
      .option(
        "--timeout <duration>",
        "maximum time until a service is ready",
        parseDurationFlag,
        TIMEOUT_MS,
      );
    addVerbFlags(program);
    return runWithAdvice({ program, args, io: plainIo }, async ({ io, progress: { say } }) => {
      const services = program.args;
      const request =
        verb === "scale"
          ? { verb, copies: new Map(services.map(parseCopies)) }
          : { verb, services };
      const timeoutMs = program.opts<{ timeout: number }>().timeout;
      await connect(program, io, ({ session }) =>
        controlServices(request, { session, say, timeoutMs, interrupt: io.signal }),
      );
      return EXIT_OK;
    });
  };
}

function parseCopies(word: string): readonly [service: string, copies: number] {
  const [, service, copies] = /^([^=]+)=(\d{1,3})$/.exec(word) ?? [];
  if (service !== undefined) return [service, Number(copies)];
  throw new CommandError(`"${word}": expected SERVICE=COPIES with 0 to 999 copies, such as web=2`);
}

function reportVerb<F>(
  command: ObjectCommand<F>,
  args: readonly string[],
  plainIo: Io,
): Promise<number> {
  const { name, description, options = [] } = command;
  const program = createProgram(`sagong deploy ${name}`, plainIo).description(description);
  if (name === "why") program.argument("[subject...]", "a service, TYPE/NAME or a URL");
  addOptions(
    program,
    options.filter(({ short }) => short !== "-f"),
  );
  return runWithAdvice({ program: addVerbFlags(program), args, io: plainIo }, async ({ io }) => {
    const flags = program.opts<F & ConnectionFlags>();
    command.check?.(program.args, flags);
    const choice = await knownTarget(program.opts<DeployedProjectFlags>(), io);
    await withTarget(choice, io, async (target) => {
      const hintFlags = clusterFlags(choice, target);
      const session = withSignal(target.session, io.signal);
      await command.run(session, await withWorkloadNames(session, program.args), {
        ...flags,
        hintFlags,
      });
    });
    return EXIT_OK;
  });
}

function tunnelVerb(args: readonly string[], io: Io): Promise<number> {
  const program = addVerbFlags(createProgram("sagong deploy tunnel", io)).description(
    "Open an ssh tunnel to the servers' API for kubectl or helm, until Ctrl-C.",
  );
  return parseAndRun({ program, args, io }, async () => {
    await connect(program, io, (target) => serveTunnel(target, io));
    return EXIT_OK;
  });
}

async function connect<T>(
  program: Program,
  io: Io,
  work: (target: Target) => Promise<T>,
): Promise<T> {
  return withTarget(await knownTarget(program.opts<DeployedProjectFlags>(), io), io, work);
}

/** No verb asks a question. Scripts add `--yes` to every `sagong deploy`, so it is accepted. */
function addVerbFlags(...args: Parameters<typeof addDeployedProjectFlags>): Program {
  return addDeployedProjectFlags(...args).addOption(new Option("-y, --yes").hideHelp());
}
