/**
 * Changes the kernel's packet filter through the program `nft`. Each text is one transaction, which
 * is applied completely or not at all. Transactions are executed in the order of the calls.
 */
import { spawn } from "node:child_process";
import { Mutex } from "@sagong/base";
import { envWithToolPath } from "@sagong/base/real";
import { NftSession } from "./nft-session.ts";

/** Timeout of a transaction. One with 10,000 endpoints takes 5 s on a busy machine. */
const TIMEOUT_MS = 60_000;
const ERRORS_BYTES_MAX = 64 * 1024;
/**
 * Maximum number of characters of a faulty line in error messages. A line can contain 100,000
 * elements.
 */
const LINE_SHOWN_MAX = 300;
/**
 * Maximum transaction length for `nft -i`, which reads each line character by character. At this
 * length, `nft -i` is as slow as starting a new process.
 */
const SMALL_LENGTH_MAX = 64 * 1024;

/**
 * Passes standard input on as a pipe or a file. Node gives its children a socket, which several
 * versions of nft cannot read as /dev/stdin.
 */
const PASS_INPUT = 'text=$(command -p cat) && exec "$@" <<END\n$text\nEND';
/** The shell's exit codes for a program that it cannot start. */
const EXIT_NOT_EXECUTABLE = 126;
const EXIT_NOT_FOUND = 127;

export interface NftablesOptions {
  /** Program with its first arguments. Tests add a command that enters a network namespace. */
  readonly command?: readonly string[] | undefined;
}

/**
 * `missing`: the program does not exist. `forbidden`: root privileges are required. `refused`: the
 * transaction contains an error.
 */
export type NftablesFault = "missing" | "forbidden" | "refused";

export class NftablesError extends Error {
  override readonly name = "NftablesError";
  readonly fault: NftablesFault;

  constructor(fault: NftablesFault, message: string) {
    super(message);
    this.fault = fault;
  }
}

export class Nftables {
  readonly #command: readonly string[];
  readonly #mutex = new Mutex();
  #session: NftSession | undefined;
  /** False if nft was built without support for `-i`. */
  #supportsSession = true;

  constructor({ command = ["nft"] }: NftablesOptions = {}) {
    this.#command = command;
  }

  /**
   * Executes a transaction in the language of `nft -f`. Resolves with the output of its `list`
   * commands. Rejects with `NftablesError`.
   */
  run(transaction: string): Promise<string> {
    return this.#mutex.run(() => this.#run(transaction));
  }

  /**
   * Executes a transaction like `run()`, but is faster for many small changes: the process keeps
   * running until `close()`. After an error, the change may have been applied, unless the message
   * names the refused line.
   */
  runInSession(transaction: string): Promise<void> {
    return this.#mutex.run(async () => {
      const session = transaction.length > SMALL_LENGTH_MAX ? undefined : await this.#openSession();
      const isAccepted = session ? await session.take(transaction) : false;
      if (isAccepted === undefined)
        throw new NftablesError("refused", "Cannot change nftables: nft ended before it answered");
      // A separate process reports which line contains the error.
      if (!isAccepted) await this.#run(transaction);
    });
  }

  /** Starts the process for `runInSession()`, so that the next change does not have to wait for it. */
  async prepare(): Promise<void> {
    await this.#mutex.run(() => this.#openSession());
  }

  /** Ends the process of `runInSession()`. A further change starts a new one. */
  close(): Promise<void> {
    return this.#mutex.run(() => this.#closeSession());
  }

  async #openSession(): Promise<NftSession | undefined> {
    if (this.#session?.isExpired) await this.#closeSession();
    if (this.#session || !this.#supportsSession) return this.#session;
    const session = new NftSession(this.#command);
    this.#supportsSession = (await session.take("")) !== undefined;
    if (this.#supportsSession) this.#session = session;
    return this.#session;
  }

  async #closeSession(): Promise<void> {
    await this.#session?.close();
    this.#session = undefined;
  }

  #run(transaction: string): Promise<string> {
    return new Promise((resolve, reject) => {
      const [program = "", ...args] = this.#command;
      const child = spawn("/bin/sh", ["-c", PASS_INPUT, "sh", program, ...args, "-f", "-"], {
        stdio: ["pipe", "pipe", "pipe"],
        env: envWithToolPath(),
        timeout: TIMEOUT_MS,
        killSignal: "SIGKILL",
      });
      const output: string[] = [];
      let errors = "";
      child.stdout.setEncoding("utf8").on("data", (text: string) => output.push(text));
      child.stderr.setEncoding("utf8").on("data", (text: string) => {
        errors = (errors + text).slice(0, ERRORS_BYTES_MAX);
      });
      child.once("error", (error) => reject(toSpawnError(program, error.message)));
      child.once("close", (code, signal) => {
        if (code === 0) resolve(output.join(""));
        else if (code === EXIT_NOT_FOUND || code === EXIT_NOT_EXECUTABLE)
          reject(toSpawnError(program, errors.trim(), code));
        else reject(toTransactionError(transaction, errors || `it ended with ${code ?? signal}`));
      });
      child.stdin.on("error", () => undefined); // Ended early; its exit code tells why.
      child.stdin.end(transaction);
    });
  }
}

function toSpawnError(program: string, message: string, code?: number): NftablesError {
  if (code === EXIT_NOT_FOUND)
    return new NftablesError(
      "missing",
      `Cannot run ${program}: there is no such program, expected the package nftables to be installed`,
    );
  return new NftablesError("forbidden", `Cannot run ${program}: ${message}`);
}

/**
 * Converts the output of nft to an error. For each error nft writes
 * `/dev/stdin:LINE:FROM-TO: Error: MESSAGE`, followed by the faulty line and a line of markers.
 */
function toTransactionError(transaction: string, errors: string): NftablesError {
  const [, line, words] = /^[^\s:]+:(\d+):[\d-]+: Error: (.*)$/m.exec(errors) ?? [];
  if (/Operation not permitted/.test(errors))
    return new NftablesError(
      "forbidden",
      "Cannot change nftables: operation not permitted, expected root or CAP_NET_ADMIN",
    );
  const text = line === undefined ? "" : (transaction.split("\n")[Number(line) - 1] ?? "").trim();
  const fault =
    words === undefined
      ? errors.trim()
      : `${words} in line ${line}: ${text.slice(0, LINE_SHOWN_MAX)}`;
  return new NftablesError("refused", `Cannot change nftables: ${fault}`);
}
