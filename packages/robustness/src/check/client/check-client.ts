/** Checks the promises of the shipped client, by what programs saw through it. */
import type { History, Violation } from "../../history/history.ts";
import type { CheckContext } from "../check-context.ts";
import { LeaseObservations } from "../leases.ts";
import type { VersionedStore } from "../model/versioned-store.ts";
import { checkComebacks } from "./comebacks.ts";
import { checkFeed } from "./feeds.ts";
import { checkHolds } from "./holds.ts";
import type { SteadyTime } from "./steady-times.ts";
import { checkWrites } from "./writes.ts";

export interface ClientFacts extends Pick<History, "operations" | "leases"> {
  readonly store: VersionedStore;
  /** The first time at which any client knew of the revision. */
  readonly seenMs: (revision: number) => number;
  /** Undefined with real clocks, whose timers may be late. No time limit is checked then. */
  readonly steady: readonly SteadyTime[] | undefined;
}

export function checkClient(
  history: History,
  store: VersionedStore,
  { steady, leaseBounds, isShared }: CheckContext,
): readonly Violation[] {
  const { services, operations, leases } = history;
  // Another program may have changed any key, and so may a gap.
  if (!services || isShared || store.gaps.length > 0) return [];
  const known = new LeaseObservations(history, store);
  const facts = { store, steady, operations, leases, seenMs: known.seenMs.bind(known) };
  return [
    ...checkWrites(services.writes, facts),
    ...services.feeds.flatMap((feed) => checkFeed(feed, facts)),
    ...checkComebacks(services, facts),
    ...(leaseBounds ? checkHolds(services.holds, { ...facts, leaseBounds }) : []),
  ];
}
