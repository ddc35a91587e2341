/**
 * Runs a command alongside a container for a connected client (`kubectl exec`). The command gets
 * its own process group, or its own session on a terminal. It ends when the client disconnects or
 * the container ends.
 */
import { spawn } from "node:child_process";
import { closeSync } from "node:fs";
import { constants } from "node:os";
import type { Clock } from "@sagong/base";
import { pollPipeEnd, signalProcess } from "@sagong/base/real";
import type { ControlGroup } from "../cgroups/control-group.ts";
import type { ProcessUser } from "../model/container-state.ts";
import type { RemoteProcess } from "../model/container-streams.ts";
import { childrenOf } from "../proc-files.ts";
import { RuntimeError } from "../runtime.ts";
import { sendEofToLateReaders, openPipes, type PipeName } from "./named-pipes.ts";
import { wrapInTerminal, resizeTerminal, terminalEnvironment } from "./terminal.ts";

export interface ExecOptions {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  readonly stdin: boolean;
  readonly tty: boolean;
  /** Folder in which the pipes are created. */
  readonly folder: string;
  readonly user: ProcessUser | undefined;
  readonly clock: Clock;
  /** Control group of the container. */
  readonly group?: ControlGroup | undefined;
}

/** Time between closing the terminal, which sends a hang-up, and SIGKILL. */
const HANG_UP_GRACE_MS = 2_000;

/** Rejects with `RuntimeError` if the command cannot be started. */
export async function startExec(
  command: readonly string[],
  options: ExecOptions,
): Promise<RemoteProcess> {
  const { cwd, env, tty, clock } = options;
  const names: PipeName[] = ["stdout"];
  if (!tty) names.push("stderr");
  if (options.stdin) names.push("stdin");
  const pipes = await openPipes(names, options);
  const pipeOf = (name: PipeName) => pipes[names.indexOf(name)];
  const [output, errors, input] = [pipeOf("stdout"), pipeOf("stderr"), pipeOf("stdin")];
  const [program = "", ...args] = tty ? wrapInTerminal(command, env["SHELL"]) : command;
  const child = spawn(program, args, {
    cwd,
    env: tty ? { ...env, ...terminalEnvironment(env) } : env,
    detached: true,
    stdio: [input?.fd ?? "ignore", output?.fd ?? "ignore", (errors ?? output)?.fd ?? "ignore"],
  });
  for (const pipe of pipes) {
    if (pipe !== input) closeSync(pipe.fd);
  }
  const exited = new Promise<number>((resolve) => {
    child.once("exit", (code, signal) =>
      resolve(code ?? 128 + (signal ? constants.signals[signal] : 0)),
    );
  });
  const failed = new Promise<Error>((resolve) => void child.once("error", resolve));
  const spawned = new Promise<undefined>(
    (resolve) => void child.once("spawn", () => resolve(undefined)),
  );
  const error = await Promise.race([spawned, failed]);
  const { pid } = child;
  if (error || pid === undefined || !output) {
    for (const { stream } of pipes) stream.destroy();
    if (input) closeSync(input.fd);
    throw new RuntimeError("ExecError", error?.message ?? "its process did not start");
  }
  if (input) sendEofToLateReaders(input, { clock, exited });
  child.once("exit", () => {
    for (const pipe of pipes)
      if (pipe !== input) pollPipeEnd(pipe.stream, pipe.streamFd, { clock });
  });
  options.group?.add(pid);
  return {
    stdin: input?.stream,
    stdout: output.stream,
    stderr: errors?.stream,
    resize: (size) => {
      if (tty) void resizeTerminal(pid, size, clock);
    },
    exited,
    close: () => {
      for (const { stream } of pipes) stream.destroy();
      const leaders = [...(tty ? childrenOf(pid).slice(0, 1) : []), pid];
      const signal = (name: NodeJS.Signals): void => {
        for (const leader of leaders) signalProcess(-leader, name);
      };
      if (child.exitCode !== null || child.signalCode !== null) return;
      signal("SIGHUP");
      const timer = clock.schedule(HANG_UP_GRACE_MS, () => signal("SIGKILL"));
      // The group's remaining processes are no longer needed. The group id is still valid here.
      child.once("exit", () => {
        timer.cancel();
        signal("SIGKILL");
      });
    },
  };
}
