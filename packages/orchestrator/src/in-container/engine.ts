/** Runs `docker` or `podman`. Callers use only commands and flags that both have. */
import { spawn } from "node:child_process";
import { pipeline } from "node:stream/promises";
import { hasCode } from "@sagong/base";
import { IS_WINDOWS } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { ClusterError } from "../layout/options.ts";
import type { EngineName } from "./container-record.ts";

export interface EngineCall {
  /**
   * Cancels the command, which then rejects. Without a signal, not even Ctrl-C cancels the command.
   */
  readonly signal?: AbortSignal | undefined;
  readonly input?: AsyncIterable<Uint8Array> | Iterable<Uint8Array> | undefined;
  /** Receives standard output and standard error as they arrive. */
  readonly show?: ((text: string) => void) | undefined;
}

export interface EngineOutcome {
  readonly isOk: boolean;
  readonly out: string;
  readonly err: string;
}

/** Number of characters kept from the end of each output. */
const OUTPUT_CHARACTERS_MAX = 1_000_000;

export class Engine {
  readonly name: EngineName;
  readonly #env: Io["env"];

  constructor(name: EngineName, env: Io["env"]) {
    this.name = name;
    this.#env = env;
  }

  /**
   * Resolves with the output. Rejects with a `ClusterError` that contains the engine's own message.
   */
  async run(args: readonly string[], call?: EngineCall): Promise<string> {
    const { isOk, out, err } = await this.tryRun(args, call);
    if (isOk) return out;
    throw new ClusterError(`${this.name} ${args[0]} failed: ${err.trim() || out.trim()}`);
  }

  /** Rejects only if the engine is not installed, the input fails, or the signal is aborted. */
  tryRun(
    args: readonly string[],
    { signal, input = [], show }: EngineCall = {},
  ): Promise<EngineOutcome> {
    // A separate process group does not receive the terminal's Ctrl-C. On Windows, this option
    // would open a window.
    const detached = !IS_WINDOWS;
    const child = spawn(this.name, args, { env: this.#env, signal, detached, windowsHide: true });
    const texts = { out: "", err: "" };
    for (const [name, stream] of [
      ["out", child.stdout],
      ["err", child.stderr],
    ] as const) {
      stream.setEncoding("utf8").on("data", (text: string) => {
        texts[name] = (texts[name] + text).slice(-OUTPUT_CHARACTERS_MAX);
        show?.(text);
      });
    }
    return new Promise((resolve, reject) => {
      child.once("error", (error) => {
        const missing = `${this.name} is not installed, or not in PATH`;
        reject(hasCode(error, "ENOENT") ? new ClusterError(missing) : error);
      });
      child.once("close", (code) => resolve({ isOk: code === 0, ...texts }));
      pipeline(input, child.stdin).catch((error: unknown) => {
        // The exit code tells why a command has not read all its input.
        if (!hasCode(error, ...CLOSED_INPUT)) reject(error);
      });
    });
  }
}

const CLOSED_INPUT = ["EPIPE", "EOF", "ERR_STREAM_PREMATURE_CLOSE", "ERR_STREAM_DESTROYED"];
