/** A process in a test's network namespace that listens and connects on request. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { NetworkNamespace } from "@sagong/base/testing";

export interface Target {
  readonly protocol: "TCP" | "UDP";
  readonly address: string;
  readonly port: number;
}

/**
 * The server's name, and the client address that the server saw. If there was no answer, holds the
 * system's error code or `NO_ANSWER`.
 */
export interface Answer {
  readonly server?: string;
  readonly client?: string;
  readonly fault?: string;
}

/** Request to the process. Without an answer within `patienceMs` the result is `NO_ANSWER`. */
export type PeerRequest = { readonly patienceMs: number } & (
  | {
      readonly do: "serve";
      readonly name: string;
      readonly at: Target;
      readonly answersOnce: boolean;
    }
  | { readonly do: "ask"; readonly at: Target; readonly count: number }
  | { readonly do: "hold"; readonly name: string; readonly at: Target }
  | { readonly do: "talk"; readonly name: string }
);

/** Timeout for expected answers. Long enough for a busy machine. */
const PATIENCE_MS = 20_000;
/** Timeout if no answer is expected. */
const SILENCE_MS = 500;

interface Reply {
  readonly id: number;
  readonly answers?: readonly Answer[];
  readonly error?: string;
}

const PROGRAM = fileURLToPath(new URL("peer-program.mjs", import.meta.url));

export class NetworkPeer {
  readonly #process: ChildProcess;
  readonly #waiting = new Map<number, (reply: Reply) => void>();
  #last = 0;

  constructor(network: NetworkNamespace) {
    const [enter, ...args] = [...network.entrance, process.execPath, PROGRAM];
    this.#process = spawn(enter, args, { stdio: ["pipe", "pipe", "inherit"] });
    const { stdout } = this.#process;
    if (!stdout) return; // The process was started with a pipe.
    createInterface({ input: stdout }).on("line", (line) => {
      const reply = JSON.parse(line) as Reply; // Our own program writes this type.
      this.#waiting.get(reply.id)?.(reply);
      this.#waiting.delete(reply.id);
    });
  }

  /** With `answersOnce`, a UDP server ignores all datagrams after the first. */
  async serve(
    name: string,
    at: Target,
    { answersOnce = false }: { readonly answersOnce?: boolean } = {},
  ): Promise<void> {
    await this.#request({ do: "serve", name, at, answersOnce, patienceMs: PATIENCE_MS });
  }

  /** Opens `count` separate connections. */
  ask(at: Target, count = 1): Promise<readonly Answer[]> {
    return this.#request({ do: "ask", at, count, patienceMs: PATIENCE_MS });
  }

  /** Opens one connection that should get no answer. Uses a shorter timeout. */
  probeExpectingTimeout(at: Target): Promise<readonly Answer[]> {
    return this.#request({ do: "ask", at, count: 1, patienceMs: SILENCE_MS });
  }

  /** Opens a TCP connection or UDP socket that stays open. `talk` uses it again. */
  async openConnection(name: string, at: Target): Promise<Answer | undefined> {
    return (await this.#request({ do: "hold", name, at, patienceMs: PATIENCE_MS }))[0];
  }

  /** Over UDP, repeats the datagram until an answer comes, as a DNS client does. */
  async sendOnConnection(name: string): Promise<Answer | undefined> {
    return (await this.#request({ do: "talk", name, patienceMs: PATIENCE_MS }))[0];
  }

  async close(): Promise<void> {
    const ended = once(this.#process, "exit");
    this.#process.stdin?.end();
    await ended;
  }

  #request(request: PeerRequest): Promise<readonly Answer[]> {
    const id = ++this.#last;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, ({ answers, error }) => {
        if (answers) resolve(answers);
        else reject(new Error(`${request.do} in another network: ${error}`));
      });
      this.#process.stdin?.write(`${JSON.stringify({ id, ...request })}\n`);
    });
  }
}
