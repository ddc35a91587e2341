/** The `sagong` program. It starts one command. */
import { writeSync } from "node:fs";
import { splitComponents } from "@sagong/base";
import { backgroundClock, PLATFORM } from "@sagong/base/real";
import {
  escapedOutput,
  EXIT_FAILURE,
  EXIT_OK,
  EXIT_USAGE,
  printError,
  styleOf,
} from "@sagong/base/terminal";
import { COMMANDS, DAEMONS } from "./commands.ts";
import { moveCommandToFront } from "./commands/command-first.ts";
import { sagongHelp } from "./commands/help.ts";
import { unsupportedPlatformError } from "./commands/platform-obstacle.ts";
import { versionText } from "./commands/version.ts";
import { connectProcess, isSupervisedProcess } from "./connect-process.ts";
import { onceQuiet } from "./daemon/once-quiet.ts";
import type { Runnable } from "./daemon/run-together.ts";
import { styleHelp } from "./display/style-help.ts";
import { waitingTitle } from "./display/waiting-title.ts";

/** Time that a stopped daemon has to end by itself. */
const LINGER_MS = 3_000;

const isSupervised = isSupervisedProcess();
const words = process.argv.slice(2);
const [own = [], ...beside] = isSupervised ? splitComponents(words) : [words];
const [name = "", ...args] = moveCommandToFront(own);
const { io, stop, runCommand, closeInput } = connectProcess();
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
  await runCommand(await load(), args, waitingTitle(name, args, DAEMONS.has(name)));
  if (DAEMONS.has(name)) {
    // A component may fail to stop, for example because its folder was deleted.
    backgroundClock().schedule(LINGER_MS, () => process.exit());
  }
  closeInput();
} else if (words.length === 0 && io.isTerminal && (await isClusterRunning())) {
  const { statusCommand } = await import("./objects/status.ts");
  await runCommand(statusCommand, args, waitingTitle("status", args, false));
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

async function isClusterRunning(): Promise<boolean> {
  const { hasRunningCluster } = await import("./objects/status/has-running-cluster.ts");
  return hasRunningCluster(io.env);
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
