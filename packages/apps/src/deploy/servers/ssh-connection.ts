/**
 * One connection to a server, made by the system's `ssh` with the user's configuration. Commands and
 * the tunnel share it, so ssh asks for a password or a key at most once.
 *
 * Scripts travel on standard input. Their tokens are therefore in no command line, and in no log of
 * sshd or sudo. The connection ends with this process, even if it is killed.
 */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream, mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough, Readable, type Writable } from "node:stream";
import { delay, quoteIfNeeded, untilAborted } from "@sagong/base";
import { realClock } from "@sagong/base/real";

import { type Io, isInstalled, waitForExit, withTerminal } from "@sagong/base/terminal";
import { CommandError, runForOutput, throwAll } from "@sagong/client/session";

/** ssh could not connect, or has lost the connection. */
export class SshError extends CommandError {
  override readonly name: string = "SshError";
}

/** A command has failed on a server. */
export class ScriptError extends CommandError {
  readonly destination: string;
  readonly problem: string;

  constructor(destination: string, problem: string) {
    super(`${destination}: ${problem}`);
    this.destination = destination;
    this.problem = problem;
  }
}

const MASTER_SETTINGS = [
  "ControlMaster=yes",
  "ControlPersist=no",
  "ClearAllForwardings=yes",
  "RemoteCommand=none",
  "LogLevel=INFO",
  "ConnectTimeout=10",
  // A connection without answers ends after 20 s.
  "ServerAliveInterval=5",
  "ServerAliveCountMax=3",
];
/** Prints the user's id and the connection's addresses, and waits for the end of its input. */
const GREETING = `sh -c 'echo; echo sagong-ready $(id -u) $SSH_CONNECTION; cat >/dev/null'`;
const READY = /^sagong-ready (\d+) ?\S* ?\S* ?(\S*).*\n/m;
/** Scripts that change a server wait for each other, also for one whose connection was cut. */
const LOCK = ["flock", "--close", "/run/sagong-deploy.lock"];
const OUTPUT_CHARACTERS_MAX = 256 * 1024;
const SHOWN_LINES_MAX = 20;
const EXIT_OF_SSH = 255;
/** Time that ssh has to exit after its connection broke. */
const EXIT_MS = 1_000;

export class SshConnection {
  readonly destination: string;
  readonly #io: Io;
  readonly #folder: string;
  readonly #master: ChildProcessWithoutNullStreams;
  readonly #exit: Promise<number>;
  readonly #lost = new AbortController();
  readonly #out: () => string;
  readonly #err: () => string;
  #isClosing = false;

