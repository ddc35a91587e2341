/** Runs a command beside a container, for exec probes and lifecycle hooks. */
import { spawn } from "node:child_process";
import { setMaxListeners } from "node:events";
import type { Clock } from "@sagong/base";
import { signalProcess } from "@sagong/base/real";
import type { ControlGroup } from "../cgroups/control-group.ts";
import type { ExecResult } from "../model/container-streams.ts";

const MAX_OUTPUT_BYTES = 16 * 1024;

export interface CommandOptions {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  readonly clock: Clock;
  /** Kills the command and rejects with the signal's reason. */
  readonly signal: AbortSignal;
  /** Control group of the container. */
  readonly group?: ControlGroup | undefined;
}

/** Runs a command in its own process group until it ends or times out. */
export function runCommand(
  command: readonly string[],
  options: CommandOptions,
): Promise<ExecResult> {
  return new Promise((resolveResult, reject) => {
    const { cwd, env, signal } = options;
    signal.throwIfAborted();
    const [program = "", ...args] = command;
    const child = spawn(program, args, {
      cwd,
      env,
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    if (child.pid) options.group?.add(child.pid);
    const output = { stdout: "", stderr: "" };
    for (const stream of ["stdout", "stderr"] as const) {
      child[stream].setEncoding("utf8").on("data", (text: string) => {
        output[stream] = (output[stream] + text).slice(0, MAX_OUTPUT_BYTES);
      });
    }
    const kill = (): void => {
      if (child.pid) signalProcess(-child.pid, "SIGKILL");
    };
    let timedOut = false;
    const timer = options.clock.schedule(options.timeoutMs, () => {
      timedOut = true;
      kill();
    });
    const onAbort = (): void => {
      kill();
      reject(signal.reason as Error); // The reason is an Error from the runtime's `close()`.
    };
    // Each container with probes may run a command, so the number of listeners is not limited.
    setMaxListeners(0, signal);
    signal.addEventListener("abort", onAbort);
    const finish = (exitCode: number): void => {
      timer.cancel();
      signal.removeEventListener("abort", onAbort);
      resolveResult({ exitCode, ...output, timedOut });
    };
    child.once("error", (error) => {
      output.stderr += error.message;
      finish(127);
    });
    child.once("close", (code) => finish(code ?? 137));
  });
}
