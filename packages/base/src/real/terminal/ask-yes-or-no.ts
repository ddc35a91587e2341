/** Asks the user a question on the terminal. */
import { aborted } from "./aborted.ts";
import type { Io } from "./io.ts";

export function canAsk({ terminal, isTerminal }: Io): boolean {
  return terminal !== undefined && isTerminal;
}

/** The default is no. Rejects after Ctrl-C. */
export async function askYesOrNo(question: string, { err, stdin, signal }: Io): Promise<boolean> {
  err(`${question} [y/N] `);
  // The end of a `for await` loop would close the input, and another question may follow.
  const typed = await Promise.race([stdin[Symbol.asyncIterator]().next(), aborted(signal)]);
  signal.throwIfAborted();
  return typed?.done === false && /^y(?:es)?$/i.test(Buffer.from(typed.value).toString().trim());
}
