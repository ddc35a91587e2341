/**
 * Sends most rounds of reads only to as many followers as a majority needs. Each other follower
 * would cost the leader a write and a read per round, and would itself be woken up.
 *
 * H1 the followers that confirmed the last round first get every heartbeat at once.
 * H2 each other follower gets the newest round after at most `DELAY_MS`. Its answer confirms all
 *    earlier rounds, so a failure of the first followers delays reads by no more than this.
 * H3 a heartbeat with a new term or commit index is never delayed.
 */
import type { Clock, Timer } from "@sagong/base";
import type { Configuration } from "../core/configuration.ts";
import type { Heartbeat, HeartbeatResponse, Message } from "../core/message.ts";
import type { NodeId } from "../core/types.ts";

const DELAY_MS = 5;

export class DelayedHeartbeats {
  readonly #clock: Clock;
  readonly #send: (messages: readonly Message[]) => void;
  /** The last heartbeat that each follower was sent. */
  readonly #sent = new Map<NodeId, Heartbeat>();
  readonly #delayed = new Map<NodeId, Heartbeat>();
  /** The newest round that has an answer, and the members that have answered it. */
  #newest: { readonly term: number; readonly round: number; readonly from: NodeId[] } | undefined;
  #fastest: readonly NodeId[] | undefined;
  #timer: Timer | undefined;

  constructor(clock: Clock, send: (messages: readonly Message[]) => void) {
    this.#clock = clock;
    this.#send = send;
  }

  /** Returns true if the heartbeat is kept for later. Otherwise the caller must send it. */
  tryDelay(heartbeat: Heartbeat): boolean {
    const { to, term, commit, round, resigns } = heartbeat;
    const last = this.#sent.get(to);
    const isOnlyRound = last?.term === term && last.commit === commit && round > 0 && !resigns;
    if (!isOnlyRound || this.#fastest?.includes(to) !== false) {
      this.#delayed.delete(to);
      this.#sent.set(to, heartbeat);
      return false;
    }
    this.#delayed.set(to, heartbeat);
    this.#timer ??= this.#clock.schedule(DELAY_MS, () => this.#sendDelayed());
    return true;
  }

  onResponse(
    { to: leader, from, term, round }: HeartbeatResponse,
    configuration: Pick<Configuration, "hasMajority">,
  ): void {
    let newest = this.#newest;
    if (round === 0) return;
    if (newest?.term !== term || round > newest.round) {
      newest = this.#newest = { term, round, from: [leader] };
    }
    if (round < newest.round || newest.from === this.#fastest) return;
    const answered = newest.from;
    answered.push(from);
    if (configuration.hasMajority((voter) => answered.includes(voter))) this.#fastest = answered;
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #sendDelayed(): void {
    this.#timer = undefined;
    const heartbeats = [...this.#delayed.values()];
    this.#delayed.clear();
    if (heartbeats.length > 0) this.#send(heartbeats);
  }
}
