/**
 * Selects the plug-ins for the pod network. Uses the first file in a folder, like the kubelet's
 * runtimes (CNI specification 1.0, section 1), or else the agent's own list.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { extname, join } from "node:path";
import { errorText, isRecord } from "@sagong/base";
import { replaceFile } from "@sagong/base/real";

export interface PluginConfig {
  /** Name of the plug-in's program. */
  readonly type: string;
  /** Details of the pod that the plug-in needs. */
  readonly capabilities?: Readonly<Record<string, boolean>>;
  readonly [setting: string]: unknown;
}

export interface NetworkList {
  readonly cniVersion: string;
  readonly name: string;
  readonly plugins: readonly PluginConfig[];
  /** True if the plug-ins must not be called to check an existing network. */
  readonly disableCheck?: boolean;
}

/** CHECK does not exist in versions before 0.4.0. */
export function canCheck({ cniVersion, disableCheck }: NetworkList): boolean {
  return disableCheck !== true && !cniVersion.startsWith("0.3.");
}

/** Supported versions. Older ones have another result format. */
const VERSIONS: readonly string[] = ["0.3.0", "0.3.1", "0.4.0", "1.0.0", "1.1.0"];
const EXTENSIONS: readonly string[] = [".conf", ".conflist", ".json"];

/**
 * File name of the configuration that we write to a CRI runtime's network folder. The agent itself
 * ignores this file.
 */
const CRI_LIST_FILE = "10-sagong-node.conflist";

/**
 * Returns undefined if the folder has no configuration. Throws a descriptive error if the first
 * file is invalid.
 */
export function readNetworkList(folder: string): NetworkList | undefined {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  const [name] = names
    .filter((one) => EXTENSIONS.includes(extname(one)) && one !== CRI_LIST_FILE)
    .toSorted();
  if (name === undefined) return undefined;
  const path = join(folder, name);
  try {
    const value: unknown = JSON.parse(readFileSync(path, "utf8"));
    return checkList(value);
  } catch (error) {
    throw new Error(`Cannot use network configuration ${path}: ${errorText(error)}`, {
      cause: error,
    });
  }
}

/** Writes a configuration to the folder of a CRI runtime. Returns false if the folder already has one. */
export function writeCniConfig(folder: string, list: NetworkList): boolean {
  if (readNetworkList(folder)) return false;
  mkdirSync(folder, { recursive: true });
  replaceFile(join(folder, CRI_LIST_FILE), JSON.stringify(list, undefined, 2));
  return true;
}

/** Validates a configuration. A file with a single plug-in is converted into a list. */
function checkList(value: unknown): NetworkList {
  if (!isRecord(value)) throw new Error("expected an object");
  const { cniVersion, name, plugins = [value], disableCheck } = value;
  if (typeof cniVersion !== "string" || !VERSIONS.includes(cniVersion)) {
    throw new Error(
      `cniVersion ${JSON.stringify(cniVersion)}: expected one of ${VERSIONS.join(", ")}`,
    );
  }
  if (typeof name !== "string" || name === "") throw new Error("name: expected a text");
  if (!Array.isArray(plugins) || plugins.length === 0) {
    throw new Error("plugins: expected a list of at least one");
  }
  const list = { cniVersion, name, plugins: plugins.map(checkPlugin) };
  return disableCheck === true ? { ...list, disableCheck } : list;
}

function checkPlugin(value: unknown, index: number): PluginConfig {
  if (isRecord(value) && typeof value["type"] === "string") return value as PluginConfig;
  throw new Error(`plugins[${index}].type: expected the name of a plug-in`);
}

export interface PodNetworkSettings {
  readonly podCidrs: readonly string[];
  /** Default: 1500. */
  readonly mtu?: number;
}

export interface DefaultNetworkOptions extends PodNetworkSettings {
  /** Name of the bridge interface for the node's pods. At most 15 characters. */
  readonly bridge: string;
  /** Folder in which the allocated addresses are recorded. */
  readonly addressDir: string;
}

/**
 * Returns a network with a bridge for the node's pods. The first address of each range is their
 * gateway. There is no masquerading, because pods on other nodes and network policies must see the
 * real source address.
 */
export function defaultNetworkList({
  bridge,
  addressDir,
  podCidrs,
  mtu,
}: DefaultNetworkOptions): NetworkList {
  return {
    cniVersion: "0.4.0", // The newest that the plug-ins of Debian 11 and Ubuntu 22.04 know.
    name: "sagong",
    plugins: [
      {
        type: "bridge",
        bridge,
        mtu,
        isGateway: true,
        ipMasq: false,
        hairpinMode: true, // Allows a pod to reach itself through its service.
        ipam: {
          type: "host-local",
          dataDir: addressDir,
          ranges: podCidrs.map((subnet) => [{ subnet }]),
          routes: podCidrs.map((cidr) => ({ dst: cidr.includes(":") ? "::/0" : "0.0.0.0/0" })),
        },
      },
      { type: "portmap", capabilities: { portMappings: true }, snat: true },
    ],
  };
}
