/**
 * Runs commands in a container through runc, which starts them and forwards signals. If runc itself
 * is killed, the command keeps running. A command is therefore killed by its own process id, which
 * runc writes to a file.
 */
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { type Clock, delay } from "@sagong/base";
import { removeTreeSync, signalProcess } from "@sagong/base/real";
import { startExec } from "../commands/exec-process.ts";
import { runCommand } from "../commands/run-command.ts";
import { setTerminalSize } from "../commands/terminal.ts";
import type { ProcessUser } from "../model/container-state.ts";
import type { ExecRequest, ExecResult, RemoteProcess } from "../model/container-streams.ts";
import { findDescendants } from "../proc-files.ts";
import { RuntimeError } from "../runtime.ts";
import { readUserFiles } from "./image-files.ts";
import { extractErrorMessage, type Runc, TOOL_ENVIRONMENT } from "./runc.ts";
import { homeOf, imageUser } from "./spec/image-user.ts";
import { type ProcessSpec, type RuntimeSpec, specText } from "./spec/runtime-spec.ts";

export interface ExecTarget {
  readonly id: string;
  /** The container's folder, used for temporary files. */
  readonly folder: string;
  readonly runc: Runc;
  readonly user: ProcessUser | undefined;
  readonly layers: readonly string[];
  readonly clock: Clock;
}

const POLL_MS = 5;

export async function execSyncInOci(
  { id, folder, runc, clock }: ExecTarget,
  command: readonly string[],
  { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal: AbortSignal },
): Promise<ExecResult> {
  const { place, pidFile, words } = prepareExecCommand({ id, folder, runc }, command);
  try {
    const options = { cwd: place, env: TOOL_ENVIRONMENT, timeoutMs, clock, signal };
    const result = await runCommand(words, options);
    if (result.timedOut) killCommand(pidFile);
    return result;
  } catch (error) {
    killCommand(pidFile);
    throw error;
  } finally {
    removeTreeSync(place);
  }
}

export async function execInOci(
  { id, folder, runc, user, layers, clock }: ExecTarget,
  { command, user: wanted, stdin, tty }: ExecRequest,
): Promise<RemoteProcess> {
  const other = wanted === undefined ? undefined : findUser(wanted, layers);
  const { place, pidFile, words } = prepareExecCommand({ id, folder, runc }, command, tty, other);
  const child = await startExec(words, {
    stdin,
    tty,
    user: other ?? user,
    clock,
    cwd: place,
    env: TOOL_ENVIRONMENT,
    folder: place,
  });
  let code: number | undefined;
  void child.exited.then((exitCode) => {
    code = exitCode;
  });
  while (!existsSync(pidFile) && code === undefined) await delay(clock, POLL_MS);
  if (!existsSync(pidFile)) {
    const said = await readText(tty ? child.stdout : (child.stderr ?? child.stdout));
    removeTreeSync(place);
    throw new RuntimeError("ExecError", extractErrorMessage(said));
  }
  void child.exited.then(() => removeTreeSync(place));
  const pid = readFileSync(pidFile, "utf8");
  return {
    ...child,
    resize: (size) => {
      child.resize(size);
      // crun does not pass on the size of its own terminal.
      if (tty) void setTerminalSize(`/proc/${pid}/fd/0`, size);
    },
    close: () => {
      killCommand(pidFile);
      child.close();
    },
  };
}

interface PreparedCommand {
  /** Folder for temporary files of this command. */
  readonly place: string;
  readonly pidFile: string;
  readonly words: readonly string[];
}

/** By default, the command has the user, rights and variables of the container's own process. */
function prepareExecCommand(
  { id, folder, runc }: Pick<ExecTarget, "id" | "folder" | "runc">,
  args: readonly string[],
  terminal = false,
  user?: OtherUser,
): PreparedCommand {
  const place = mkdtempSync(join(folder, "exec-"));
  const [processFile, pidFile] = [join(place, "process.json"), join(place, "pid")];
  // `OciContainer.create` has written this JSON.
  const spec = JSON.parse(readFileSync(join(folder, "config.json"), "utf8")) as RuntimeSpec;
  const process: ProcessSpec = {
    ...(user ? withUser(spec.process, user) : spec.process),
    args,
    terminal,
  };
  writeFileSync(processFile, specText(process), { mode: 0o600 });
  return { place, pidFile, words: runc.execCommand(id, { processFile, pidFile }) };
}

interface OtherUser extends ProcessUser {
  readonly passwd: string;
}

/** Throws `RuntimeError` if the image does not know a name. */
function findUser(text: string, layers: readonly string[]): OtherUser {
  const files = readUserFiles(layers);
  const user = imageUser(text, undefined, files);
  // An explicit group replaces the user's other groups, as in Docker.
  return { ...user, ...(text.includes(":") ? { groups: [user.gid] } : {}), passwd: files.passwd };
}

/** HOME follows the user, unless the container sets another one. */
function withUser(spec: ProcessSpec, { uid, gid, groups, passwd }: OtherUser): ProcessSpec {
  const home = (id: number): string => `HOME=${homeOf(id, passwd)}`;
  const own = home(spec.user.uid);
  const env = spec.env.map((one) => (one === own ? home(uid) : one));
  return { ...spec, env, user: { ...spec.user, uid, gid, additionalGids: groups } };
}

/** Kills the command and all processes that it has started. */
function killCommand(pidFile: string): void {
  const pid = existsSync(pidFile) ? Number(readFileSync(pidFile, "utf8")) : 0;
  if (pid > 0) for (const one of findDescendants(pid).toReversed()) signalProcess(one, "SIGKILL");
}
