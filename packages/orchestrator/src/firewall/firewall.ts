/**
 * Keeps the table of `--firewall` or `sagong start` up to date with the cluster's nodes, and restores it if another
 * program removes it. The table stays after `close()`, so that a restart opens nothing.
 */
import { isDeepStrictEqual } from "node:util";
import { NODES } from "@sagong/api";
import { REAL_NODES } from "@sagong/api/extensions";
import type { Node } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, type Logger, sleep } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { Informer } from "@sagong/client/informer";
import { Nftables } from "@sagong/network/nftables";
import { ClusterError } from "../layout/options.ts";
import { FIREWALL_ALLOW, parseAllowedRanges } from "./allowed-ranges.ts";
import {
  type AdmittedSources,
  type ClosedDestinations,
  FIREWALL_REMOVAL,
  FIREWALL_TABLE,
  formatFirewallRules,
} from "./firewall-rules.ts";
import {
  type KnownPeers,
  peersOfNodes,
  readKnownPeers,
  saveKnownPeers,
  toRanges,
} from "./known-peers.ts";

export interface FirewallOptions extends Omit<ClosedDestinations, "ranges"> {
  readonly dataDir: string;
  readonly nodeName: string;
  /** The cluster's ranges, comma-separated. */
  readonly podIps: string | undefined;
  readonly serviceIps: string;
  /** The ranges of `--firewall-allow`. */
  readonly allowed: readonly string[];
  /** Addresses of the control plane, which are admitted until the cluster has first answered. */
  readonly firstPeers: readonly string[];
  /** Replaces the table of `--firewall`, and its ports. */
  readonly table?: { readonly name: string; format(admitted: AdmittedSources): string };
}

export interface FirewallDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns the addresses of the store's members. Undefined if the machine has no member. */
  readonly listMembers?: (
    known: readonly string[],
    signal: AbortSignal,
  ) => Promise<readonly string[]>;
  readonly nftables?: Nftables;
}

const SYNC_MS = 1_000;
/** Interval of the comparison with the kernel's table, which starts a process. */
const COMPARE_MS = 5_000;
/** Each question costs a TLS handshake. A machine that joins is already admitted by the annotation. */
const MEMBERS_MS = 10_000;
/** A removed machine stays admitted for this time, so that it learns of its removal and stops. */
const REMOVAL_GRACE_MS = 10_000;

export async function removeFirewall(): Promise<void> {
  await new Nftables().run(FIREWALL_REMOVAL);
}

export class Firewall {
  readonly #options: FirewallOptions;
  readonly #dependencies: FirewallDependencies;
  readonly #nftables: Nftables;
  readonly #nodes: Informer<Node>;
  readonly #closing = new AbortController();
  readonly #loops: Promise<void>[] = [];
  readonly #admittedUntilMs = new Map<string, number>();
  #comparedMs = -Infinity;
  #peers: KnownPeers;
  #saved: KnownPeers | undefined;
  /** The last transaction, and the kernel's table after it. */
  #applied: { readonly rules: string; readonly listing: string } | undefined;

  /** Resolves when the table is in place. Does not wait for the cluster. */
  static async start(
    options: FirewallOptions,
    dependencies: FirewallDependencies,
  ): Promise<Firewall> {
    const firewall = new Firewall(options, dependencies);
    await firewall.#apply().catch((cause: unknown) => {
      throw new ClusterError(
        `Cannot close Sagong's ports: ${errorText(cause)}; use a kernel with all modules of nftables, or leave the ports open with --no-firewall`,
        { cause },
      );
    });
    firewall.#nodes.start();
    firewall.#loops.push(
      firewall.#repeat("update its rules", SYNC_MS, () => firewall.#sync()),
      firewall.#repeat("list the store's members", MEMBERS_MS, () => firewall.#readMembers()),
    );
    return firewall;
  }

  private constructor(options: FirewallOptions, dependencies: FirewallDependencies) {
    const { dataDir, firstPeers, podIps = "" } = options;
    this.#options = options;
    this.#dependencies = dependencies;
    this.#nftables = dependencies.nftables ?? new Nftables();
    this.#nodes = new Informer({ resource: NODES, labelSelector: REAL_NODES }, dependencies);
    this.#saved = readKnownPeers(dataDir, dependencies.logger);
    this.#peers = this.#saved ?? { members: firstPeers, nodes: firstPeers, pods: [podIps] };
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    await Promise.all([...this.#loops, this.#nodes.close()]);
  }

  /** Logs an error once for as long as it lasts. */
  async #repeat(action: string, everyMs: number, step: () => Promise<void>): Promise<void> {
    const { clock, logger } = this.#dependencies;
    const { signal } = this.#closing;
    let reported: string | void = undefined;
    while (!signal.aborted) {
      const error = await step().catch(errorText);
      if (error && error !== reported && !signal.aborted)
        logger.warn("firewall step failed: retrying", { action, error });
      reported = error;
      await sleep(clock, everyMs, signal);
    }
  }

  async #readMembers(): Promise<void> {
    const members = await this.#dependencies.listMembers?.(
      this.#peers.members,
      this.#closing.signal,
    );
    this.#peers = { ...this.#peers, members: members ?? [] };
  }

  async #sync(): Promise<void> {
    const { nodeName, dataDir } = this.#options;
    const allowed = this.#nodes.get(nodeName)?.metadata.annotations?.[FIREWALL_ALLOW] ?? "";
    if (this.#nodes.hasSynced)
      this.#peers = { ...this.#peers, ...peersOfNodes(this.#nodes.list(), allowed) };
    await this.#apply(); // First, because the disk may be full.
    const peers = this.#peers;
    if (!isDeepStrictEqual(peers, this.#saved)) await saveKnownPeers(dataDir, peers);
    this.#saved = peers;
    const [invalid] = parseAllowedRanges(allowed).invalid;
    if (invalid !== undefined)
      throw new Error(`${FIREWALL_ALLOW}: skipped "${invalid}", expected an address or a range`);
  }

  async #apply(): Promise<void> {
    const { podIps = "", serviceIps, table } = this.#options;
    const admitted = { machines: this.#renewAdmissions(), pods: toRanges(this.#peers.pods) };
    const closed = { ...this.#options, ranges: toRanges([podIps, serviceIps]) };
    const rules = table?.format(admitted) ?? formatFirewallRules(closed, admitted);
    const name = table?.name ?? FIREWALL_TABLE;
    const list = (): Promise<string> => this.#nftables.run(`list table ${name}\n`);
    if (rules === this.#applied?.rules) {
      const nowMs = this.#dependencies.clock.monotonicMs();
      if (nowMs - this.#comparedMs < COMPARE_MS) return;
      this.#comparedMs = nowMs;
      if ((await list().catch(errorText)) === this.#applied.listing) return;
      this.#dependencies.logger.warn("another program changed the firewall's table: restoring it");
    }
    this.#applied = undefined;
    await this.#nftables.run(rules);
    this.#applied = { rules, listing: await list() };
  }

  #renewAdmissions(): readonly string[] {
    const nowMs = this.#dependencies.clock.monotonicMs();
    const { members, nodes } = this.#peers;
    for (const range of toRanges([...members, ...nodes, ...this.#options.allowed]))
      this.#admittedUntilMs.set(range, nowMs + REMOVAL_GRACE_MS);
    for (const [range, untilMs] of this.#admittedUntilMs)
      if (untilMs < nowMs) this.#admittedUntilMs.delete(range);
    return [...this.#admittedUntilMs.keys()];
  }
}
