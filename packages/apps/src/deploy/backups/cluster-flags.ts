import { dirname, join, relative } from "node:path";
import { quoteIfNeeded } from "@sagong/base";
import { chooseServerList, type Target, type TargetChoice } from "../servers/open-target.ts";
import { serverListPath } from "../servers/server-list.ts";

/** The flags that lead commands such as `sagong exec` to the project's cluster, each after a space. */
export function clusterFlags(choice: TargetChoice, { servers }: Target): string {
  const { context } = choice.flags;
  const kubeconfig = servers.length > 0 ? serversKubeconfig(choice) : choice.flags.kubeconfig;
  return Object.entries({ kubeconfig, context })
    .map(([name, value]) => (value === undefined ? "" : ` --${name} ${quoteIfNeeded(value)}`))
    .join("");
}

/** Undefined if the project has no servers. */
export function serversKubeconfig(
  choice: Parameters<typeof chooseServerList>[0],
): string | undefined {
  const list = chooseServerList(choice);
  if (list.servers.length === 0) return undefined;
  const folder = dirname(serverListPath(list));
  return relative(".", join(choice.folder, folder, "kubeconfig"));
}
