/**
 * A rebuilt state equals the served one. A member rebuilds its state when it starts and when it
 * installs a snapshot. Applied entries alone must decide what it serves afterwards.
 *
 * Verified, `rebuilt-as-served`: all digests of one applied index are equal. They are taken
 * - when a member's process ends, and when a member has rebuilt its state;
 * - from a member that has rebuilt its state and from each other member, when both are at the same
 *   index for the first time.
 * Not verified: the bytes of values, which HashKV and the final comparison cover.
 */
import type { Violation } from "../history/history.ts";

/** The state of a member, as far as this check needs it. */
export interface ServedState {
  /** The applied index. Two states with the same index must be equal. */
  readonly index: number;
  /** Increases with each snapshot that the process installs. */
  readonly rebuilds: number;
  /** Computes a digest for each part of the state, keyed by the part's name. */
  digests(): Readonly<Record<string, string>>;
}

interface RecordedDigests {
  readonly who: string;
  readonly digests: Readonly<Record<string, string>>;
}

interface ObservedMember {
  readonly rebuilds: number;
  /** The members that this one has been compared with since its last rebuild. */
  readonly compared: Set<string>;
  index: number;
}

export class RebuiltStates {
  readonly #stateOf: (member: string) => ServedState | undefined;
  readonly #byIndex = new Map<number, RecordedDigests>();
  readonly #members = new Map<string, ObservedMember>();

  /** `stateOf` returns undefined while a member has no state to serve. */
  constructor(stateOf: (member: string) => ServedState | undefined) {
    this.#stateOf = stateOf;
  }

  /** Must be called after each event that may have changed the member. */
  observe(member: string): Violation | undefined {
    const state = this.#stateOf(member);
    if (!state) return undefined;
    const { index, rebuilds } = state;
    let own = this.#members.get(member);
    if (own?.rebuilds === rebuilds && own.index === index) return undefined;
    if (own?.rebuilds !== rebuilds) {
      own = { rebuilds, index, compared: new Set([member]) };
      this.#members.set(member, own);
      const violation = this.#record(`${member} after its rebuild`, state);
      if (violation) return violation;
    }
    own.index = index;
    for (const [name, other] of this.#members) {
      if (other.index !== index || (own.compared.has(name) && other.compared.has(member))) continue;
      const otherState = this.#stateOf(name);
      if (otherState?.index !== index) continue;
      own.compared.add(name);
      other.compared.add(member);
      const violation = this.#record(name, otherState) ?? this.#record(member, state);
      if (violation) return violation;
    }
    return undefined;
  }

  /** Must be called before the member's process ends. */
  end(member: string): Violation | undefined {
    this.#members.delete(member);
    const state = this.#stateOf(member);
    return state && this.#record(`${member} at the end of its process`, state);
  }

  #record(who: string, state: ServedState): Violation | undefined {
    const digests = state.digests();
    const known = this.#byIndex.get(state.index);
    if (!known) return void this.#byIndex.set(state.index, { who, digests });
    const parts = Object.keys(digests).filter(
      (part) => part in known.digests && digests[part] !== known.digests[part],
    );
    if (parts.length === 0) return undefined;
    const text = `At index ${state.index}, the ${parts.join(" and ")} of ${who} differ from those of ${known.who}`;
    return { guarantee: "rebuilt-as-served", text };
  }
}
