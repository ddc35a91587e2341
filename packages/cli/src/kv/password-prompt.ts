/** Reads passwords at a terminal without showing them. */
import { KV_EXIT, KvError, refuseArguments } from "./kv-error.ts";
import type { Session } from "./session.ts";

type Prompt = Pick<Session, "io" | "input">;

/** Throws `KvError` if there is no terminal, or after Ctrl-C. */
export async function askPassword(session: Prompt, prompt: string): Promise<string> {
  const { terminal } = session.io;
  if (!terminal) refuseArguments("failed to ask password: standard input is no terminal");
  session.io.err(prompt);
  terminal.setRaw(true);
  try {
    return await readWithoutEcho(session);
  } finally {
    terminal.setRaw(false);
    session.io.err("\n");
  }
}

/** Asks for a new password twice, so that a typing mistake does not lock out the user. */
export async function askNewPassword(session: Session, user: string): Promise<string> {
  const password = await askPassword(session, `Password of ${user}: `);
  if (password === "") refuseArguments("empty password");
  const again = await askPassword(session, `Type password of ${user} again for confirmation: `);
  if (password === again) return password;
  refuseArguments("given passwords are different");
}

/** Characters that a raw-mode terminal sends for the keys that end or edit a line. */
const KEYS = { enter: /^[\r\n]$/, erase: /^[\b\x7f]$/, interrupt: "\x03", end: "\x04" } as const;

async function readWithoutEcho({ input }: Prompt): Promise<string> {
  let typed: string[] = [];
  for (;;) {
    const character = await input.readCharacter();
    if (character === undefined || character === KEYS.end || KEYS.enter.test(character)) {
      return typed.join("");
    }
    if (character === KEYS.interrupt) throw new KvError(KV_EXIT.interrupted, "interrupted");
    typed = KEYS.erase.test(character) ? typed.slice(0, -1) : [...typed, character];
  }
}
