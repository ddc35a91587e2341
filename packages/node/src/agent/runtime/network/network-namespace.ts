/**
 * Network namespaces without a process. They are bound to files in /run/netns, where `ip netns`
 * lists them (ip-netns(8)). They survive the agent and end with the machine.
 */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runTool } from "@sagong/network/nftables";
import { createPersistentNamespace, makeSharedMount } from "./keep-namespace.ts";

/** The folder used when the agent is root on the machine. */
export const NAMESPACE_FOLDER = "/run/netns";

/**
 * Brings up the loopback interface, and allows every user to listen on any port, as containerd
 * does. Also turns off IPv6's duplicate address detection, as newer bridge plug-ins do. Version 0.9
 * would wait two seconds for it. This affects no other pod.
 */
const PREPARE = `ip link set lo up && cd /proc/sys/net && echo 0 >ipv4/ip_unprivileged_port_start &&
if [ -d ipv6/conf ]; then echo 0 >ipv6/conf/default/accept_dad; fi`;

/** Must be called before the first namespace is created. */
export async function prepareNamespaceFolder(folder: string): Promise<void> {
  mkdirSync(folder, { recursive: true });
  await makeSharedMount(folder);
}

/** Creates a namespace. `owner` is the path of the user namespace that owns it. Default: the machine's. */
export async function makeNamespace(path: string, owner?: string): Promise<void> {
  if (owner !== undefined) {
    await createPersistentNamespace(path, { type: "net", owner });
    await runTool("nsenter", [`--net=${path}`, "/bin/sh", "-c", PREPARE]);
    return;
  }
  writeFileSync(path, "", { flag: "wx", mode: 0o444 });
  await runTool("unshare", [`--net=${path}`, "/bin/sh", "-c", PREPARE]);
}

/** Returns the paths of all namespaces whose name starts with `prefix`. */
export function listNamespaces(folder: string, prefix: string): readonly string[] {
  if (!existsSync(folder)) return [];
  const names = readdirSync(folder).filter((name) => name.startsWith(prefix));
  return names.map((name) => join(folder, name));
}
