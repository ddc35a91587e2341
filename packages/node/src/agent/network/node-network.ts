/**
 * The node's part of the pod network. Applies the address ranges that the cluster assigns, sets
 * routes to pods on other nodes, and masquerades traffic that leaves the cluster. Syncs when a Node
 * changes. Also syncs periodically, because somebody may change the machine's network manually.
 */
import { createHash } from "node:crypto";
import { NODES } from "@sagong/api";
import { REAL_NODES } from "@sagong/api/extensions";
import type { Node } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, type Logger, type Random } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { WorkQueue } from "@sagong/client/controller";
import { Informer } from "@sagong/client/informer";
import { runTool } from "@sagong/network/nftables";
import type { ContainerRuntime } from "../runtime/runtime.js";
import { enableBridgeFilter } from "./bridged-packets.js";
import { findFirewallBlocks } from "./find-firewall-blocks.js";
import { openFirewall } from "./machine-firewall.js";
import { findReachability, MachineRoutes } from "./machine-routes.js";
import { masqueradeRules } from "./masquerade.js";
import { NodePolicies } from "./node-policies.js";
import type { PodTraffic } from "./plan-firewall.js";
import { addressesOf, planRoutes, rangesOf } from "./plan-routes.js";
import { removeRules } from "./remove-rules.js";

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

export class NodeNetwork {
  /** Resolves when the node has its address ranges. */
  readonly ready: Promise<void>;
  readonly #options: NodeNetworkOptions;
  readonly #dependencies: NodeNetworkDependencies;
  readonly #nodes: Informer<Node>;
  readonly #routes: MachineRoutes;
  readonly #queue: WorkQueue;
  readonly #table: string;
  /** Undefined if the CNI plug-ins enforce policies. */
  readonly #policies: NodePolicies | undefined;
  #setReady: () => void = () => {};
  #ranges = "";
  /** Reason why policies do not apply between pods of this node. */
  #unenforcedReason: string | undefined;
  /** Firewall warnings that were already reported. */
  #blocks: readonly string[] = [];

  constructor(options: NodeNetworkOptions, dependencies: NodeNetworkDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#nodes = new Informer({ resource: NODES, labelSelector: REAL_NODES }, dependencies);
    this.#routes = new MachineRoutes(`${options.dataDir}/routes.json`);
    this.#queue = new WorkQueue(() => this.#sync(), dependencies, 1);
    const tables = tableNamesOf(options.dataDir);
    this.#table = tables.pods;
    const { nodeName, hasRoutes } = options;
    this.#policies = hasRoutes
      ? new NodePolicies({ nodeName, table: tables.policies }, dependencies)
      : undefined;
    this.ready = new Promise((resolve) => {
      this.#setReady = resolve;
    });
  }

  start(): void {
    this.#policies?.start();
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
    if (isLeft || !this.#options.hasRoutes || this.#ranges === "") return;
    await this.#routes.set([], this.#options.address);
    await removeRules({ table: this.#table }, this.#dependencies.logger);
    await closeFirewall(this.#table, this.#dependencies.logger);
  }

  async #sync(): Promise<void> {
    const { nodeName, address, hasRoutes } = this.#options;
    const { runtime, onReady, logger } = this.#dependencies;
    const nodes = this.#nodes.list();
    const self = nodes.find(({ metadata }) => metadata.name === nodeName);
    const own = self ? rangesOf(self) : [];
    // Assigning the ranges changes the Node, which triggers the next sync.
    if (own.length === 0) return;
    if (this.#ranges !== own.join()) {
      await runtime.updateRuntimeConfig?.({ podCidrs: own });
      this.#ranges = own.join();
      logger.info("the node has its pod addresses", { podCidrs: this.#ranges });
      onReady();
      this.#setReady();
    }
    if (!hasRoutes) return;
    await this.#enableBridgeFilter();
    const others = nodes.filter((node) => node !== self);
    const plan = planRoutes(nodeName, nodes, await findReachability(others.flatMap(addressesOf)));
    await this.#routes.set(plan.routes, address);
    const rules = masqueradeRules({ table: this.#table, own, inside: plan.inside });
    await runTool("nft", ["-f", "-"], rules);
    await this.#openFirewall(plan.routes.length > 0 ? "cluster" : "node");
    this.#queue.addAfter(KEY, RESYNC_MS);
  }

  async #openFirewall(traffic: PodTraffic): Promise<void> {
    const blocks = await openFirewall({ owner: this.#table, traffic })
      .then(() => findFirewallBlocks(this.#ranges.split(",")))
      .then((found) => found.map(({ cause, fix }) => `${cause}. To let them through: ${fix}`))
      .catch((error: unknown) => [`The firewall cannot be opened for pods: ${errorText(error)}`]);
    for (const one of blocks) if (!this.#blocks.includes(one)) this.#dependencies.onBlocked(one);
    this.#blocks = blocks;
  }

  async #enableBridgeFilter(): Promise<void> {
    const why = await enableBridgeFilter().then(() => undefined, errorText);
    if (why !== undefined && why !== this.#unenforcedReason)
      this.#dependencies.onUnenforced(`between pods of this node: ${why}`);
    this.#unenforcedReason = why;
  }
}

/** Names of the agent's nftables tables. */
function tableNamesOf(dataDir: string): { readonly pods: string; readonly policies: string } {
  const mark = createHash("sha256").update(dataDir).digest("hex").slice(0, 8);
  return { pods: `sagong_pods_${mark}`, policies: `sagong_policies_${mark}` };
}

/** Removes the routes and rules of an agent that is not running. */
export async function removeNodeNetwork(dataDir: string, logger: Logger): Promise<void> {
  await new MachineRoutes(`${dataDir}/routes.json`).set([], "");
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
  return [...rangesOf(node), ...addressesOf(node)].join();
}
