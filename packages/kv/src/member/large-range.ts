/** Reads an answer that is too large for one turn. All steps read the same revision (range-cursor.ts). */
import { RpcError, StatusCode } from "@sagong/rpc";
import type { RangeCursor } from "../apply/range-cursor.ts";
import type { Ticket } from "../fairness/ticket.ts";
import { END_OF_TURN, type Steps, type Wait } from "../mvcc/steps.ts";
import type { StepDriver } from "../state/step-driver.ts";

type Cursor = Pick<RangeCursor, "readAhead" | "step" | "close" | "byteLength">;

export interface ReadLimits {
  readonly ticket: Pick<Ticket, "client" | "hasLightClient" | "measure">;
  /** Aborted when the client has left. */
  readonly signal: AbortSignal | undefined;
  readonly bytesMax: number;
  /** Ends the read early, with the step that reaches this size. */
  readonly endBytes?: number;
}

/** Maximum size of an answer, as in etcd. */
export const ANSWER_BYTES_MAX: number = 2 ** 31 - 1;

/** Resolves with true after the cursor's last step. Rejects if a step fails or a limit is exceeded. */
export async function finishRange(
  cursor: Cursor,
  driver: StepDriver,
  limits: ReadLimits,
): Promise<boolean> {
  try {
    const options = { signal: limits.signal, owner: limits.ticket.client };
    return await driver.run(stepsOf(cursor, limits), options);
  } finally {
    cursor.close();
  }
}

function* stepsOf(cursor: Cursor, limits: ReadLimits): Steps<boolean, Wait> {
  const { ticket } = limits;
  yield cursor.readAhead() ?? END_OF_TURN;
  for (;;) {
    const isDone = ticket.measure(() => cursor.step());
    if (cursor.byteLength > limits.bytesMax) throw tooLargeError(limits.bytesMax);
    if (isDone || cursor.byteLength >= (limits.endBytes ?? Infinity)) return isDone;
    // Steps have no cost, because time limits the turn. A light client waits for only one step.
    yield cursor.readAhead() ?? (ticket.hasLightClient ? END_OF_TURN : 0);
  }
}

function tooLargeError(bytesMax: number): RpcError {
  return new RpcError(
    StatusCode.resourceExhausted,
    `Cannot send the answer: it has more than ${bytesMax} bytes; read fewer keys at a time. Any writes of the request were applied`,
  );
}
