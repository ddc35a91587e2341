/**
 * A shell in a container. Its output is buffered for a while, so that a page can resume after an
 * interruption without gaps. The connection to the API server cannot be resumed, so the shell ends
 * when that connection ends.
 */
import { errorText } from "@sagong/base";
import { type TerminalSize, execInPod, type LogSource } from "@sagong/client/objects";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { ShellPosition, ShellUpdate } from "../../protocol/terminal.ts";
import type { ClusterAccess } from "../cluster-access.ts";

/** Resolves when the page can take more. */
export type ShellListener = (update: ShellUpdate) => Promise<void>;

export interface ShellOptions {
  /** Name that nobody can guess. */
  readonly name: string;
  readonly source: LogSource;
  /** Finds the object in which to open the next shell after this one has ended. Never rejects. */
  readonly findNext: () => Promise<ObjectLocation>;
}

/** Command that starts the best shell available in the container. */
const COMMAND: readonly string[] = ["sh", "-c", "command -v bash >/dev/null && exec bash; exec sh"];
/**
 * Minimum number of output characters that are kept. A page that falls further behind misses the
 * oldest output.
 */
const MIN_KEPT = 256 * 1024;
const MAX_SENT = 64 * 1024;

export class Shell {
  readonly #options: ShellOptions;
  readonly #closing = new AbortController();
  readonly #typed: Uint8Array[] = [];
  /** Number of accepted inputs. */
  #inputs = 0;
  #wake: (() => void) | undefined;
  #size: TerminalSize | undefined;
  #sendSize: ((size: TerminalSize) => void) | undefined;
  #kept = "";
  /** Number of characters dropped from the start of the buffer. */
  #dropped = 0;
  #end: ShellUpdate | undefined;
  /** The page that is connected at present. */
  #listener: ShellListener | undefined;
  #wakeSender: (() => void) | undefined;

  constructor(options: ShellOptions, cluster: ClusterAccess) {
    this.#options = options;
    this.#run(cluster).then(
      (message) => this.#finish(message),
      (error: unknown) => this.#finish(errorText(error)),
    );
  }

  /**
   * Sends the output from position `received` onward, including future output. Replaces any page
   * that was attached before.
   */
  attach(listener: ShellListener, received: number): void {
    this.#listener = listener;
    void this.#send(listener, received);
  }

  /** Has no effect if another page has taken over. */
  detach(listener: ShellListener): boolean {
    if (this.#listener !== listener) return false;
    this.#listener = undefined;
    return true;
  }

  /** Ignores an input that is repeated or follows a gap. The page fills gaps after `started`. */
  write(text: string, index: number = this.#inputs): void {
    if (index !== this.#inputs) return;
    this.#inputs++;
    this.#typed.push(new TextEncoder().encode(text));
    this.#wake?.();
  }

  resize(size: TerminalSize): void {
    this.#size = size;
    this.#sendSize?.(size);
  }

  close(): void {
    this.#listener = undefined;
    this.#closing.abort(new Error("closed"));
    this.#wake?.();
  }

  async #run({ session }: ClusterAccess): Promise<string> {
    const calls = session.calls.withSignal(this.#closing.signal);
    const decoder = new TextDecoder();
    const show = (bytes: Uint8Array): void =>
      this.#bufferOutput(decoder.decode(bytes, { stream: true }));
    const code = await execInPod({ ...session, calls }, this.#options.source, {
      command: COMMAND,
      stdin: this.#readInput(),
      stdout: show,
      stderr: show,
      terminal: (tell) => {
        this.#sendSize = tell;
        if (this.#size) tell(this.#size);
      },
    });
    return `the shell has ended with exit code ${code}`;
  }

  async #finish(message: string): Promise<void> {
    if (this.#closing.signal.aborted) return;
    this.#end = { kind: "ended", message, next: await this.#options.findNext() };
    this.#wakeSender?.();
  }

  #bufferOutput(text: string): void {
    this.#kept += text;
    if (this.#kept.length > 2 * MIN_KEPT) {
      this.#dropped += this.#kept.length - MIN_KEPT;
      this.#kept = this.#kept.slice(-MIN_KEPT);
    }
    this.#wakeSender?.();
  }

  /** Sends output to one page until another page replaces it or the shell ends. */
  async #send(listener: ShellListener, received: number): Promise<void> {
    const { name: shell, source } = this.#options;
    const { pod, container } = source;
    let position: ShellPosition = { shell, received };
    await listener({ kind: "started", pod, container, position, inputs: this.#inputs });
    while (this.#listener === listener) {
      const start = Math.max(0, position.received - this.#dropped);
      const text = this.#kept.slice(start, start + MAX_SENT);
      if (text !== "") {
        position = { shell, received: this.#dropped + start + text.length };
        await listener({ kind: "output", text, position });
      } else if (this.#end) {
        await listener(this.#end);
        return;
      } else {
        await new Promise<void>((resolve) => {
          this.#wakeSender = resolve;
        });
      }
    }
  }

  async *#readInput(): AsyncGenerator<Uint8Array> {
    while (!this.#closing.signal.aborted) {
      const typed = this.#typed.shift();
      if (typed) {
        yield typed;
        continue;
      }
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}
