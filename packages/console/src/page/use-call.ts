/** Answers of the server that are read again at intervals. */
import { signal } from "@preact/signals";
import type { CallInput, CallName, CallOutput } from "../protocol/calls.ts";
import { hasHistory } from "./frame-data.ts";
import { past } from "./past.ts";
import { type Data, useData } from "./use-data.ts";

const REFRESH_MS = 5_000;
/** Without a history, each reading of changes lists many kinds of objects. */
const changesRefreshMs = (): number => (hasHistory.peek() ? REFRESH_MS : 60_000);

/** The calls with another interval. */
const OWN_REFRESH_MS: { readonly [N in CallName]?: (answer: CallOutput<N>) => number } = {
  status: () => 2_000,
  changes: changesRefreshMs,
  latestChanges: changesRefreshMs,
  timeline: changesRefreshMs,
  storeMembers: () => 3_000,
  usage: () => 15_000, // Nodes take a sample this often.
  machineUsage: () => 15_000,
  types: () => 15_000,
  search: ({ isLoading }) => (isLoading ? 200 : Infinity),
  cluster: () => Infinity,
  firstMoment: () => Infinity,
};

const changes = signal(0);

/** Asks all questions of the page again at once. Call it when something is known to have changed. */
export function refreshPage(): void {
  changes.value = changes.peek() + 1;
}

/** Asks about the shown moment. */
export function useCall<N extends CallName>(name: N, input: CallInput<N>): Data<CallOutput<N>> {
  const isOfFrame = name === "cluster" || name === "types";
  const isFixed = past.value && !isOfFrame && name !== "search";
  return useData<"call", CallOutput<N>>({
    kind: "call",
    source: name.startsWith("store") ? "store" : "cluster",
    key: JSON.stringify(input),
    version: isOfFrame || name === "usage" ? 0 : changes.value,
    request: () => ({ name, input }),
    // An equal answer keeps its identity, so that nothing is drawn again.
    take: (output, known) =>
      JSON.stringify(output) === JSON.stringify(known) ? known : (output as CallOutput<N>),
    refreshMs: isFixed ? () => Infinity : (OWN_REFRESH_MS[name] ?? (() => REFRESH_MS)),
    isOfFrame,
  });
}
