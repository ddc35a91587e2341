/**
 * An interactive bash or zsh without startup files, in a pseudo-terminal. Each line is typed as
 * soon as the prompt appears. The prompt shows the last exit code.
 */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { retryUntil } from "../../support/until.ts";
import type { TerminalRun } from "./pseudo-terminal.ts";

/** The line editors are off, because they draw a prompt more than once. */
const SHELLS = {
  bash: "PS1='<exit $?>' bash --norc --noediting -i",
  zsh: "PS1='<exit %?>' zsh -f -i --no-zle --no-prompt-sp",
} as const;
const PROMPT = /<exit (\d+)>/;
const LIMIT_MS = 200_000;
const POLL_MS = 10;
const CTRL_C = "\u0003";

export type ShellName = keyof typeof SHELLS;

export class InteractiveShell {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown>;
  #screen = "";

  constructor(name: ShellName, { cwd, env }: Omit<TerminalRun, "typed">) {
    const command = `stty -echo cols 200; exec env PS2='<exit 0>' ${SHELLS[name]}`;
    this.#child = spawn("script", ["-qec", command, "/dev/null"], { cwd, env });
    this.#closed = once(this.#child, "close");
    this.#child.stdout.setEncoding("utf8").on("data", (text: string) => {
      this.#screen += text.replaceAll("\r", "");
    });
  }

  /** Types the lines, and resolves with their output. Rejects if one has another exit code. */
  async type(lines: string, exitCodes: readonly number[] = [0]): Promise<string> {
    let output = "";
    for (const line of lines.split("\n")) {
      output += await this.#send(`${line}\n`, PROMPT);
      const code = Number(output.split(PROMPT).at(-2));
      if (!exitCodes.includes(code)) throw new Error(`${line}: exit code ${code}\n${output}`);
    }
    return output;
  }

  /** Types a command that stays in the foreground, and waits until it prints `ready`. */
  async start(line: string, ready: RegExp): Promise<string> {
    const output = await this.#send(`${line}\n`, new RegExp(`${ready.source}|${PROMPT.source}`));
    if (PROMPT.test(output)) throw new Error(`${line}: ended, expected it to run\n${output}`);
    return output;
  }

  /** Presses Ctrl-C, and waits for the prompt. */
  async interrupt(): Promise<void> {
    await this.#send(CTRL_C, PROMPT);
  }

  /** Closes the terminal. The shell then sends SIGHUP to its jobs. */
  async close(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#closed;
  }

  /** Resolves with the screen's text from the offset `from`, once it matches. */
  waitFor(pattern: RegExp, from: number = 0): Promise<string> {
    const read = async (): Promise<string> => {
      const text = this.#screen.slice(from);
      if (!pattern.test(text)) throw new Error(`The terminal shows:\n${text}`);
      return text;
    };
    return retryUntil(`the terminal shows ${pattern}`, LIMIT_MS, read, POLL_MS);
  }

  async #send(keys: string, until: RegExp): Promise<string> {
    const { length } = await this.waitFor(PROMPT);
    this.#child.stdin.write(keys);
    return this.waitFor(until, length);
  }
}
