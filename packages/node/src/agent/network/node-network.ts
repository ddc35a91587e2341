/**
 * The node's part of the pod network. Applies the address ranges that the cluster assigns, sets
 * routes to pods on other nodes, and masquerades traffic that leaves the cluster. Syncs when a Node
 * changes. Also syncs periodically, because somebody may change the machine's network manually.
 */
import { createHash } from "node:crypto";
import { NODES } from "@sagong/api";
import { REAL_NODES, WIREGUARD_DEVICE_PREFIX, WIREGUARD_KEY } from "@sagong/api/extensions";
import type { Node } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, type Logger, type Random } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { WorkQueue } from "@sagong/client/controller";
import { Informer } from "@sagong/client/informer";
import { Nftables } from "@sagong/network/nftables";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { BridgeFilter } from "./bridged-packets.ts";
import { findFirewallBlocks } from "./find-firewall-blocks.ts";
import { openFirewall } from "./machine-firewall.ts";
import { findLinkMtu, findMtuOfRunningPods, whyIpv6Unavailable } from "./machine-links.ts";
import { findReachability, MachineRoutes } from "./machine-routes.ts";
import { masqueradeRules } from "./masquerade.ts";
import { NodePolicies } from "./node-policies.ts";
import type { PodTraffic } from "./plan-firewall.ts";
import { addressesOf, planRoutes, rangesOf, wantsVxlan, wireguardKeyOf } from "./plan-routes.ts";
import { removeRules } from "./remove-rules.ts";
import { keepRouterAdvertisements } from "./router-advertisements.ts";
import { tunnelRules } from "./tunnel-rules.ts";
import { requireWireguard, WIREGUARD_OVERHEAD, WireguardDevice } from "./wireguard-device.ts";

export interface NodeNetworkOptions {
  readonly nodeName: string;
  /** This node's address. */
  readonly address: string;
  /** Absolute path of the agent's data folder. */
  readonly dataDir: string;
  /** False if the CNI plug-ins connect nodes themselves. */
  readonly hasRoutes: boolean;
  /** Whether to use WireGuard with all nodes that have a key. */
  readonly encrypt?: boolean | undefined;
}

export interface NodeNetworkDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly runtime: ContainerRuntime;
  /** Called when the node is ready to set up pod networks. */
  readonly onReady: () => void;
  /**
   * Called if some traffic of this node's pods escapes network policies. Called once for each
   * reason.
   */
  readonly onUnenforced: (why: string) => void;
  /** Called once for each firewall that may drop the traffic of pods. */
  readonly onBlocked: (sentence: string) => void;
}

const RESYNC_MS = 30_000;
const KEY = "network";
/** Interval of the check that wireguard-go still runs. */
const DEVICE_CHECK_MS = 500;
const DEVICE_KEY = "device";
/** Interval of the check whether br_netfilter has been loaded. */
const MODULE_CHECK_MS = 500;
const MODULE_KEY = "module";

export class NodeNetwork {
  readonly #ready = Promise.withResolvers<void>();
  /** Resolves when the node has its address ranges. */
  readonly ready: Promise<void> = this.#ready.promise;
  readonly #options: NodeNetworkOptions;
  readonly #dependencies: NodeNetworkDependencies;
  readonly #nodes: Informer<Node>;
  readonly #routes: MachineRoutes;
  readonly #wireguard: WireguardDevice;
  readonly #queue: WorkQueue;
  readonly #table: string;
  /** Undefined if the CNI plug-ins enforce policies. */
  readonly #policies: NodePolicies | undefined;
  /** Keeps the ranges of deleted nodes, because open connections still send to them. */
  readonly #encryptedRanges = new Set<string>();
  readonly #bridge: BridgeFilter;
  #ranges = "";
  /** Reason why policies do not apply between pods of this node. */
  #unenforcedReason: string | undefined;
  /** Firewall warnings that were already reported. */
  #blocks: readonly string[] = [];

  constructor(options: NodeNetworkOptions, dependencies: NodeNetworkDependencies) {
    if (options.encrypt) requireEncryption(options);
    this.#options = options;
    this.#dependencies = dependencies;
    this.#nodes = new Informer({ resource: NODES, labelSelector: REAL_NODES }, dependencies);
    this.#wireguard = wireguardOf(options.dataDir);
    this.#routes = new MachineRoutes(`${options.dataDir}/routes.json`, this.#wireguard.name);
    const work = async (key: string): Promise<void> => {
      if (key === KEY) return this.#sync();
      return key === DEVICE_KEY ? this.#checkDevice() : this.#checkModule();
    };
    this.#queue = new WorkQueue(work, dependencies, 1);
    const tables = tableNamesOf(options.dataDir);
    this.#table = tables.pods;
    this.#bridge = new BridgeFilter(tables.pods);
    const { nodeName, hasRoutes } = options;
    this.#policies = hasRoutes
      ? new NodePolicies({ nodeName, table: tables.policies }, dependencies)
      : undefined;
  }

