/** `sagong dev`: runs the app of a folder on this machine while its author works on it. */
import { Command as Program } from "commander";
import type { Command, Io } from "../terminal.js";
import { splitVerb } from "./verbs/split-verb.js";
import { upCommand, upProgram } from "./verbs/up.js";

const VERBS: ReadonlyMap<
  string,
  { readonly about: string; readonly load: () => Promise<Command> }
> = new Map(
  Object.entries({
    up: { about: "run the app, or some of its services", load: async () => upVerb },
    ps: {
      about: "list the services and their state",
      load: async () => (await import("./verbs/ps.js")).psVerb,
    },
    logs: {
      about: "show the logs of services",
      load: async () => (await import("./verbs/logs.js")).logsVerb,
    },
    exec: {
      about: "run a command in the container of a service",
      load: async () => (await import("./verbs/exec.js")).execVerb,
    },
    run: {
      about: "run a command in a new container with a service's settings",
      load: async () => (await import("./verbs/run.js")).runVerb,
    },
    restart: {
      about: "restart services",
      load: async () => (await import("./verbs/restart.js")).restartVerb,
    },
    down: {
      about: "stop the app and remove its containers",
      load: async () => (await import("./verbs/down.js")).downVerb,
    },
  }),
);

const EXAMPLES = `
Examples:
  sagong dev                          the app of this folder, until Ctrl-C
  sagong dev -d                       the same in the background, until sagong dev down
  sagong dev --logs api,worker        with the logs of two services only
  sagong dev --reset                  the same with empty databases
  sagong dev --in docker              with the cluster in a container, for example on macOS
  sagong dev --test 'npm test'        start, test and stop; for CI`;

export async function devCommand(args: readonly string[], io: Io): Promise<number> {
  const program = upProgram("sagong dev", io)
    .usage("[options] [paths... | command]")
    .description(
      "Run the app of a folder: compose.yaml, Kubernetes manifests, a kustomization or a Helm chart. Starts a cluster if none runs, builds images, and shows addresses and logs. Ctrl-C stops what it started.",
    )
    .argument("[paths...]", "folder, or files (default: this folder)")
    .addHelpText("after", EXAMPLES);
  // The verbs are only listed, because a path may have the name of one.
  const visibleCommands = () =>
    [...VERBS].map(([name, { about }]) => new Program(name).description(about));
  program.configureHelp({ ...program.configureHelp(), visibleCommands });
  const split = splitVerb(args, { verbs: [...VERBS.keys()], options: program.options });
  const verb = split && (await VERBS.get(split.verb)?.load());
  return verb ? verb(split.args, io) : upCommand(program, { args, words: "paths" }, io);
}

function upVerb(args: readonly string[], io: Io): Promise<number> {
  const program = upProgram("sagong dev up", io)
    .description(
      "Run the app like sagong dev. Names choose services, together with their dependencies.",
    )
    .argument("[services...]", "default: all services of the active profiles")
    .option("--no-deps", "do not start the dependencies of the services")
    .addHelpText("after", "\nExamples:\n  sagong dev up -d\n  sagong dev up -d db cache");
  return upCommand(program, { args, words: "services" }, io);
}
