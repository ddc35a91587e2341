/**
 * Pods with their own network namespaces, which CNI plug-ins connect (CNI specification 1.0). Needs
 * Linux, and root of the machine or of a user namespace with a network.
 *
 * N1 a pod's network configuration is recorded before the first plug-in is called, and removed
 * after the plug-ins have released everything: if the agent dies in between, the next one finds the
 * record.
 * N2 a network is released by the plug-ins that created it, even if the configuration has changed
 * since.
 */
import { createHash } from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import type { Duplex } from "node:stream";
import { type Clock, errorText, type Logger } from "@sagong/base";
import { findExecutable, toolFolders } from "@sagong/base/real";
import { runTool } from "@sagong/network/nftables";
import { readRecordFile, writeRecordFile } from "../../record-file.ts";
import { RuntimeError } from "../runtime.ts";
import { announceAddresses } from "./announce-addresses.ts";
import {
  canCheck,
  type NetworkList,
  defaultNetworkList,
  type PluginConfig,
  readNetworkList,
  type PodNetworkSettings,
} from "./cni-config.ts";
import { callPlugin, type CniResult, type PluginCall } from "./cni-plugin.ts";
import { connectInNamespace } from "./connect-in-namespace.ts";
import { redirectDockerDns } from "./docker-dns-address.ts";
import { isNamespace, removeNamespace } from "./keep-namespace.ts";
import {
  listNamespaces,
  makeNamespace,
  NAMESPACE_FOLDER,
  prepareNamespaceFolder,
} from "./network-namespace.ts";
import type { PodNetwork, SandboxNetworkRequest } from "./pod-network.ts";
import { requirePodNetworks } from "./requirements.ts";

/** Names of the pods' bridges begin with this text. */
export const BRIDGE_PREFIX = "sg-";

export interface CniNetworkOptions {
  /** Folder for the node's own data: its default configuration and the allocated addresses. */
  readonly dataDir: string;
  /**
   * Configuration folder, like --cni-conf-dir of the kubelet's runtimes. Its first file describes
   * the pods' network.
   */
  readonly confDir: string;
  readonly binDirs: readonly string[];
  /**
   * Folder for the files that keep pod namespaces alive. Default: the folder that `ip netns` uses.
   */
  readonly namespaceDir?: string | undefined;
}

export interface CniNetworkDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Record in a sandbox's folder. */
interface Attachment {
  readonly namespace: string;
  readonly list: NetworkList;
  /** Result of the last plug-in. Undefined while the plug-ins are running. */
  readonly result?: CniResult | undefined;
}

/**
 * Folders where the plug-ins are installed by upstream releases, by Debian, and by Fedora and
 * Alpine.
 */
export const CNI_BIN_DIRS: readonly string[] = ["/opt/cni/bin", "/usr/lib/cni", "/usr/libexec/cni"];

const RECORD = "network.json";
const OWN_LIST = "10-sagong.conflist";
/** The kubelet's message (NetworkReady of the CRI). */
const NOT_READY = "Network plugin returns error: cni plugin not initialized";
/** Number of pod networks that are released in parallel when the agent closes. */
const CLOSING_AT_ONCE = 8;

/**
 * Returns the default pod network for all of a node's runtimes: one bridge with one address pool.
 */
export function nodeNetworkList(dataDir: string, settings: PodNetworkSettings): NetworkList {
  const bridge = bridgeOf(agentIdOf(dataDir));
  return defaultNetworkList({ bridge, addressDir: join(dataDir, "addresses"), ...settings });
}

function agentIdOf(dataDir: string): string {
  return createHash("sha256").update(dataDir).digest("hex").slice(0, 8);
}

function bridgeOf(agentId: string): string {
  return `${BRIDGE_PREFIX}${agentId}`;
}

export class CniNetwork implements PodNetwork {
  readonly isForRunning: boolean = true;
  readonly #options: CniNetworkOptions;
  readonly #dependencies: CniNetworkDependencies;
  /** Identifies the agent on this machine. Stays the same after a restart. */
  readonly #agentId: string;
  readonly #attached = new Set<string>();

  constructor(options: CniNetworkOptions, dependencies: CniNetworkDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#agentId = agentIdOf(options.dataDir);
  }

  get obstacle(): string | undefined {
    try {
      return this.#loadNetworkList() ? undefined : NOT_READY;
    } catch (error) {
      return `Network plugin returns error: ${errorText(error)}`;
    }
  }

