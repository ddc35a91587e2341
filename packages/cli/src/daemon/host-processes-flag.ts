/** The flag `--host-processes`, shared by all commands that start nodes. */
import { HOST_PROCESS_POLICIES, type RequestedRuntime } from "@sagong/node/runtime";
import { Option } from "commander";

export function hostProcessesOption(): Option {
  return new Option(
    "--host-processes <policy>",
    "whether pods may run as processes of this machine, as with the image host; namespaces that enforce Pod Security baseline or restricted never may",
  )
    .choices(HOST_PROCESS_POLICIES)
    .default("allow");
}

/**
 * A line of advice for machines in clusters that other people may share. Empty if host processes
 * are forbidden.
 */
export function hostProcessesAdvice({ hostProcesses }: RequestedRuntime): string {
  if (hostProcesses === "never") return "";
  return "Pods may run as processes of this machine. If several people share the cluster, add --host-processes=never.\n";
}
