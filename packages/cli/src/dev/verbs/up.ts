/** `sagong dev` and `sagong dev up`: start an app, in the foreground or in the background. */
import type { UpRequest } from "@sagong/apps/dev";
import { TIMEOUT_MS } from "@sagong/apps/project";
import { EXIT_INTERRUPTED, EXIT_OK, type Io } from "@sagong/base/terminal";
import type { HostProcessPolicy } from "@sagong/node/runtime";
import type { ContainerFlags } from "@sagong/orchestrator/in-container";
import { NETWORK_KINDS, type NetworkKind } from "@sagong/orchestrator/parts";
import { type Command as Program, Option } from "commander";
import { createProgram, parseDurationFlag, parseWholeNumber } from "../../command-line.ts";
import { hostProcessesOption } from "../../daemon/host-processes-flag.ts";
import { addContainerFlags } from "../../in-container/container-flags.ts";
import { collectCommaSeparated } from "../../session/kubectl-flags.ts";
import { addProjectFlags, projectChoice, type ProjectFlags, parseAndRun } from "./project-flags.ts";

interface Flags extends ContainerFlags, ProjectFlags {
  readonly detach: boolean;
  readonly wait: boolean;
  readonly deps?: boolean;
  readonly portOffset?: number;
  readonly network?: NetworkKind;
  readonly hostProcesses: HostProcessPolicy;
  readonly logs?: readonly string[];
  readonly test?: string;
  readonly build: boolean;
  readonly reset: boolean;
  readonly resetAll?: boolean;
  readonly timeout: number;
  readonly serve?: string;
}

export function upVerb(args: readonly string[], io: Io): Promise<number> {
  const program = createUpProgram("sagong dev up", io)
    .description(
      "Run the app like sagong dev. Names choose services, together with their dependencies.",
    )
    .argument("[services...]", "default: all services of the active profiles")
    .option("--no-deps", "do not start the dependencies of the services")
    .addHelpText("after", "\nExamples:\n  sagong dev up -d\n  sagong dev up -d db cache");
  return upCommand(program, { args, words: "services" }, io);
}

export function createUpProgram(name: string, io: Io): Program {
  const program = createProgram(name, io)
    .option(
      "-d, --detach",
      "return when the app is ready or has failed, and keep it running in the background",
      false,
    )
    .option("--wait", "like -d, but fail if any service is unhealthy", false);
  return addContainerFlags(addProjectFlags(program))
    .option(
      "--port-offset <n>",
      "number to add to every port of a cluster that it starts (default: that of the last start, or one with free ports)",
      parseWholeNumber,
    )
    .addOption(
      new Option(
        "--network <kind>",
        "network of a new cluster: pods: each container has its own, like in Compose (Linux); host: they share this machine's (default: pods if possible)",
      ).choices(NETWORK_KINDS),
    )
    .addOption(hostProcessesOption())
    .option(
      "--logs <services>",
      "show the logs of these services only, comma-separated",
      collectCommaSeparated,
    )
    .option("--build", "build the images even if nothing has changed", false)
    .option(
      "--remove-orphans",
      "has no effect: services that the file no longer has are always removed",
    )
    .option("--reset", "delete all data of the cluster first, and begin with an empty one", false)
    .option("--reset-all", "like --reset, even if other projects have data in the cluster")
    .addOption(
      new Option(
        "--test <command>",
        "run this command when the app is ready, then stop, and return its exit code",
      ).conflicts(["detach", "wait"]),
    )
    .option(
      "--timeout <duration>",
      "maximum time until all services are ready",
      parseDurationFlag,
      TIMEOUT_MS,
    )
    .addOption(new Option("--serve <namespace>", "be the background process of -d").hideHelp());
}

/** `words` says what the positional arguments are. */
export function upCommand(
  program: Program,
  { args, words }: { readonly args: readonly string[]; readonly words: "paths" | "services" },
  io: Io,
): Promise<number> {
  const isDetached = (): boolean => program.opts<Flags>().detach || program.opts<Flags>().wait;
  return parseAndRun(
    { program, args, io },
    async (context) => {
      const flags = program.opts<Flags>();
      const choice = projectChoice(flags, words === "paths" ? program.args : []);
      const { dataDir } = choice;
      // Both are imported late, because the other verbs need only a small part of their modules.
      if (flags.serve !== undefined) {
        const { serveInBackground } = await import("@sagong/apps/dev");
        await serveInBackground({ dataDir, namespace: flags.serve }, context);
        return EXIT_OK;
      }
      const request: UpRequest = {
        kind: "up",
        choice,
        env: io.env,
        services: words === "services" ? program.args : [],
        deps: flags.deps ?? true,
        timeoutMs: flags.timeout,
        isStrict: flags.wait || flags.test !== undefined,
      };
      // Without the flag, the cluster keeps its policy.
      const isGiven = program.getOptionValueSource("hostProcesses") === "cli";
      const hostProcesses = isGiven ? flags.hostProcesses : undefined;
      const options = {
        ...flags,
        hostProcesses,
        dataDir,
        request,
        shown: flags.logs,
        isDetached: isDetached(),
      };
      return (await import("@sagong/apps/dev")).runProject(options, context);
    },
    // In the foreground, Ctrl-C is the normal end.
    () => (isDetached() ? EXIT_INTERRUPTED : EXIT_OK),
  );
}
