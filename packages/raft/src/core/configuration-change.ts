/**
 * Membership changes, one member at a time (thesis §4.1), and the log entries that record them.
 * Such an entry contains the complete configuration that applies from then on, so a new member does
 * not need to know earlier configurations.
 */
import { ConfigurationChange } from "../gen/raft.ts";
import type { Configuration } from "./configuration.ts";
import type { ConfState, Entry, NodeId } from "./types.ts";

export interface MemberChange {
  /** `update`: the configuration stays the same; only the state machine gets new data about the member. */
  readonly kind: "add-voter" | "add-learner" | "promote" | "remove" | "update";
  readonly id: NodeId;
}

/** The configuration after `change`. Throws `RangeError` if the change does not fit the member's current role. */
export function applyChange(configuration: Configuration, { kind, id }: MemberChange): ConfState {
  const { voters, learners } = configuration;
  const expect = (isSo: boolean, expected: string): void => {
    if (isSo) return;
    throw new RangeError(`Cannot ${kind} member ${id.toString(16)}: expected ${expected}`);
  };
  const without = (ids: readonly NodeId[]): NodeId[] => ids.filter((one) => one !== id);
  switch (kind) {
    case "add-voter":
    case "add-learner":
      expect(id !== 0n && !configuration.has(id), "the id of a new member");
      return kind === "add-voter"
        ? { voters: [...voters, id], learners }
        : { voters, learners: [...learners, id] };
    case "promote":
      expect(learners.includes(id), "a learner");
      return { voters: [...voters, id], learners: without(learners) };
    case "remove":
      expect(configuration.has(id), "a member of the cluster");
      expect(!configuration.isAlone(id), "at least one other voting member");
      return { voters: without(voters), learners: without(learners) };
    case "update":
      expect(configuration.has(id), "a member of the cluster");
      return configuration.state;
  }
}

export function encodeChange(
  { voters, learners = [] }: ConfState,
  context: Uint8Array,
): Uint8Array {
  return ConfigurationChange.encode({ voters, learners, context });
}

/** Decodes a `conf-change` entry: the new configuration, and the data for the state machine. */
export function readChange({ data }: Pick<Entry, "data">): {
  readonly confState: ConfState;
  readonly context: Uint8Array;
} {
  const { voters, learners, context } = ConfigurationChange.decode(data);
  return { confState: { voters, learners }, context };
}
