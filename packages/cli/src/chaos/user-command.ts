/**
 * The command of `sagong chaos -- COMMAND`. Its output passes in whole lines, so that the faults
 * appear between them. Its children end with it, also if this process is killed.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { errorText, hasCode, sleep } from "@sagong/base";
import { backgroundClock, IS_WINDOWS, signalProcess } from "@sagong/base/real";
import { EXEMPT, type Io } from "@sagong/base/terminal";
import { openSelfCleaningFolder } from "@sagong/orchestrator/stores";

export interface UserCommand extends AsyncDisposable {
  /** The exit code that a shell would report. */
  readonly exitCode: Promise<number>;
}

/** Time between SIGTERM and SIGKILL. */
const STOP_MS = 3_000;
const STOP_POLL_MS = 50;
/** A longer line is printed in parts. */
const LINE_CHARACTERS_MAX = 16_384;
/** Shells add the signal's number to this exit code. */
const BY_SIGNAL = 128;
/** Settings for another store, which these members would refuse. */
const OTHER_STORE = /^ETCDCTL_(?:CACERT|CERT|KEY|USER|PASSWORD|DISCOVERY_SRV)$/;

/** Rejects if the command cannot start. */
export async function startUserCommand(
  [program = "", ...args]: readonly string[],
  endpoints: readonly string[],
  io: Io,
): Promise<UserCommand> {
  await using cleanUp = new AsyncDisposableStack();
  const guarded = await openSelfCleaningFolder(io.env);
  cleanUp.defer(() => guarded.remove());
  const env = {
    ...Object.fromEntries(Object.entries(io.env).filter(([name]) => !OTHER_STORE.test(name))),
    ETCDCTL_ENDPOINTS: endpoints.join(),
    SAGONG_ENDPOINTS: endpoints.join(),
    // The guard finds children by this variable, even those that have left the process group.
    SAGONG_ROOT: join(guarded.path, "command"),
  };
  const child = spawn(program, args, {
    env,
    detached: !IS_WINDOWS,
    stdio: ["ignore", "pipe", "pipe"],
  });
  const exitCode = new Promise<number>((resolve) => {
    child.once("exit", (code, signal) =>
      resolve(code ?? BY_SIGNAL + (signal ? constants.signals[signal] : 0)),
    );
  });
  await once(child, "spawn").catch((cause: unknown) => {
    throw new Error(`Cannot run "${program}": ${explainStartError(program, cause)}`, { cause });
  });
  const printed = Promise.all([
    forwardLines(child.stdout, io.out),
    forwardLines(child.stderr, io.err),
  ]);
  const guard = cleanUp.move();
  return {
    exitCode,
    [Symbol.asyncDispose]: async () => {
      if (child.pid !== undefined) await stopGroup(child.pid);
      await guard.disposeAsync();
      // A process that escaped both may hold the pipes open.
      await Promise.race([printed, sleep(backgroundClock(), STOP_MS)]);
      child.stdout.destroy();
      child.stderr.destroy();
    },
  };
}

function explainStartError(program: string, error: unknown): string {
  if (hasCode(error, "EACCES")) return "it is not executable. Put its interpreter first";
  if (!hasCode(error, "ENOENT")) return errorText(error);
  const hint = /[ =]/.test(program) ? ". For a line of the shell, write: -- sh -c 'LINE'" : "";
  return `there is no such program${hint}`;
}

async function stopGroup(pid: number): Promise<void> {
  const clock = backgroundClock();
  const untilMs = clock.monotonicMs() + STOP_MS;
  signalProcess(-pid, "SIGTERM");
  while (signalProcess(-pid, 0) && clock.monotonicMs() < untilMs) await sleep(clock, STOP_POLL_MS);
  signalProcess(-pid, "SIGKILL");
}

/** Resolves when the stream has closed. */
async function forwardLines(stream: Readable, print: Io["out"]): Promise<void> {
  let rest = "";
  stream.setEncoding("utf8").on("data", (chunk: string) => {
    const text = rest + chunk;
    const lineEnd = text.lastIndexOf("\n") + 1;
    const end = text.length - lineEnd > LINE_CHARACTERS_MAX ? text.length : lineEnd;
    if (end > 0) print(text.slice(0, end), EXEMPT.log);
    rest = text.slice(end);
  });
  await once(stream, "close");
  if (rest !== "") print(`${rest}\n`, EXEMPT.log);
}
