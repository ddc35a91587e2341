/**
 * Checks that a member still serves, for as long as watches or calls depend on it. A watch is silent on a
 * member that is frozen or cut off, just as on keys that nobody writes. A linearizable read tells
 * the difference, because it needs the member, its leader and a majority. All watches on a member
 * share one read per second.
 */
import type { Clock, Timer } from "@sagong/base";
import { type Channel, RpcError, StatusCode } from "@sagong/rpc";
import { KvService, RangeRequest } from "../gen/rpc.ts";
import { isTransient } from "./etcd-error.ts";

const INTERVAL_MS = 1_000;
/** Outlasts most elections. */
const TIMEOUT_MS = 2_000;
/** Any key will do. A refusal for lack of permission is an answer, too. */
const REQUEST = RangeRequest.create({ key: Uint8Array.of(0), countOnly: true });

/** Gets the result of each probe: undefined if the member has answered. */
type ProbeListener = (failure: RpcError | undefined) => void;

export class MemberProbe {
  readonly #channel: Channel;
  readonly #clock: Clock;
  readonly #listeners = new Set<ProbeListener>();
  #timer: Timer | undefined;
  #isAsking = false;

  constructor(channel: Channel, clock: Clock) {
    this.#channel = channel;
    this.#clock = clock;
  }

  /** Returns a function that removes the listener. */
  listen(listener: ProbeListener): () => void {
    this.#listeners.add(listener);
    this.#schedule();
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0) return;
      this.#timer?.cancel();
      this.#timer = undefined;
    };
  }

  #schedule(): void {
    if (this.#isAsking || this.#listeners.size === 0) return;
    this.#timer ??= this.#clock.schedule(INTERVAL_MS, () => void this.#ask());
  }

  /** Never rejects. */
  async #ask(): Promise<void> {
    this.#timer = undefined;
    this.#isAsking = true;
    let failure: RpcError | undefined;
    try {
      await this.#channel.unary(KvService.methods.range, REQUEST, { timeoutMs: TIMEOUT_MS });
    } catch (cause) {
      if (isTransient(cause)) {
        const text = `The member does not answer reads: ${cause.message}`;
        failure = new RpcError(StatusCode.unavailable, text, { cause });
      }
    }
    this.#isAsking = false;
    for (const listener of this.#listeners) listener(failure);
    this.#schedule();
  }
}
