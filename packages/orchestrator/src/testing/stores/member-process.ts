/** The process of one store member, Sagong's or etcd's. It can be started again after its end. */
import { type ChildProcess, spawn } from "node:child_process";
import { errorText } from "@sagong/base";

export type Flags = Readonly<Record<string, string | number | boolean>>;

export interface LaunchOptions {
  /** The words before the flags. A prefix such as `nsenter` must use exec, so that signals arrive. */
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Whether the process has its own group, which Ctrl-C does not reach. */
  readonly detached?: boolean;
  /** Receives all output as it arrives. */
  readonly onOutput?: ((text: string) => void) | undefined;
}

/** Number of characters that are kept from the end of the output. */
const OUTPUT_CHARACTERS_MAX = 100_000;

export class MemberProcess {
  #child: ChildProcess | undefined;
  #exited: Promise<number | string> = Promise.resolve(0);
  #output = "";
  #isPaused = false;

  /** Process id; undefined before the first start. */
  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** Output since the last start. */
  get output(): string {
    return this.#output;
  }

  /** Exit code or name of the signal of the last run. Resolves when all output has been read. */
  get exited(): Promise<number | string> {
    return this.#exited;
  }

  /** Also true while the process is paused. */
  get isRunning(): boolean {
    const child = this.#child;
    return child?.pid !== undefined && child.exitCode === null && child.signalCode === null;
  }

  get isPaused(): boolean {
    return this.#isPaused && this.isRunning;
  }

  /** `words` follow the flags. */
  launch(options: LaunchOptions, flags: Flags, words: readonly string[] = []): void {
    const { command, onOutput, ...spawning } = options;
    const given = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    const [program = "", ...args] = [...command, ...given, ...words];
    const child = spawn(program, args, spawning);
    const record = (text: string): void => {
      this.#output = (this.#output + text).slice(-OUTPUT_CHARACTERS_MAX);
      onOutput?.(text);
    };
    this.#child = child;
    this.#output = "";
    this.#isPaused = false;
    child.on("error", (error) => record(`${errorText(error)}\n`));
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", record);
    this.#exited = new Promise((resolve) => {
      child.once("close", (code, signal) => resolve(code ?? signal ?? "unknown"));
    });
  }

  /** Sends a signal. No effect if the process is not running. */
  signal(name: NodeJS.Signals): void {
    if (!this.isRunning) return;
    this.#child?.kill(name);
    if (name === "SIGSTOP" || name === "SIGCONT") this.#isPaused = name === "SIGSTOP";
  }

  /** Sends a signal, and resolves like `exited`. A paused process continues, to handle the signal. */
  end(signal: "SIGKILL" | "SIGTERM"): Promise<number | string> {
    this.signal(signal);
    if (this.isPaused) this.signal("SIGCONT");
    return this.#exited;
  }
}
