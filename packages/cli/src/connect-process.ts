/** Connects a command to the signals, streams and exit code of the process. */
import { setDefaultAutoSelectFamilyAttemptTimeout } from "node:net";
import { isatty } from "node:tty";
import { describeLostBytes, errorText, hasCode } from "@sagong/base";
import { CONNECT_OPTIONS, exitWithNpm } from "@sagong/base/real";
import {
  type Command,
  EXIT_FAILURE,
  type Io,
  printBug,
  printError,
  processOutput,
  RESTART_VARIABLE,
  RestartRequest,
} from "@sagong/base/terminal";
import { hideCredentials } from "./hide-credentials.ts";
import { nodeCommand } from "./node-command.ts";

export interface ConnectedProcess {
  readonly io: Io;
  readonly stop: AbortController;
  /** Sets the exit code. The status line shows `activity` in the meantime. */
  readonly runCommand: (
    command: Command,
    args: readonly string[],
    activity: string | undefined,
  ) => Promise<void>;
  /** The supervisor's pipe or a pending read would keep the process alive. */
  readonly closeInput: () => void;
}

export function connectProcess(): ConnectedProcess {
  // Stores, API servers and webhooks may also be distant, and slow to connect to.
  setDefaultAutoSelectFamilyAttemptTimeout(CONNECT_OPTIONS.autoSelectFamilyAttemptTimeout);
  const isSupervised = isSupervisedProcess();
  // Every user of the machine can read a command line, for as long as the command runs.
  const title = hideCredentials(process.argv);
  if (title !== undefined) process.title = title;
  const stop = new AbortController();
  // SIGHUP means that the terminal was closed. Pod processes do not receive it, because they have
  // process groups of their own.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    const isRestart = process.env[RESTART_VARIABLE] === signal;
    process.on(signal, () => stop.abort(isRestart ? new RestartRequest("restarting") : undefined));
  }
  if (process.env["npm_command"] !== undefined && !isSupervised) {
    exitWithNpm(() => stop.abort());
  }
  let stdin: NodeJS.ReadStream | undefined;
  const openStdin = (): NodeJS.ReadStream => (stdin ??= process.stdin);
  if (isSupervised) {
    // The supervisor holds the other end of standard input. The input closes when the supervisor
    // ends, even if the supervisor was killed. If the supervisor writes to the input, this process
    // may outlive the supervisor.
    const end = (): void => stop.abort();
    openStdin()
      .once("close", end)
      .once("data", () => process.stdin.off("close", end));
  }
  // The reader of our output has ended (`| head`, or a killed supervisor), so nobody needs more output.
  process.stdout.on("error", () => stop.abort());
  process.stderr.on("error", () => stop.abort());
  const io: Io = {
    ...processOutput(
      { openStdin, stdout: process.stdout, stderr: process.stderr, env: process.env },
      isSupervised,
    ),
    program: [nodeCommand(process), process.argv[1] ?? ""],
    terminal: isatty(0) ? { setRaw, onSize: onTerminalResize } : undefined,
    signal: stop.signal,
  };
  if (io.isErrTerminal) {
    process
      .on("uncaughtException", (error) => crash(io, error))
      .on("exit", () => io.statusLine?.erase());
  }
  return {
    io,
    stop,
    runCommand: async (command, args, activity) => {
      const refusal = findLostBytes(args);
      if (refusal !== undefined) {
        printError(io, `sagong: ${refusal}`);
        process.exitCode = EXIT_FAILURE;
        return;
      }
      const shown = activity === undefined ? undefined : io.statusLine?.begin(activity);
      process.exitCode = await command(args, io).catch((error: unknown) => crash(io, error));
      shown?.end();
    },
    closeInput: () => void stdin?.destroy(),
  };
}

export function isSupervisedProcess(): boolean {
  return process.env["SAGONG_SUPERVISED"] !== undefined;
}

/** Variables that hold settings. Commands that read other variables check them when they do. */
const SETTING = /^(?:AWS_|COMPOSE_|DOCKER_|ETCD|KUBE|SAGONG_)/;

function findLostBytes(args: readonly string[]): string | undefined {
  for (const [at, word] of args.entries()) {
    const reason = describeLostBytes(`argument ${at + 1} after the command`, word);
    if (reason) return `${reason}. Pass such data in a file or on standard input`;
  }
  return Object.keys(process.env)
    .filter((name) => SETTING.test(name))
    .map((name) => describeLostBytes(`the variable ${name}`, process.env[name]))
    .find((reason) => reason !== undefined);
}

/**
 * Ends the process as an uncaught error does. Node.js itself would print the message without
 * escapes.
 */
function crash(io: Io, error: unknown): never {
  if (hasCode(error, "ERR_MODULE_NOT_FOUND"))
    printError(io, `${errorText(error)}. If sagong was replaced while it ran, restart it.`);
  else printBug(io, error);
  process.exit(EXIT_FAILURE);
}

function setRaw(isRaw: boolean): void {
  process.stdin.setRawMode(isRaw);
}

function onTerminalResize(
  listener: (size: { readonly columns: number; readonly rows: number }) => void,
): void {
  const screen = process.stdout;
  const tell = (): void => listener({ columns: screen.columns, rows: screen.rows });
  if (!screen.isTTY) return; // Without a terminal there is no size to report.
  tell();
  screen.on("resize", tell);
}
