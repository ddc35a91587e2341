/** `sagong dev stop`, `start` and `restart`: control the existing containers of services. */
import {
  chooseApps,
  dependsOn,
  restartApp,
  runInOrder,
  runsOnce,
  startApp,
  stopApp,
  throwNotRunning,
  withDependencies,
  withRunningProject,
} from "@sagong/apps/dev";
import type { App } from "@sagong/apps/project";
import { EXIT_OK, type Io, rewriteCommandHints } from "@sagong/base/terminal";
import { CommandError, type Session } from "@sagong/client/session";
import { createProgram } from "../../command-line.ts";
import { addProjectFlags, projectChoice, type ProjectFlags, parseAndRun } from "./project-flags.ts";

interface Verb {
  readonly name: string;
  readonly about: string;
  readonly run: (session: Session, chosen: readonly App[], all: readonly App[]) => Promise<void>;
}

const STOP: Verb = {
  name: "stop",
  about: "Stop the containers of services, and keep their files. Dependent services stop first.",
  run: (session, chosen) =>
    runInOrder(
      onlyServices(chosen, session.io),
      (app, other) => dependsOn(other, app),
      (app) => stopApp(session, app),
    ),
};

const START: Verb = {
  name: "start",
  about:
    "Start the stopped or ended containers of services and their dependencies. Returns when they have started.",
  run: (session, chosen, all) =>
    runInOrder(withDependencies(onlyServices(chosen, session.io), all), dependsOn, (app) =>
      startApp(session, app, all),
    ),
};

const RESTART: Verb = {
  name: "restart",
  about:
    "Restart the containers of services, and keep their files. Returns when they have started.",
  run: (session, chosen) =>
    runInOrder(
      chosen,
      // A migration in a manifest must not run against its database's old container.
      (app, other) => (app.isCompose ? dependsOn(app, other) : runsOnce(app) && !runsOnce(other)),
      (app) => restartApp(session, app),
    ),
};

export function stopVerb(args: readonly string[], io: Io): Promise<number> {
  return runVerb(STOP, args, io);
}

export function startVerb(args: readonly string[], io: Io): Promise<number> {
  return runVerb(START, args, io);
}

export function restartVerb(args: readonly string[], io: Io): Promise<number> {
  return runVerb(RESTART, args, io);
}

function runVerb({ name, about, run }: Verb, args: readonly string[], io: Io): Promise<number> {
  const program = createProgram(`sagong dev ${name}`, io)
    .description(about)
    .argument("[services...]", "default: all");
  return parseAndRun({ program: addProjectFlags(program), args, io }, async (context) => {
    const choice = projectChoice(program.opts<ProjectFlags>());
    const exitCode = await withRunningProject(choice, context, async ({ session, apps }) => {
      await run(session, chooseApps(apps, program.args), apps);
      return EXIT_OK;
    });
    return exitCode ?? throwNotRunning(io);
  });
}

/** Throws if a workload comes from a manifest. Its pods follow Kubernetes' rules. */
function onlyServices(apps: readonly App[], { env }: Io): readonly App[] {
  const other = apps.find(({ isCompose }) => !isCompose);
  if (!other) return apps;
  const advice = rewriteCommandHints("sagong scale, or sagong dev down", env);
  throw new CommandError(`${other.name} is not a service of a Compose file: use ${advice}`);
}