  async open(): Promise<void> {
    requirePodNetworks(this.#options);
    mkdirSync(this.#options.dataDir, { recursive: true, mode: 0o700 });
    await prepareNamespaceFolder(this.#namespaceDir);
  }

  useRanges(settings: PodNetworkSettings): void {
    const { dataDir } = this.#options;
    writeRecordFile(join(dataDir, OWN_LIST), nodeNetworkList(dataDir, settings));
  }

  async attach(pod: SandboxNetworkRequest): Promise<readonly string[]> {
    if (pod.config.hostNetwork) return [];
    const list = this.#loadNetworkList();
    if (!list) throw new RuntimeError("NetworkNotReady", `network is not ready: ${NOT_READY}`);
    // Release networks that a previous agent left unfinished or that were lost in a restart of the
    // machine.
    await this.detach(pod);
    const attachment = { namespace: join(this.#namespaceDir, `${this.#prefix}${pod.id}`), list };
    writeRecordFile(join(pod.folder, RECORD), attachment);
    this.#attached.add(pod.id);
    try {
      await makeNamespace(attachment.namespace, pod.userNamespace);
      const dns = this.#addDockerDns(pod, attachment);
      const result = await this.#runCniAdd(pod, attachment).finally(() => dns);
      writeRecordFile(join(pod.folder, RECORD), { ...attachment, result });
      const ips = (result?.ips ?? []).map(({ address }) => address.replace(/\/.*$/, ""));
      if (ips.length > 0) return ips;
      throw new Error(`network "${list.name}" gave the pod no address`);
    } catch (error) {
      // Report the plug-ins' original error first. A plug-in that has failed may have nothing to
      // release.
      await this.#detach(pod, (left) => this.#warn(left));
      const message = `failed to setup network for sandbox "${pod.id}": ${errorText(error)}`;
      throw new RuntimeError("SandboxError", message, { cause: error });
    }
  }

  /** A failure is only logged, because few programs need the address. */
  async #addDockerDns({ config }: SandboxNetworkRequest, { namespace }: Attachment): Promise<void> {
    const [server] = config.dns?.servers ?? [];
    if (!config.hasDockerDns || server === undefined) return;
    await redirectDockerDns(namespace, server).catch((error: unknown) => {
      const fields = { pod: config.name, error: errorText(error) };
      this.#dependencies.logger.warn("DNS does not answer at 127.0.0.11 in a pod", fields);
    });
  }

  async resume(pod: SandboxNetworkRequest): Promise<boolean> {
    if (pod.config.hostNetwork) return true;
    const attachment = readAttachment(pod);
    if (!attachment) return false;
    this.#attached.add(pod.id);
    const { result, namespace, list } = attachment;
    if (result === undefined || !isNamespace(namespace)) return false;
    if (!canCheck(list)) return true;
    try {
      // portmap fails the check of a healthy pod: it looks for IPv4 rules among those for IPv6.
      for (const plugin of list.plugins.filter(({ type }) => type !== "portmap")) {
        const call = { command: "CHECK", namespace, pod } as const;
        await this.#callPlugin(attachment, plugin, call).catch((error: unknown) => {
          // Without br_netfilter, the node has made its bridge promiscuous.
          if (!errorText(error).includes("Promisc Mode")) throw error;
          return this.#callPlugin(attachment, { ...plugin, promiscMode: true }, call);
        });
      }
      return true;
    } catch (error) {
      const fields = { pod: pod.config.name, error: errorText(error) };
      this.#dependencies.logger.warn("a pod has lost its network: creating a new one", fields);
      return false;
    }
  }

  async detach(pod: SandboxNetworkRequest): Promise<void> {
    await this.#detach(pod, (error) => {
      throw error;
    });
  }

