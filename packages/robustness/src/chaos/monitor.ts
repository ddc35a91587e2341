/** Polls the status of the members, and records each change of a role or term. */
import { sleep } from "@sagong/base";
import { MaintenanceService, StatusRequest } from "@sagong/kv/testing";
import { type Channel, RpcError } from "@sagong/rpc";
import type { ChaosTarget } from "./chaos-target.ts";
import type { RunLog } from "./run-log.ts";

export interface MemberRole {
  /** A status only distinguishes leaders from other members. */
  readonly role: "leader" | "follower";
  readonly term: number;
}

const POLL_MS = 250;
const STATUS_TIMEOUT_MS = 1_000;

export class Monitor {
  /** The last answer of each member. A member that did not answer is missing. */
  readonly roles: Map<string, MemberRole> = new Map();
  readonly #channels: ReadonlyMap<string, Channel>;
  readonly #log: RunLog;
  readonly #stopping = new AbortController();

  constructor({ members, connect }: ChaosTarget, log: RunLog) {
    this.#channels = new Map(members.map((member) => [member, connect(member)]));
    this.#log = log;
    for (const member of members) void this.#follow(member);
  }

  /** Asks these members now. Returns the one that leads in the newest term, if any. */
  async findLeader(members: readonly string[]): Promise<string | undefined> {
    const roles = await Promise.all(members.map((member) => this.#ask(member)));
    const newest = Math.max(...roles.map((one) => one?.term ?? 0));
    return members[roles.findIndex((one) => one?.role === "leader" && one.term === newest)];
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#channels.values().map((channel) => channel.close()));
  }

  async #follow(member: string): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      await this.#ask(member);
      await sleep(this.#log.clock, POLL_MS, signal);
    }
  }

  async #ask(member: string): Promise<MemberRole | undefined> {
    const channel = this.#channels.get(member);
    const now = channel && (await readRole(channel));
    const before = this.roles.get(member);
    if (!now) {
      this.roles.delete(member);
    } else if (now.role !== before?.role || now.term !== before.term) {
      this.roles.set(member, now);
      this.#log.add({ kind: "raft", who: member, text: `${now.role}, term ${now.term}`, ...now });
    }
    return now;
  }
}

async function readRole(channel: Channel): Promise<MemberRole | undefined> {
  try {
    const { leader, header, raftTerm } = await channel.unary(
      MaintenanceService.methods.status,
      StatusRequest.create(),
      { timeoutMs: STATUS_TIMEOUT_MS },
    );
    return { role: leader === header?.memberId ? "leader" : "follower", term: raftTerm };
  } catch (error) {
    if (error instanceof RpcError) return undefined; // The member is down, paused or busy.
    throw error;
  }
}
