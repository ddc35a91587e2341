/** Checks whether a machine can give pods their own networks. */
import { errorText } from "@sagong/base";
import { findExecutable, IS_LINUX, toolFolders } from "@sagong/base/real";
import { findPlugin } from "./cni-plugin.js";
import { readNetworkList } from "./cni-config.js";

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

/** Throws an error that names the missing requirement and how to install it. */
export function requirePodNetworks({ confDir, binDirs }: PodNetworkRequirements): void {
  const lacks = (what: string): Error =>
    new Error(`Cannot give pods networks of their own (--network=pods): ${what}`);
  if (!IS_LINUX) throw lacks("expected Linux");
  if (process.getuid?.() !== 0) throw lacks("expected root");
  for (const [program, from] of TOOLS) {
    if (findExecutable(program, toolFolders()) !== undefined) continue;
    throw lacks(`there is no ${program} on this machine; install ${from}`);
  }
  if (confDir !== undefined && readNetworkList(confDir)) return;
  try {
    for (const type of ["bridge", "host-local", "portmap"]) findPlugin(type, binDirs);
  } catch (error) {
    throw lacks(
      `${errorText(error)}; install the CNI plug-ins there (Debian: containernetworking-plugins)`,
    );
  }
}