  async #detach(pod: SandboxNetworkRequest, onError: (error: unknown) => void): Promise<void> {
    const attachment = readAttachment(pod);
    if (attachment) {
      const { list, namespace } = attachment;
      const call = { command: "DEL", namespace: isNamespace(namespace) ? namespace : "" } as const;
      for (const plugin of pluginsFor(pod, list).toReversed()) {
        await this.#callPlugin(attachment, plugin, { ...call, pod }).catch(onError);
      }
      await removeNamespace(namespace);
      rmSync(join(pod.folder, RECORD), { force: true });
    }
    this.#attached.delete(pod.id);
  }

  namespace(pod: SandboxNetworkRequest): string | undefined {
    return readAttachment(pod)?.namespace;
  }

  wrapCommand(pod: SandboxNetworkRequest, command: readonly string[]): readonly string[] {
    const namespace = this.namespace(pod);
    if (namespace === undefined) return command;
    // The command runs with the container's PATH, which must not choose this program.
    const nsenter = findExecutable("nsenter", toolFolders());
    if (nsenter === undefined)
      throw new RuntimeError(
        "StartError",
        "Cannot enter the pod's network: no nsenter; install util-linux",
      );
    return [nsenter, `--net=${namespace}`, "--", ...command];
  }

  connect(pod: SandboxNetworkRequest, ips: readonly string[], port: number): Promise<Duplex> {
    return connectInNamespace({ ips, port, within: (command) => this.wrapCommand(pod, command) });
  }

  async endOthers(ids: ReadonlySet<string>): Promise<void> {
    const others = listNamespaces(this.#namespaceDir, this.#prefix).filter(
      (path) => !ids.has(basename(path).slice(this.#prefix.length)),
    );
    for (const path of others) await removeNamespace(path);
  }

  /**
   * Releases the networks of all pods that have no running containers. A pod that runs again gets a
   * new network, as after a restart of the machine.
   */
  async close(left: readonly SandboxNetworkRequest[]): Promise<void> {
    const waiting = left.filter(({ id }) => this.#attached.has(id));
    const work = async (): Promise<void> => {
      for (let pod = waiting.pop(); pod; pod = waiting.pop()) {
        await this.detach(pod).catch((error: unknown) => this.#warn(error));
      }
    };
    await Promise.all(Array.from({ length: CLOSING_AT_ONCE }, work));
    if (this.#attached.size > 0) return;
    const links = await runTool("ip", ["-brief", "link", "show", "type", "bridge"]);
    if (!links.split("\n").some((line) => line.startsWith(`${this.#bridge} `))) return;
    // Pods of another runtime may use the bridge.
    const members = await runTool("ip", ["-brief", "link", "show", "master", this.#bridge]);
    if (members.trim() === "") await runTool("ip", ["link", "delete", this.#bridge]);
  }

  #warn(error: unknown): void {
    const { logger } = this.#dependencies;
    logger.warn("a pod's network could not be removed", { error: errorText(error) });
  }

  get #bridge(): string {
    return bridgeOf(this.#agentId);
  }

  get #namespaceDir(): string {
    return this.#options.namespaceDir ?? NAMESPACE_FOLDER;
  }

  get #prefix(): string {
    return `sagong-${this.#agentId}-`;
  }

  #loadNetworkList(): NetworkList | undefined {
    const { confDir, dataDir } = this.#options;
    return readNetworkList(confDir) ?? readNetworkList(dataDir);
  }

  async #runCniAdd(
    pod: SandboxNetworkRequest,
    attachment: Attachment,
  ): Promise<CniResult | undefined> {
    const { namespace, list } = attachment;
    let result: CniResult | undefined;
    for (const plugin of pluginsFor(pod, list)) {
      const call = { command: "ADD", namespace, pod } as const;
      result = await this.#callPlugin({ ...attachment, result }, plugin, call);
      if (plugin.type === "bridge" && result) await announceAddresses(namespace, result);
    }
    return result;
  }

  #callPlugin(
    { list, result }: Attachment,
    plugin: PluginConfig,
    {
      pod,
      ...call
    }: { command: PluginCall["command"]; namespace: string; pod: SandboxNetworkRequest },
  ): Promise<CniResult | undefined> {
    const { cniVersion, name } = list;
    const { capabilities, ...config } = plugin;
    const mappings = capabilities?.["portMappings"] ? pod.config.portMappings : undefined;
    const { namespace, name: podName, uid } = pod.config;
    return callPlugin(
      {
        ...config,
        cniVersion,
        name,
        ...(mappings ? { runtimeConfig: { portMappings: mappings } } : {}),
        ...(result ? { prevResult: result } : {}),
      },
      {
        ...call,
        containerId: pod.id,
        args: `IgnoreUnknown=1;K8S_POD_NAMESPACE=${namespace};K8S_POD_NAME=${podName};K8S_POD_INFRA_CONTAINER_ID=${pod.id};K8S_POD_UID=${uid}`,
        binDirs: this.#options.binDirs,
      },
      this.#dependencies.clock,
    );
  }
}

/**
 * Returns the plug-ins for a pod. Without host ports, `portmap` would only return its input, so it
 * is skipped.
 */
function pluginsFor(
  { config }: SandboxNetworkRequest,
  { plugins }: NetworkList,
): readonly PluginConfig[] {
  const hasPorts = (config.portMappings ?? []).length > 0;
  return plugins.filter(({ type }) => hasPorts || type !== "portmap");
}

function readAttachment({ folder }: SandboxNetworkRequest): Attachment | undefined {
  return readRecordFile(join(folder, RECORD));
}
