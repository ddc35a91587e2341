/**
 * The members of a run and the network between them, for use by the faults. The cluster also tracks
 * the leader.
 */
import { basename } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { realClock } from "@sagong/base/real";
import { MaintenanceService, StatusRequest } from "@sagong/kv/testing";
import { PeerRelay } from "@sagong/orchestrator/stores";
import type { Conditions } from "@sagong/robustness";
import { type Channel, createChannel } from "@sagong/rpc";
import type { Flags } from "../../support/store-process.ts";
import { ChaosMember, type ChaosMemberOptions } from "./member.ts";
import { ChaosNetwork } from "./network.ts";
import { MemoryGroup } from "./surroundings/memory-group.ts";
import { buildFaultLibrary } from "./surroundings/surroundings.ts";

const LEADER_POLL_MS = 50;
const STATUS_TIMEOUT_MS = 1_000;
/**
 * Twice the usual duration of an election. If there is no leader for longer, faults strike the last
 * known leader.
 */
const LEADER_LIMIT_MS = 3_000;

export interface ChaosClusterOptions extends Pick<
  ChaosMemberOptions,
  "onStart" | "onEnd" | "onDamage"
> {
  readonly count: number;
  readonly folder: string;
  /** Undefined for fast links and disks. */
  readonly conditions: Conditions | undefined;
}

export interface MemberView {
  readonly isLeader: boolean;
  readonly term: number;
  readonly commitIndex: number;
  /** The member that this member considers the leader. */
  readonly leaderId: bigint;
}

/**
 * Small limits, so that returning members sometimes need a snapshot and logs are compacted often.
 */
export const USUAL_FLAGS: Flags = {
  "snapshot-count": 500,
  "snapshot-catchup-entries": 100,
  "log-level": "info",
  "watch-progress-notify-interval": "2s",
};

export class ChaosCluster {
  readonly network: ChaosNetwork;
  readonly proxy: PeerRelay = new PeerRelay(realClock());
  readonly members: readonly ChaosMember[];
  readonly #status = new Map<ChaosMember, Channel>();
  #lastLeader: ChaosMember;

  constructor({ count, folder, conditions, ...listeners }: ChaosClusterOptions) {
    const names = Array.from({ length: count }, (_, i) => `m${i + 1}`);
    const network = new ChaosNetwork(names, conditions && { ...conditions, folder });
    const initialCluster = names
      .map((name) => `${name}=http://${network.proxyEndpoint(name)}`)
      .join(",");
    this.network = network;
    const library = buildFaultLibrary(folder);
    this.members = names.map((name) => {
      const flags = {
        name,
        "listen-client-urls": `http://${network.clientEndpoint(name)}`,
        "advertise-client-urls": `http://${network.clientEndpoint(name)}`,
        "listen-peer-urls": `http://${network.peerEndpoint(name)}`,
        "initial-advertise-peer-urls": `http://${network.proxyEndpoint(name)}`,
        "initial-cluster": initialCluster,
        ...USUAL_FLAGS,
      };
      const memory = MemoryGroup.make(`${basename(folder)}-${name}`);
      const machine = { network, folder, library, memory, diskSpeed: conditions };
      return new ChaosMember({ name, flags, ...listeners, ...machine });
    });
    const [first] = this.members;
    if (!first) throw new Error("Cannot run a cluster of no members");
    this.#lastLeader = first;
    for (const member of this.members) this.#status.set(member, this.channel(member));
  }

  /** Whether this machine allows faults to limit the memory of members. */
  get hasMemoryLimits(): boolean {
    return this.members.every((member) => member.hasMemoryLimit);
  }

  get majority(): number {
    return Math.floor(this.members.length / 2) + 1;
  }

  /** Returns the member with this name. Throws if there is none. */
  member(name: string): ChaosMember {
    const member = this.members.find((candidate) => candidate.name === name);
    if (!member) throw new Error(`Cannot find the member ${name}`);
    return member;
  }

  /** Opens a new connection to the member. The caller closes it. */
  channel(member: ChaosMember): Channel {
    return createChannel({ endpoint: `http://${member.endpoint}` });
  }

  async start(): Promise<void> {
    await this.network.attachRelay(this.proxy);
    for (const member of this.members) member.launch();
    await Promise.all(this.members.map((member) => member.ready()));
  }

  /** Status that the member reports; undefined if it does not answer. */
  async statusOf(member: ChaosMember): Promise<MemberView | undefined> {
    if (!member.isRunning || member.isPaused) return undefined;
    try {
      const { status } = MaintenanceService.methods;
      const options = { timeoutMs: STATUS_TIMEOUT_MS };
      const answer = await this.#statusChannel(member).unary(
        status,
        StatusRequest.create({}),
        options,
      );
      const isLeader = answer.leader !== 0n && answer.leader === answer.header?.memberId;
      return {
        isLeader,
        term: answer.raftTerm,
        commitIndex: answer.raftIndex,
        leaderId: answer.leader,
      };
    } catch {
      // A missing answer is valid here: the member is down, disconnected or busy.
      return undefined;
    }
  }

  /** The leader of the newest term, or the last known leader. */
  async leader(): Promise<ChaosMember> {
    const endMs = performance.now() + LEADER_LIMIT_MS;
    do {
      const views = await Promise.all(
        this.members.map(async (member) => ({ member, view: await this.statusOf(member) })),
      );
      const leaders = views.filter(({ view }) => view?.isLeader);
      const [first] = leaders.toSorted((a, b) => (b.view?.term ?? 0) - (a.view?.term ?? 0));
      if (first) {
        this.#lastLeader = first.member;
        return first.member;
      }
      await delay(LEADER_POLL_MS);
    } while (performance.now() < endMs);
    return this.#lastLeader;
  }

  /** Stops all members and the network. */
  async close(how: { readonly keepsData: boolean }): Promise<void> {
    await Promise.all([...this.#status.values()].map((channel) => channel.close()));
    this.network.heal();
    this.proxy.heal();
    await Promise.all(this.members.map((member) => member.close(how)));
    await this.proxy.close();
  }

  #statusChannel(member: ChaosMember): Channel {
    const channel = this.#status.get(member);
    if (!channel) throw new Error(`${member.name} is not of this cluster`);
    return channel;
  }
}
