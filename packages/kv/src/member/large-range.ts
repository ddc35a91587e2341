/**
 * Reads an answer that is too large for one turn of the event loop. Each turn runs a few steps of
 * its cursor, so that small requests, heartbeats and watchers are served in between. All steps read
 * the same revision (range-cursor.ts).
 */
import type { Clock } from "@sagong/base";
import { RpcError, StatusCode } from "@sagong/rpc";
import type { RangeCursor } from "../apply/range-cursor.js";

export interface LargeRangeDependencies {
  readonly clock: Pick<Clock, "monotonicMs">;
  /** Runs a callback in the next turn of the event loop. */
  readonly defer: (callback: () => void) => void;
  /** Defined while the state cannot be read. See KvStateMachine. */
  readonly replacement: () => Promise<void> | undefined;
}

export interface ReadLimits {
  /** Aborted when the client has left. */
  readonly signal: AbortSignal | undefined;
  readonly bytesMax: number;
}

/** Maximum size of an answer, as in etcd. */
export const ANSWER_BYTES_MAX: number = 2 ** 31 - 1;
/** Time that a range may use in one turn. Concurrent ranges use separate turns. */
const TURN_MS = 2;

/** Resolves after the cursor's last step. Rejects if a step fails or a limit is exceeded. */
export async function finishRange(
  cursor: Pick<RangeCursor, "readAhead" | "step" | "close" | "byteLength">,
  { clock, defer, replacement }: LargeRangeDependencies,
  { signal, bytesMax }: ReadLimits,
): Promise<void> {
  try {
    let fetched = cursor.readAhead();
    for (let isDone = false; !isDone;) {
      if (fetched) await fetched;
      await new Promise<void>((resolve) => defer(resolve));
      await replacement();
      signal?.throwIfAborted();
      const endMs = clock.monotonicMs() + TURN_MS;
      do {
        isDone = cursor.step();
        if (cursor.byteLength > bytesMax) throw tooLargeError(bytesMax);
        fetched = isDone ? undefined : cursor.readAhead();
      } while (!isDone && !fetched && clock.monotonicMs() < endMs);
    }
  } finally {
    cursor.close();
  }
}

function tooLargeError(bytesMax: number): RpcError {
  return new RpcError(
    StatusCode.resourceExhausted,
    `Cannot send the answer: it has more than ${bytesMax} bytes; read fewer keys at a time. Any writes of the request were applied`,
  );
}
