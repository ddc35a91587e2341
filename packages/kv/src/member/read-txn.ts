/** Evaluates a read-only transaction. Comparisons of large ranges take several turns, all at one revision. */
import type { ReadableState } from "../apply/range-cursor.js";
import { StoreError } from "../errors/store-error.js";
import type { TxnResponse } from "../gen/rpc.js";
import { runSlice, type Steps } from "../mvcc/steps.js";
import type { LargeRangeDependencies } from "./large-range.js";

interface TxnRead<Answer> {
  readonly steps: Steps<TxnResponse>;
  /** Aborted when the client has left. */
  readonly signal: AbortSignal | undefined;
  /** Called while the revision can still be read. */
  readonly answer: (response: TxnResponse) => Answer | Promise<Answer>;
}

export function readTxn<Answer>(
  parts: ReadableState & LargeRangeDependencies,
  read: TxnRead<Answer>,
): Answer | Promise<Answer> {
  const { done, value } = runSlice(read.steps, parts.store.limits.sliceKeys);
  return done ? read.answer(value) : readInLaterTurns(parts, read);
}

async function readInLaterTurns<Answer>(
  { store, defer, replacement }: ReadableState & LargeRangeDependencies,
  { steps, signal, answer }: TxnRead<Answer>,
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
