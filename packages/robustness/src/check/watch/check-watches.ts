/**
 * Checks every watch in a history against all watch guarantees. Each guarantee has its own
 * function.
 */
import type { History, Violation } from "../../history/history.ts";
import type { CheckContext } from "../check-context.ts";
import type { StoreSequence } from "../store-sequence.ts";
import {
  checkWatchCompacted,
  checkWatchFilters,
  checkWatchPrevKv,
  checkWatchContent,
} from "./watch-content.ts";
import {
  checkWatchBookmarkable,
  checkWatchReliable,
  checkWatchResumable,
  checkWatchStart,
} from "./watch-delivery.ts";
import {
  checkWatchAtomic,
  checkWatchFragments,
  checkWatchOrdered,
  checkWatchUnique,
} from "./watch-order.ts";
import { analyzeWatch, type WatchAnalysis } from "./watch-reading.ts";

const CHECKS: readonly ((reading: WatchAnalysis) => readonly Violation[])[] = [
  checkWatchOrdered,
  checkWatchUnique,
  checkWatchAtomic,
  checkWatchFragments,
  checkWatchReliable,
  checkWatchResumable,
  checkWatchBookmarkable,
  checkWatchStart,
  checkWatchContent,
  checkWatchPrevKv,
  checkWatchFilters,
  checkWatchCompacted,
];

export function checkWatches(
  { watches, operations }: History,
  { store, writers }: StoreSequence,
  context: CheckContext = {},
): readonly Violation[] {
  const compactions = operations.filter(
    ({ request, outcome }) => request.kind === "compact" && outcome.kind !== "refused",
  );
  let lastWritten = 0;
  for (const revision of writers.keys()) lastWritten = Math.max(lastWritten, revision);
  return watches.flatMap((record) => {
    const reading = analyzeWatch(record, { store, writers, lastWritten, compactions, context });
    return CHECKS.flatMap((check) => check(reading));
  });
}
