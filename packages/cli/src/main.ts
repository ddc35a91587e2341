/**
 * The `sagong` program. It starts one command. This is the only file that passes `process` to other
 * modules.
 */
import { writeSync } from "node:fs";
import { setDefaultAutoSelectFamilyAttemptTimeout } from "node:net";
import { errorText, hasCode, splitComponents } from "@sagong/base";
import { backgroundClock, CONNECT_OPTIONS, exitWithNpm, PLATFORM } from "@sagong/base/real";
import {
  type Command,
  escapedOutput,
  EXIT_FAILURE,
  EXIT_OK,
  EXIT_USAGE,
  type Io,
  printBug,
  printError,
  processOutput,
  RESTART_VARIABLE,
  RestartRequest,
  styleOf,
} from "@sagong/base/terminal";
import { COMMANDS, DAEMONS } from "./commands.ts";
import { moveCommandToFront } from "./commands/command-first.ts";
import { sagongHelp } from "./commands/help.ts";
import { unsupportedPlatformError } from "./commands/platform-obstacle.ts";
import { versionText } from "./commands/version.ts";
import { onceQuiet } from "./daemon/once-quiet.ts";
import type { Runnable } from "./daemon/run-together.ts";
import { styleHelp } from "./display/style-help.ts";
import { waitingTitle } from "./display/waiting-title.ts";
import { hideCredentials } from "./hide-credentials.ts";
import { nodeCommand } from "./node-command.ts";

// Stores, API servers and webhooks may also be distant, and slow to connect to.
setDefaultAutoSelectFamilyAttemptTimeout(CONNECT_OPTIONS.autoSelectFamilyAttemptTimeout);

/** Time that a stopped daemon has to end by itself. */
const LINGER_MS = 3_000;

const isSupervised = process.env["SAGONG_SUPERVISED"] !== undefined;
const words = process.argv.slice(2);
const [own = [], ...beside] = isSupervised ? splitComponents(words) : [words];
const [name = "", ...args] = moveCommandToFront(own);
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
if (isSupervised) {
  // The supervisor holds the other end of standard input. The input closes when the supervisor
  // ends, even if the supervisor was killed. If the supervisor writes to the input, this process
  // may outlive the supervisor.
  const end = (): void => stop.abort();
  process.stdin.once("close", end).once("data", () => process.stdin.off("close", end));
}
// The reader of our output has ended (`| head`, or a killed supervisor), so nobody needs more output.
process.stdout.on("error", () => stop.abort());
process.stderr.on("error", () => stop.abort());
const io: Io = {
  ...processOutput(process, isSupervised),
  program: [nodeCommand(process), process.argv[1] ?? ""],
  terminal: process.stdin.isTTY ? { setRaw, onSize: onTerminalResize } : undefined,
  signal: stop.signal,
};
if (io.isErrTerminal) {
  process.on("uncaughtException", crash).on("exit", () => io.statusLine?.erase());
}
if (DAEMONS.has(name)) {
  const { releaseStartMemory } = await import("./daemon/release-start-memory.ts");
  onceQuiet(releaseStartMemory, { clock: backgroundClock(), readCpuMs });
}
const load = COMMANDS.get(name);
const obstacle = unsupportedPlatformError(name, PLATFORM);
if (obstacle !== undefined) {
  printError(io, `sagong ${name}: ${obstacle}`);
  process.exitCode = EXIT_FAILURE;
} else if (beside.length > 0) {
  const { runTogether } = await import("./daemon/run-together.ts");
  const exitCode = await runTogether([own, ...beside].map(componentRunnable), stop.signal);
  process.exit(exitCode); // A component that does not stop must not keep the process alive.
} else if (load) {
  await runCommand(await load(), name);
  if (DAEMONS.has(name)) {
    // A component may fail to stop, for example because its folder was deleted.
    backgroundClock().schedule(LINGER_MS, () => process.exit());
  }
  process.stdin.destroy(); // Otherwise the supervisor's pipe or a pending read would keep the process alive.
} else if (words.length === 0 && io.isTerminal && (await isClusterRunning())) {
  const { statusCommand } = await import("./objects/status.ts");
  await runCommand(statusCommand, "status");
  const { dim, command } = styleOf(io);
  io.out(`${dim("All commands:")} ${command("sagong --help")}\n`);
} else if (["", "help", "-h", "--help"].includes(name)) {
  io.out(styleHelp(sagongHelp(), styleOf(io)));
  process.exitCode = name === "" ? EXIT_USAGE : EXIT_OK;
} else if (["version", "-v", "-V", "--version"].includes(name)) {
  io.out(versionText(args));
} else {
  const { similarCommand } = await import("./similar-command.ts");
  const similar = similarCommand(name, [...COMMANDS.keys()]);
  const advice = similar ? `did you mean ${similar}?` : "see sagong --help";
  printError(io, `sagong: unknown command "${name}" (${advice})`);
  process.exitCode = EXIT_USAGE;
}

async function runCommand(command: Command, commandName: string): Promise<void> {
  const title = waitingTitle(commandName, args, DAEMONS.has(commandName));
  const activity = title === undefined ? undefined : io.statusLine?.begin(title);
  process.exitCode = await command(args, io).catch(crash);
  activity?.end();
}

async function isClusterRunning(): Promise<boolean> {
  const { hasRunningCluster } = await import("./objects/status/has-running-cluster.ts");
  return hasRunningCluster(io.env);
}

/**
 * Ends the process as an uncaught error does. Node.js itself would print the message without
 * escapes.
 */
function crash(error: unknown): never {
  if (hasCode(error, "ERR_MODULE_NOT_FOUND"))
    printError(io, `${errorText(error)}. If sagong was replaced while it ran, restart it.`);
  else printBug(io, error);
  process.exit(EXIT_FAILURE);
}

/**
 * One component of a shared process. The first component writes to standard output. Each other
 * component gets a pipe.
 */
function componentRunnable([command = "", ...flags]: readonly string[], index: number): Runnable {
  const write = (chunk: string | Uint8Array): void => {
    try {
      writeSync(process.stderr.fd + index, Buffer.from(chunk));
    } catch {
      stop.abort(); // The supervisor has ended.
    }
  };
  const print = escapedOutput({ write, isTerminal: false }).text;
  const output = index === 0 ? io : { ...io, out: print, err: print };
  return async (signal: AbortSignal): Promise<number> => {
    const run = await COMMANDS.get(command)?.();
    if (!run) throw new Error(`unknown component "${command}"`);
    return run(flags, { ...output, signal });
  };
}

function readCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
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