  start(): void {
    this.#policies?.start();
    if (this.#policies)
      this.#dependencies.runtime.onPodAddresses?.(async (pod, ips) => {
        await this.#filterBridge();
        await this.#policies?.admit(pod, ips);
      });
    this.#nodes.start();
    this.#nodes.onChange((now, before) => {
      if (!now || !before || networkFingerprintOf(now) !== networkFingerprintOf(before))
        this.#queue.add(KEY);
    });
  }

  /** Closes the network. With `isLeft`, all routes and rules stay for pods that keep running. */
  async close({ isLeft }: { readonly isLeft: boolean }): Promise<void> {
    await this.#queue.close();
    await this.#nodes.close();
    await this.#policies?.close({ isLeft });
    if (isLeft || !this.#options.hasRoutes) return;
    await this.#routes.set([], this.#options.address);
    await this.#wireguard.remove();
    if (this.#ranges === "") return;
    await removeRules({ table: this.#table }, this.#dependencies.logger);
    await closeFirewall(this.#table, this.#dependencies.logger);
  }

  async #sync(): Promise<void> {
    const { nodeName, hasRoutes, encrypt } = this.#options;
    const nodes = this.#nodes.list();
    const self = nodes.find(({ metadata }) => metadata.name === nodeName);
    // Assigning the ranges changes the Node, which triggers the next sync.
    if (!self || rangesOf(self).length === 0) return;
    if (!encrypt) await this.#useRanges(self);
    if (!hasRoutes) return;
    await this.#checkBridge();
    const traffic = await this.#connectNodes(self, nodes);
    // Pods must not start before their traffic is encrypted.
    if (encrypt) await this.#useRanges(self);
    await this.#openFirewall(traffic);
    this.#queue.addAfter(KEY, RESYNC_MS);
  }

  async #useRanges(self: Node): Promise<void> {
    const { runtime, onReady, logger } = this.#dependencies;
    const podCidrs = rangesOf(self);
    if (this.#ranges === podCidrs.join()) return;
    const overhead = this.#options.encrypt ? WIREGUARD_OVERHEAD : 0;
    const mtu =
      (await findMtuOfRunningPods()) ?? (await findLinkMtu(this.#addressOf(self))) - overhead;
    const usable = this.#chooseRanges(podCidrs, mtu);
    if (usable.some((cidr) => cidr.includes(":"))) keepRouterAdvertisements();
    await runtime.updateRuntimeConfig?.({ podCidrs: usable, mtu });
    this.#ranges = podCidrs.join();
    logger.info("the node has its pod addresses", { podCidrs: usable.join(), mtu });
    onReady();
    this.#ready.resolve();
  }

  /** Leaves out the IPv6 range if pods cannot use it. The plug-ins would refuse every pod. */
  #chooseRanges(podCidrs: readonly string[], mtu: number): readonly string[] {
    const why = whyIpv6Unavailable(mtu);
    const ipv4 = podCidrs.filter((cidr) => !cidr.includes(":"));
    if (why === undefined || ipv4.length === podCidrs.length) return podCidrs;
    if (ipv4.length === 0)
      throw new Error(`Cannot give pods addresses from ${podCidrs.join()}: ${why}`);
    this.#dependencies.logger.warn("pods get no IPv6 address", { why });
    return ipv4;
  }

  async #connectNodes(self: Node, nodes: readonly Node[]): Promise<PodTraffic> {
    const { nodeName, encrypt } = this.#options;
    const address = this.#addressOf(self);
    const reach = await findReachability(nodes.flatMap(addressesOf));
    const plan = planRoutes(nodeName, nodes, reach, { encrypt });
    if (encrypt) {
      await this.#publishKey(
        self,
        await this.#wireguard.set(plan.routes, await findLinkMtu(address)),
      );
      this.#queue.addAfter(DEVICE_KEY, DEVICE_CHECK_MS);
    } else {
      await this.#publishKey(self, undefined);
      await this.#wireguard.remove();
    }
    for (const range of plan.inside) this.#encryptedRanges.delete(range);
    for (const { cidr, publicKey } of plan.routes)
      if (publicKey !== undefined) this.#encryptedRanges.add(cidr);
    const rules = {
      ...plan,
      table: this.#table,
      own: rangesOf(self),
      encryptedRanges: [...this.#encryptedRanges],
      wireguard: this.#wireguard.name,
    };
    await new Nftables().run(masqueradeRules(rules) + tunnelRules(rules));
    await this.#routes.set(plan.routes, address);
    return plan.routes.length > 0 ? "cluster" : "node";
  }

  async #publishKey(self: Node, key: string | undefined): Promise<void> {
    if (wireguardKeyOf(self) === key) return;
    const patch = { metadata: { annotations: { [WIREGUARD_KEY]: key ?? null } } };
    const name = this.#options.nodeName;
    await this.#dependencies.client.patch(NODES, { name }, patch, { type: "merge" });
  }

  #checkDevice(): void {
    if (this.#wireguard.exists) return this.#queue.addAfter(DEVICE_KEY, DEVICE_CHECK_MS);
    this.#dependencies.logger.warn("the WireGuard device is gone: creating it again");
    this.#queue.add(KEY);
  }

  /** The agent itself may listen on a wildcard address. */
  #addressOf(self: Node): string {
    return addressesOf(self)[0] ?? this.#options.address;
  }

  async #openFirewall(traffic: PodTraffic): Promise<void> {
    const blocks = await openFirewall({ owner: this.#table, traffic })
      .then(() => findFirewallBlocks(this.#ranges.split(",")))
      .then((found) => found.map(({ cause, fix }) => `${cause}. To let them through: ${fix}`))
      .catch((error: unknown) => [`The firewall cannot be opened for pods: ${errorText(error)}`]);
    for (const one of blocks) if (!this.#blocks.includes(one)) this.#dependencies.onBlocked(one);
    this.#blocks = blocks;
  }

  async #filterBridge(): Promise<void> {
    await this.#bridge.apply();
    await this.#checkModule();
  }

  async #checkModule(): Promise<void> {
    if (this.#bridge.isOutdated) await this.#bridge.apply();
    if (this.#bridge.isRouting) this.#queue.addAfter(MODULE_KEY, MODULE_CHECK_MS);
  }

  async #checkBridge(): Promise<void> {
    const why = await this.#filterBridge().then(() => undefined, errorText);
    if (why !== undefined && why !== this.#unenforcedReason)
      this.#dependencies.onUnenforced(`between pods of this node: ${why}`);
    this.#unenforcedReason = why;
  }
}

function requireEncryption({ hasRoutes }: NodeNetworkOptions): void {
  if (!hasRoutes)
    throw new Error(
      "Cannot encrypt the traffic of pods: other CNI plug-ins connect them; use their encryption, and --no-encrypt",
    );
  requireWireguard();
}

function agentMarkOf(dataDir: string): string {
  return createHash("sha256").update(dataDir).digest("hex").slice(0, 8);
}

/** Names of interfaces have at most 15 characters. */
function wireguardOf(dataDir: string): WireguardDevice {
  return new WireguardDevice(`${WIREGUARD_DEVICE_PREFIX}${agentMarkOf(dataDir)}`.slice(0, 15));
}

/** Names of the agent's nftables tables. */
function tableNamesOf(dataDir: string): { readonly pods: string; readonly policies: string } {
  const mark = agentMarkOf(dataDir);
  return { pods: `sagong_pods_${mark}`, policies: `sagong_policies_${mark}` };
}

/** Removes the routes and rules of an agent that is not running. */
export async function removeNodeNetwork(dataDir: string, logger: Logger): Promise<void> {
  const wireguard = wireguardOf(dataDir);
  await new MachineRoutes(`${dataDir}/routes.json`, wireguard.name).set([], "");
  await wireguard.remove();
  for (const table of Object.values(tableNamesOf(dataDir))) await removeRules({ table }, logger);
  await closeFirewall(tableNamesOf(dataDir).pods, logger);
}

/** Never rejects, because the other parts must still close. */
async function closeFirewall(owner: string, logger: Logger): Promise<void> {
  await openFirewall({ owner, traffic: "none" }).catch((error: unknown) =>
    logger.warn("firewall rules of pods were not removed", { error: errorText(error) }),
  );
}

/** Returns the Node fields that affect other nodes' networking. */
function networkFingerprintOf(node: Node): string {
  return [...rangesOf(node), ...addressesOf(node), wireguardKeyOf(node), wantsVxlan(node)].join();
}
