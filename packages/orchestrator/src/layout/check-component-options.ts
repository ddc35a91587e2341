/** Checks the options that only a component understands. This needs much of the component's code. */
import { EmulatedVersionError, RuntimeConfigError, servedKinds } from "@sagong/api";
import { errorText } from "@sagong/base";
import { loadSchedulerConfiguration } from "@sagong/scheduler/config";
import { ClusterError, type ClusterOptions } from "./options.ts";

/** Throws `ClusterError` naming the flag, its value and what was expected. */
export function checkComponentOptions({
  runtimeConfig,
  emulatedVersion,
  schedulerConfig,
}: Pick<ClusterOptions, "runtimeConfig" | "emulatedVersion" | "schedulerConfig">): void {
  try {
    servedKinds(runtimeConfig, emulatedVersion);
  } catch (error) {
    if (error instanceof EmulatedVersionError)
      throw new ClusterError(`--emulated-version ${emulatedVersion}: ${error.message}`);
    if (!(error instanceof RuntimeConfigError)) throw error;
    throw new ClusterError(`--runtime-config ${runtimeConfig}: ${error.message}`);
  }
  try {
    if (schedulerConfig !== undefined) loadSchedulerConfiguration(schedulerConfig);
  } catch (error) {
    throw new ClusterError(`--scheduler-config: ${errorText(error)}`);
  }
}
