/**
 * Checks that one snapshot is enough: a member that has installed its leader's snapshot catches up
 * from that leader's log. Simulated clients never write more than a leader keeps for this.
 */
import type { RaftView } from "@sagong/raft";
import type { Violation } from "../history/history.ts";

/** A leader abandons a transfer after this time without progress, but it may still complete. */
const GIVE_UP_MS = 30_000;

interface ObservedLog {
  readonly lastIndex: number;
  readonly changedMs: number;
  /** The last snapshot, until the member has caught up. Its transfer began after `sinceMs`. */
  readonly installed:
    | { readonly index: number; readonly term: number; readonly sinceMs: number }
    | undefined;
}

export class RepeatedSnapshots {
  /** Each start of a member has its own view. */
  readonly #logs = new WeakMap<RaftView, ObservedLog>();
  readonly #leadersByTerm = new Map<number, RaftView>();

  /** Call it after each step of the member. */
  observe(name: string, view: RaftView, nowMs: number): Violation | undefined {
    const { lastIndex, snapshot } = view.log;
    if (view.role === "leader") this.#leadersByTerm.set(view.term, view);
    const seen = this.#logs.get(view);
    if (seen?.lastIndex === lastIndex) return undefined;
    const isInstalled = seen !== undefined && snapshot.index > seen.lastIndex;
    const isBehind = lastIndex < (this.#leadersByTerm.get(view.term)?.log.committed ?? 0);
    const before = seen?.installed;
    const installed = isInstalled ? { ...snapshot, sinceMs: seen.changedMs } : before;
    this.#logs.set(view, {
      lastIndex,
      changedMs: nowMs,
      installed: isBehind ? installed : undefined,
    });
    if (!isInstalled || before?.term !== view.term) return undefined;
    if (nowMs - before.sinceMs >= GIVE_UP_MS) return undefined;
    const text =
      `${name} installed a snapshot at index ${snapshot.index} in term ${view.term}, ` +
      `before it had caught up from the one at index ${before.index}`;
    return { guarantee: "one-snapshot-suffices", text, atMs: nowMs };
  }
}
