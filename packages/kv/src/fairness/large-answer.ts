/**
 * Limits the memory of large answers. An answer counts for its connection from the start of its read
 * until it has been sent. So a client that does not read its answers delays only its own connection.
 */
import type { EncodedMessage } from "@sagong/rpc";
import type { Allowance } from "./allowance.ts";
import type { Ticket } from "./ticket.ts";

/** Answers up to this size never wait for room. */
export const SMALL_ANSWER_BYTES: number = 16 * 1024;
/** The assumed size of an answer that is not complete yet. */
const ASSUMED_BYTES = 8 * 1024 * 1024;

/** Whether `readWithRoom` would read at once. */
export function hasRoom({ connection, client }: Ticket, bytes: number | undefined): boolean {
  if (bytes !== undefined) return connection.shortAnswers.hasRoom;
  return connection.longAnswers.hasRoom && client.longReads.hasRoom;
}

/**
 * Calls `read` when there is room for its answer. `bytes` is the size of an answer that needs only one
 * step, and undefined for a longer one.
 */
export async function readWithRoom(
  ticket: Ticket,
  bytes: number | undefined,
  read: () => EncodedMessage | Promise<EncodedMessage>,
): Promise<EncodedMessage> {
  const { connection, client } = ticket;
  const answers = bytes === undefined ? connection.longAnswers : connection.shortAnswers;
  const readAndHold = async (): Promise<EncodedMessage> => {
    const answer = await (bytes === undefined ? hold(ticket, client.longReads, 1, read) : read());
    ticket.charge(answer);
    holdUntilSent(ticket, answers, answer);
    return answer;
  };
  return await hold(ticket, answers, bytes ?? ASSUMED_BYTES, readAndHold);
}

/** Takes an amount, and waits for it if necessary. Rejects without it if the caller has left. */
export function take(ticket: Ticket, from: Allowance, amount: number): Promise<void> | undefined {
  if (from.hasRoom) return from.take(amount);
  ticket.beginWait();
  return from.take(amount)?.then(() => {
    try {
      ticket.endWait();
    } catch (error) {
      from.release(amount);
      throw error;
    }
  });
}

async function hold<T>(
  ticket: Ticket,
  from: Allowance,
  amount: number,
  work: () => T | Promise<T>,
): Promise<T> {
  const taken = take(ticket, from, amount);
  if (taken) await taken;
  try {
    return await work();
  } finally {
    from.release(amount);
  }
}

function holdUntilSent(
  { caller }: Ticket,
  answers: Allowance,
  { byteLength }: EncodedMessage,
): void {
  if (!caller?.whenClosed) return;
  answers.release(-byteLength);
  caller.whenClosed(() => answers.release(byteLength));
}
