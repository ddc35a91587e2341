/**
 * `sagong start --detach`: runs the same command as a separate process, and returns when its
 * cluster is ready. The lock file in the data folder shows when the cluster is ready. `sagong stop`
 * also uses the lock file to find the process.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ignoreCodes, SAGONG_VERSION } from "@sagong/base";
import { type Io, sourceCommand, stopCommandText, styleOf } from "@sagong/base/terminal";
import { clusterProcess } from "../layout/data-dir-lock.ts";
import { ClusterError } from "../layout/options.ts";
import { ALLOCATOR_SETTINGS } from "./allocator-settings.ts";
import { waitForClusterReady } from "./cluster-process.ts";
import type { CommandContext } from "./command-context.ts";
import { type ClusterFlags, ignoredFlagsWarning } from "./running-flags.ts";
import { relayReports } from "./start-reports.ts";

/** The error of a start in the background, with all that its process has printed about it. */
export class RelayedStartError extends ClusterError {}

export interface DetachedStart {
  /** Arguments of `sagong start`. */
  readonly args: readonly string[];
  readonly dataDir: string;
  /** Whether the cluster also stops if this program ends in any way. */
  readonly endsWithParent?: boolean;
}

export interface BackgroundCluster {
  readonly pid: number;
  /** Lets a cluster that was started with `endsWithParent` outlive this program. */
  readonly release: () => void;
}

export interface ExistingCluster {
  readonly dataDir: string;
  readonly given: ClusterFlags;
  /** The given flags that are protections. The wait fails if the cluster lacks one. */
  readonly required: ClusterFlags;
}

/** Above this size, the output of earlier runs is dropped. */
const KEPT_BYTES_MAX = 1024 * 1024;

/** Whether a cluster runs in the folder, or is starting there. */
export function isRunning(dataDir: string): boolean {
  return clusterProcess(dataDir)?.isStopping === false;
}

/**
 * Waits for a cluster that another command has started. Then reports that the cluster runs, and
 * with which version and flags.
 */
export async function waitForExistingCluster(
  { dataDir, given, required }: ExistingCluster,
  { io, clock, progress }: CommandContext,
): Promise<void> {
  const { pid, version } = await waitForClusterReady(dataDir, { clock, signal: io.signal });
  if (version !== SAGONG_VERSION) {
    progress.say(
      `The cluster runs ${version ?? "an earlier version"}. To use ${SAGONG_VERSION}, stop it first with \`sagong stop\`.`,
    );
  }
  const missing = ignoredFlagsWarning(dataDir, required);
  if (missing !== undefined) throw new ClusterError(missing);
  const ignored = ignoredFlagsWarning(dataDir, given);
  if (ignored !== undefined) progress.say(ignored);
  io.out(`The cluster in ${dataDir} already runs (process ${pid}).\n${usageHint(dataDir, io)}`);
}

export async function startDetached(
  { args, dataDir }: DetachedStart,
  { io, clock, progress }: CommandContext,
): Promise<void> {
  const { pid } = await progress.step("Starting the cluster in the background", () =>
    runInBackground({ args, dataDir }, { io, clock, progress }),
  );
  io.out(`The cluster runs in the background (process ${pid}).\n${usageHint(dataDir, io)}`);
}

/**
 * Runs `sagong start` as a separate process. Resolves when the cluster is ready. Rejects with the
 * process's error if it exits earlier. Crashes of components are shown as they happen.
 */
export async function runInBackground(
  { args, dataDir, endsWithParent = false }: DetachedStart,
  { io, clock, progress }: CommandContext,
): Promise<BackgroundCluster> {
  const log = join(dataDir, "log", "start.log");
  mkdirSync(join(dataDir, "log"), { recursive: true });
  keepEarlierOutput(log, join(dataDir, "log", "start-before.log"));
  const output = openSync(log, "w", 0o600);
  const [program, ...words] = io.program;
  // Either of these two variables would make the process end together with its parent.
  const { npm_command: _npm, SAGONG_SUPERVISED: _supervisor, ...env } = io.env;
  const foreground = args.filter((word) => word !== "--detach" && word !== "-d");
  const child = spawn(program, [...words, "start", ...foreground], {
    detached: true,
    env: { ...ALLOCATOR_SETTINGS, ...env, ...(endsWithParent ? { SAGONG_SUPERVISED: "1" } : {}) },
    // A supervised process stops when the other end of its input closes.
    stdio: [endsWithParent ? "pipe" : "ignore", output, output],
  });
  closeSync(output);
  const ended = new AbortController();
  const end = (): void => ended.abort();
  child.once("exit", end).once("error", end);
  const signal = AbortSignal.any([io.signal, ended.signal]);
  const stopRelay = relayReports(dataDir, { clock, say: progress.say });
  try {
    const { pid } = await waitForClusterReady(dataDir, { clock, signal });
    return { pid, release: () => void child.stdin?.end("release\n") };
  } catch (error) {
    if (ended.signal.aborted) throw readStartError(log);
    child.kill("SIGTERM");
    await once(child, "exit");
    throw error;
  } finally {
    stopRelay();
    child.off("exit", end).off("error", end);
    child.unref();
  }
}

/**
 * A process that has crashed leaves its last message only in `log`. The text is appended, because
 * several commands may notice the crash and start the cluster at the same time.
 */
function keepEarlierOutput(log: string, kept: string): void {
  // The first start has no log, and a full disk must not prevent a start.
  ignoreCodes(["ENOENT", "ENOSPC", "EDQUOT"], () => {
    const isFull = (statSync(kept, { throwIfNoEntry: false })?.size ?? 0) > KEPT_BYTES_MAX;
    writeFileSync(kept, readFileSync(log), { flag: isFull ? "w" : "a", mode: 0o600 });
  });
}

/** The error with which `sagong start` has ended. */
function readStartError(log: string): ClusterError {
  const [, message] = /^sagong start: ([\s\S]*)$/m.exec(readFileSync(log, "utf8")) ?? [];
  if (message !== undefined) return new RelayedStartError(message.trimEnd());
  return new ClusterError(`it ended before the cluster was ready; see ${log}`);
}

function usageHint(dataDir: string, io: Io): string {
  const { command } = styleOf(io);
  return `
To use it:   ${command(sourceCommand(dataDir))}
To stop it:  ${command(stopCommandText(dataDir, io.env))}
`;
}
