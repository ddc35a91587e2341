/** Checks whether a machine can give pods their own networks. */
import { spawnSync } from "node:child_process";
import { errorText } from "@sagong/base";
import { envWithToolPath, findExecutable, IS_LINUX, toolFolders } from "@sagong/base/real";
import { findPlugin } from "./cni-plugin.ts";
import { readNetworkList } from "./cni-config.ts";

export interface PodNetworkRequirements {
  /**
   * Configuration folder. A configuration in this folder may need different plug-ins than the
   * default configuration.
   */
  readonly confDir?: string;
  readonly binDirs: readonly string[];
}

const TOOLS: readonly (readonly [program: string, from: string])[] = [
  ["ip", "iproute2"],
  ["nft", "nftables"],
  ["unshare", "util-linux"],
  ["nsenter", "util-linux"],
];

/** Reads the packet filter, and creates a bridge in a namespace that ends at once. */
const TRIAL = "nft list tables; unshare --net ip link add trial type bridge";

/** Throws an error that names the missing requirement and how to install it. */
export function requirePodNetworks(requirements: PodNetworkRequirements): void {
  const missing = findMissing(requirements);
  if (missing !== undefined)
    throw new Error(`Cannot give pods networks of their own (--network=pods): ${missing}`);
}

/** Also tries the kernel, because root in a container often may not change the network. */
export function whyNoPodNetworks(binDirs: readonly string[]): string | undefined {
  const missing = findMissing({ binDirs });
  if (missing !== undefined) return missing;
  const options = { env: envWithToolPath(), encoding: "utf8" } as const;
  const { status, stderr } = spawnSync("/bin/sh", ["-ec", TRIAL], options);
  if (status === 0) return undefined;
  return `this process may not change the network, as in a container without privileges (${stderr.split("\n")[0]})`;
}

function findMissing({ confDir, binDirs }: PodNetworkRequirements): string | undefined {
  if (!IS_LINUX) return "expected Linux";
  if (process.getuid?.() !== 0) return "expected root";
  for (const [program, from] of TOOLS) {
    if (findExecutable(program, toolFolders()) !== undefined) continue;
    return `there is no ${program} on this machine; install ${from}`;
  }
  if (confDir !== undefined && readNetworkList(confDir)) return undefined;
  try {
    for (const type of ["bridge", "host-local", "portmap"]) findPlugin(type, binDirs);
    return undefined;
  } catch (error) {
    return `${errorText(error)}; install the CNI plug-ins there (Debian: containernetworking-plugins)`;
  }
}
