/** Runs a read that may take several turns, all at one revision. */
import type { ReadableState } from "../apply/range-cursor.js";
import { StoreError } from "../errors/store-error.js";
import { runSlice, type Steps } from "../mvcc/steps.js";
import type { LargeRangeDependencies } from "./large-range.js";

interface SlicedRead<Result, Answer> {
  readonly steps: Steps<Result>;
  /** Aborted when the client has left. */
  readonly signal?: AbortSignal | undefined;
  /** Called while the revision can still be read. */
  readonly answer: (result: Result) => Answer | Promise<Answer>;
}

interface FetchedRead {
  readonly lookUp: () => void;
  readonly checkAccess: () => void;
  readonly caller: { readonly signal?: AbortSignal | undefined } | undefined;
}

export function readInSlices<Result, Answer>(
  parts: ReadableState & LargeRangeDependencies,
  read: SlicedRead<Result, Answer>,
): Answer | Promise<Answer> {
  const { done, value } = runSlice(read.steps, parts.store.limits.sliceKeys);
  return done ? read.answer(value) : readInLaterTurns(parts, read);
}

async function readInLaterTurns<Result, Answer>(
  { store, defer, replacement }: ReadableState & LargeRangeDependencies,
  { steps, signal, answer }: SlicedRead<Result, Answer>,
): Promise<Answer> {
  const { revision, loads } = store;
  const unpin = store.pin(revision);
  try {
    for (;;) {
      await new Promise<void>((resolve) => defer(resolve));
      signal?.throwIfAborted();
      // A snapshot may lack the revision. Clients repeat a read after this error.
      if (replacement() || store.loads !== loads) throw new StoreError("leaderChanged");
      const { done, value } = runSlice(steps, store.limits.sliceKeys);
      if (done) return await answer(value);
    }
  } finally {
    unpin();
  }
}

/**
 * Reads once the data for `lookUp` is in memory. After a wait, it checks the access again and reads
 * the state of that later moment. That state is as linearizable as the earlier one.
 */
export function whenFetched<T>(
  parts: ReadableState & LargeRangeDependencies,
  { lookUp, checkAccess, caller }: FetchedRead,
  read: () => T | Promise<T>,
): T | Promise<T> {
  const fetched = parts.store.reads.readAhead(lookUp);
  if (!fetched) return read();
  return fetched.then(() =>
    whenReadable(parts, () => {
      caller?.signal?.throwIfAborted();
      checkAccess();
      return read();
    }),
  );
}

/** Reads immediately, except while a snapshot replaces the database. */
export function whenReadable<T>(
  parts: Pick<LargeRangeDependencies, "replacement">,
  read: () => T | Promise<T>,
): T | Promise<T> {
  const replacement = parts.replacement();
  return replacement ? replacement.then(() => whenReadable(parts, read)) : read();
}
