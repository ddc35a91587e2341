/** `sagong scheduler`: assigns pods to nodes, with any Kubernetes API server. */
import { errorText } from "@sagong/base";
import type { Command } from "@sagong/base/terminal";
import { startScheduler } from "@sagong/scheduler";
import { loadSchedulerConfiguration, type SchedulerSettings } from "@sagong/scheduler/config";
import { InvalidArgumentError } from "commander";
import { controlLoopCommand } from "../daemon/api-client-daemon.ts";

interface Flags {
  readonly identity: string;
  readonly config?: SchedulerSettings;
}

export const schedulerCommand: Command = (args, io) =>
  controlLoopCommand<Flags>(
    {
      name: "scheduler",
      description: "Assign each new pod to the node that suits it best.",
      declare: (program) =>
        program.option(
          "--config <file>",
          "KubeSchedulerConfiguration with profiles and plugins",
          readConfigurationFlag,
        ),
      kubeconfig: ({ config }) => config?.kubeconfig,
      start: ({ identity, config: settings }, dependencies) =>
        startScheduler({ identity, settings }, dependencies),
    },
    args,
    io,
  );

function readConfigurationFlag(path: string): SchedulerSettings {
  try {
    return loadSchedulerConfiguration(path);
  } catch (error) {
    throw new InvalidArgumentError(errorText(error));
  }
}