  private constructor(destination: string, io: Io) {
    this.destination = destination;
    this.#io = io;
    this.#folder = mkdtempSync(join(tmpdir(), "sagong-ssh-"));
    const settings = MASTER_SETTINGS.flatMap((setting) => ["-o", setting]);
    const words = [...settings, "-T", "-a", "-x", "-S", this.#socket, "--", destination, GREETING];
    // Ctrl-C must not end the tunnel, because the command cleans up through it.
    this.#master = spawn("sh", ["-c", 'trap "" INT; exec ssh "$@"', "sh", ...words], {
      env: io.env,
    });
    this.#out = collectText(this.#master.stdout);
    this.#err = collectText(this.#master.stderr);
    this.#exit = waitForExit(this.#master).then((code) => {
      const cause = lastLines(this.#err(), 1) || `ssh ended with code ${code}`;
      if (!this.#isClosing)
        this.#lost.abort(new SshError(`the ssh connection to ${destination} was cut: ${cause}`));
      return code;
    });
  }

  /** Rejects with `SshError`. */
  static async open(destination: string, io: Io): Promise<SshConnection> {
    if (!isInstalled("ssh", io))
      throw new CommandError("servers need ssh: install OpenSSH's client");
    const connection = new SshConnection(destination, io);
    const ready = new Promise<void>((resolve) => {
      connection.#master.stdout.on("data", () => READY.test(connection.#out()) && resolve());
    });
    // ssh may ask for a password, or whether to trust the server.
    await withTerminal(io, () => unlessAborted(Promise.race([ready, connection.#exit]), io.signal));
    if (READY.test(connection.#out())) return connection;
    await connection.close();
    io.signal.throwIfAborted();
    const said = lastLines(connection.#err() + connection.#out(), SHOWN_LINES_MAX);
    throw new SshError(`cannot connect to ${destination}: ${explainRefusal(said, destination)}`);
  }

  /** Aborted with an `SshError` when the connection is cut. */
  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  /** The server's address at which the connection arrived. */
  get arrivalAddress(): string {
    return READY.exec(this.#out())?.[2] ?? "";
  }

  /** Other users need sudo. */
  get isRoot(): boolean {
    return READY.exec(this.#out())?.[1] === "0";
  }

  /** The last problem of the tunnel, in the words of ssh. */
  get tunnelProblem(): string | undefined {
    return [...this.#err().matchAll(/open failed: (.*)/g)].at(-1)?.[1];
  }

  /** The host name or address behind an alias. */
  async resolveHost(): Promise<string | undefined> {
    const settings = await runForOutput([["ssh", "-G", "--", this.destination]], "ssh", this.#io);
    return /^hostname (\S+)/m.exec(settings)?.[1];
  }

  /** Runs a script as root, and resolves with its output. `action` follows "cannot" in errors. */
  runScript(
    action: string,
    script: string,
    { changes = false }: { readonly changes?: boolean } = {},
  ): Promise<string> {
    // The shell reads the whole block first, so it never runs half of a script.
    const input = Readable.from([`{\n${script}\n} </dev/null\n`]);
    return this.#runAsRoot(action, [...(changes ? LOCK : []), "sh", "-eus"], input);
  }

  /** Runs two scripts as root. The output of this server's script is the input of the other's. */
  async pipeScript(
    action: string,
    script: string,
    receiver: SshConnection,
    receiverScript: string,
  ): Promise<void> {
    const pipe = new PassThrough();
    const results = await Promise.allSettled([
      this.#runAsRoot(action, ["sh", "-euc", script], Readable.from([]), pipe).finally(() =>
        pipe.end(),
      ),
      receiver
        .#runAsRoot(action, [...LOCK, "sh", "-euc", receiverScript], pipe)
        .finally(() => pipe.destroy()),
    ]);
    this.#io.signal.throwIfAborted();
    throwAll(results.flatMap((one): unknown[] => (one.status === "rejected" ? [one.reason] : [])));
  }

  async upload(file: string, path: string): Promise<void> {
    const words = ["dd", "status=none", "bs=64k", `of=${path}`];
    await this.#runAsRoot(`copy ${path}`, words, createReadStream(file));
  }

  /** Resolves with the local port that leads to a port of the server's loopback address. */
  async openTunnel(port: number): Promise<number> {
    const local = await findFreePort();
    const words = ["-O", "forward", "-L", `127.0.0.1:${local}:127.0.0.1:${port}`, "--", "server"];
    await this.#runClient("open a tunnel", words, Readable.from([]));
    return local;
  }

  /** Waits a moment, so that `lost` is current after an error that a cut may have caused. */
  async waitForCut(): Promise<void> {
    await Promise.race([this.#exit, delay(realClock(), EXIT_MS)]);
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    this.#master.kill();
    // A ProxyCommand may outlive ssh, and keep its output open.
    for (const stream of this.#master.stdio) stream?.destroy();
    await this.#exit;
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** ssh expands `%` in this path. */
  get #socket(): string {
    return join(this.#folder, "control").replaceAll("%", "%%");
  }

  #runAsRoot(
    action: string,
    words: readonly string[],
    input: Readable,
    output?: Writable,
  ): Promise<string> {
    const sudo = this.isRoot ? [] : ["sudo", "-n"];
    const command = [...sudo, ...words].map(quoteIfNeeded).join(" ");
    return this.#runClient(action, ["-T", "--", "server", command], input, output);
  }

  /** With `output`, resolves with an empty text. */
  async #runClient(
    action: string,
    words: readonly string[],
    input: Readable,
    output?: Writable,
  ): Promise<string> {
    const { env, signal } = this.#io;
    // Without the ProxyCommand, ssh would make a new connection if the shared one has ended.
    const shared = ["-F", "/dev/null", "-o", "ProxyCommand=false", "-S", this.#socket];
    const client = spawn("ssh", [...shared, ...words], { env });
    const out = output ? () => "" : collectText(client.stdout);
    const err = collectText(client.stderr);
    // A sender whose reader has gone fails at its next write.
    if (output)
      client.stdout.pipe(output, { end: false }).once("close", () => client.stdout.destroy());
    const failure = new Promise<never>((_, reject) => void input.once("error", reject));
    input.pipe(client.stdin).on("error", () => input.destroy()); // The exit code tells the reason.
    // The shared connection holds the client's output open until the remote command ends.
    const code = await unlessAborted(Promise.race([waitForExit(client), failure]), signal);
    client.kill();
    for (const stream of client.stdio) stream?.destroy();
    signal.throwIfAborted();
    if (code === 0) return out();
    if (code === EXIT_OF_SSH) await this.waitForCut();
    this.lost.throwIfAborted();
    const said = lastLines(err(), SHOWN_LINES_MAX) || `exit code ${String(code)}`;
    const advice = /\bsudo: |sudoers/.test(said)
      ? "\nExpected root, or a user whose sudo needs no password."
      : "";
    throw new ScriptError(this.destination, `cannot ${action}: ${said}${advice}`);
  }
}

/** Adds the cure to the words of ssh. Only the user can decide to trust a key. */
function explainRefusal(said: string, destination: string): string {
  if (!said.includes("Host key verification failed")) return said;
  const host = /host key for (\S+) has changed and/i.exec(said)?.[1];
  const file = /Offending \S+ key in (.+):\d+$/m.exec(said)?.[1];
  if (host === undefined || file === undefined)
    return `${said}\nCheck the server's key with: ssh ${destination}`;
  return `its host key has changed. Either the server was reinstalled, or somebody intercepts the connection.
If you reinstalled it, remove the old key: ssh-keygen -f ${quoteIfNeeded(file)} -R ${quoteIfNeeded(host)}
Then run \`ssh ${destination}\`, compare the fingerprint with that in your provider's console, and repeat this command`;
}

/** Resolves with undefined if the signal comes first, so that the caller can clean up. */
function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  return untilAborted(work, signal).catch((error: unknown) => {
    if (signal.aborted) return undefined;
    throw error;
  });
}

/** Returns a function that gives the end of the text so far. */
function collectText(stream: Readable): () => string {
  let text = "";
  stream.setEncoding("utf8").on("data", (chunk: string) => {
    text = (text + chunk).slice(-OUTPUT_CHARACTERS_MAX).replaceAll("\r", "");
  });
  return () => text;
}

function lastLines(text: string, count: number): string {
  return text.trim().split(/\n+/).slice(-count).join("\n  ");
}

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo; // The server listens on TCP.
  await once(server.close(), "close");
  return port;
}
