/**
 * Derives a simulated group's past configurations from the entries that a member has applied. Pure.
 */
import { Configuration } from "../core/configuration.ts";
import { readChange } from "../core/configuration-change.ts";
import type { ConfState, Entry, NodeId } from "../core/types.ts";

export class ConfStateHistory {
  readonly founders: ConfState;

  constructor(founders: ConfState) {
    this.founders = founders;
  }

  /**
   * Returns the configuration after applying `entries`, which must start at the log's first entry.
   */
  lastConfState(entries: readonly Entry[]): ConfState {
    const last = entries.findLast(({ kind }) => kind === "conf-change");
    return last ? readChange(last).confState : this.founders;
  }

  /** The configurations over time, starting with the original one. */
  all(entries: readonly Entry[]): readonly ConfState[] {
    const changes = entries.filter(({ kind }) => kind === "conf-change");
    return [this.founders, ...changes.map((entry) => readChange(entry).confState)];
  }

  /** Whether a member was removed, and another change has followed since. */
  hasChangeAfterRemoval(entries: readonly Entry[], from: NodeId): boolean {
    const groups = this.all(entries).map((group) => new Configuration(group));
    return (
      groups.some((group) => group.has(from)) && !groups.slice(-2).some((group) => group.has(from))
    );
  }
}
