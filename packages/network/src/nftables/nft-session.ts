/**
 * A long-running `nft -i` process for many small changes. A change takes 1 ms, compared with 40 ms
 * or more for a new process. The process has a raised CPU priority; otherwise a change on a busy
 * machine takes up to half a second. Each line is a transaction. nft does not confirm success, so
 * an unknown word is sent after each transaction as a marker. All errors before the marker's own
 * error belong to the transaction.
 */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { raisePriority, envWithToolPath } from "@sagong/base/real";

const ANSWER_MS_MAX = 60_000;
/**
 * Maximum number of characters written to one process, because nft keeps every line in its history.
 */
const WRITTEN_LENGTH_MAX = 16 * 1024 * 1024;
const FAULT = /^(?:\S+: )?Error: /;

interface PendingCommand {
  readonly word: string;
  /** Called with the result, or with undefined if the process has ended. */
  readonly answer: (isAccepted: boolean | undefined) => void;
}

export class NftSession {
  readonly #child: ChildProcessByStdio<Writable, null, Readable>;
  readonly #ended: Promise<void>;
  #hasEnded = false;
  #asked = 0;
  #writtenLength = 0;
  #faults = 0;
  #question: PendingCommand | undefined;

  constructor(command: readonly string[]) {
    // Prevents nft from writing its history to a file in the home directory.
    this.#child = spawn("env", ["HOME=/dev/null", ...command, "-i"], {
      env: envWithToolPath(),
      stdio: ["pipe", "ignore", "pipe"],
      detached: true, // Ctrl-C must only reach the owner, which may still need to send its last changes.
    });
    // Raises the CPU priority, because connections that a new policy forbids pass until the change
    // is applied.
    if (this.#child.pid !== undefined) raisePriority(this.#child.pid);
    this.#ended = new Promise((resolve) => {
      const end = (): void => {
        this.#hasEnded = true;
        this.#question?.answer(undefined);
        resolve();
      };
      this.#child.once("error", end).once("close", end);
    });
    this.#child.stdin.on("error", () => undefined); // The process has ended, and the event `close` follows.
    createInterface({ input: this.#child.stderr }).on("line", (line) => this.#readLine(line));
  }

  /** Whether the process must be replaced. */
  get isExpired(): boolean {
    return this.#hasEnded || this.#writtenLength > WRITTEN_LENGTH_MAX;
  }

  /**
   * Executes a transaction. Resolves with true if the kernel accepted it, and with false if nothing
   * was changed. Resolves with undefined if nft ended before it answered. Only one call at a time.
   */
  async take(transaction: string): Promise<boolean | undefined> {
    if (this.#hasEnded) return undefined;
    const word = `answer-${++this.#asked}`;
    const text = `${transaction.trim().replaceAll("\n", "; ")}\n${word}\n`;
    this.#writtenLength += text.length;
    const deadline = AbortSignal.timeout(ANSWER_MS_MAX);
    const kill = (): void => void this.#child.kill("SIGKILL");
    deadline.addEventListener("abort", kill);
    try {
      return await new Promise((answer) => {
        this.#faults = 0;
        this.#question = { word, answer };
        this.#child.stdin.write(text);
      });
    } finally {
      this.#question = undefined;
      deadline.removeEventListener("abort", kill);
    }
  }

  async close(): Promise<void> {
    this.#child.stdin.end();
    await this.#ended;
  }

  #readLine(line: string): void {
    if (FAULT.test(line)) this.#faults++;
    // The unknown word itself causes one error.
    else if (line === this.#question?.word) this.#question.answer(this.#faults === 1);
  }
}
