/**
 * Runs a cluster, or one of its machines, in the foreground until Ctrl-C. Shows the progress,
 * watches the disk and shuts down gracefully.
 */
import { AssertionError, errorText } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import {
  aborted,
  EXIT_FAILURE,
  EXIT_OK,
  EXIT_REMOVED,
  type Io,
  printBug,
  printError,
  withActivity,
} from "@sagong/base/terminal";
import { type FailedStart, type PodCheckWatch, watchPodCheck } from "@sagong/doctor";
import {
  type ClusterDependencies,
  type ClusterFlags,
  type ClusterLayout,
  type CommandContext,
  DiskWatch,
  explainDiskError,
  SpaceAlarm,
  MachineRemovedError,
  markReady,
  markStopping,
  type RunningCluster,
  writeEnvironmentFile,
} from "@sagong/orchestrator/parts";

export interface ForegroundCluster {
  readonly layout: ClusterLayout;
  readonly apiServer?: ClusterDependencies["apiServer"];
  readonly companion?: ClusterDependencies["companion"];
  readonly start: (
    layout: ClusterLayout,
    dependencies: ClusterDependencies,
  ) => Promise<RunningCluster>;
  /**
   * The cluster's flags. If a later command finds the cluster running, it compares its own flags
   * with these.
   */
  readonly flags?: ClusterFlags;
  /** Text that is printed when the cluster is ready. */
  readonly summary: (seconds: number) => string | Promise<string>;
  /** Resolves with a reason if the ready cluster must start again. Rejects when `signal` is aborted. */
  readonly awaitRestart?: ((signal: AbortSignal) => Promise<string>) | undefined;
}

export interface RunContext extends CommandContext {
  readonly startedMs: number;
}

/**
 * Resolves when the cluster has stopped. The result says whether the caller must start the cluster
 * again.
 */
export async function runCluster(
  { layout, apiServer, companion, start, flags, summary, awaitRestart }: ForegroundCluster,
  { io, clock, progress, startedMs }: RunContext,
): Promise<boolean> {
  let isReady = false;
  let podCheck: PodCheckWatch | undefined;
  const ended = new AbortController();
  const alarm = new SpaceAlarm(layout, clock);
  const disk = new DiskWatch({
    dataDir: layout.dataDir,
    members: layout.members.length,
    clock,
    say: progress.say,
    hasSpaceAlarm: async () => isReady && (await alarm.isRaised()),
  });
  try {
    await disk.start();
    const cluster = await withActivity(io, "Starting", () =>
      start(layout, {
        clock,
        progress,
        signal: io.signal,
        program: io.program,
        env: io.env,
        apiServer,
        loadAddOns: () => import("@sagong/addons"),
        companion,
        obstacle: (part) => disk.obstacle(part),
      }),
    );
    isReady = true;
    const stop = async (): Promise<void> => {
      markStopping(layout.dataDir);
      await podCheck?.close();
      await progress.step("\nStopping", () => cluster.close());
    };
    let restartReason: string | void;
    try {
      // Write the file only after a successful start. Otherwise clients could connect to another
      // program that already uses the ports.
      writeEnvironmentFile(layout);
      markReady(layout.dataDir, flags);
      io.out(await summary((clock.monotonicMs() - startedMs) / 1000));
      podCheck = startPodCheck(layout, { io, clock, progress });
      const lost = cluster.lost ? [disk.lost, cluster.lost] : [disk.lost];
      const restart = awaitRestart ? [awaitRestart(ended.signal)] : [];
      restartReason = await Promise.race([aborted(io.signal), ...lost, ...restart]);
    } catch (reason) {
      // Errors during this stop are only consequences of `reason`.
      await stop().catch((error: unknown) =>
        progress.say(`Some components did not stop: ${errorText(error)}`),
      );
      throw reason;
    }
    await podCheck?.close();
    if (restartReason === undefined) await stop();
    else await progress.step(`\n${restartReason}. Restarting`, () => cluster.close());
    return !io.signal.aborted;
  } finally {
    ended.abort(new Error("the cluster has stopped"));
    disk.close();
    await alarm.close();
  }
}

/** Checks only the first node, because all nodes share this machine. */
function startPodCheck(
  { dataDir, nodes, podIps, containerRuntime: runtime }: ClusterLayout,
  { io, clock, progress }: CommandContext,
): PodCheckWatch | undefined {
  if (nodes.length === 0 || (podIps === undefined && runtime.kind === "process")) return undefined;
  const { say } = progress;
  return watchPodCheck({ dataDir, runtime }, { io, clock, say });
}

export interface ForegroundCommand {
  readonly command: string;
  readonly dataDir: string;
  /**
   * Set if the command starts a cluster. If the start fails, the doctor's findings are printed
   * after the error.
   */
  readonly start?: Omit<FailedStart, "dataDir">;
}

/** Runs a command to its end. If it fails, prints the error and returns the exit code. */
export async function runForegroundCommand(
  { command, dataDir, start }: ForegroundCommand,
  io: Io,
  run: () => Promise<void>,
): Promise<number> {
  try {
    await run();
    return EXIT_OK;
  } catch (cause) {
    if (io.signal.aborted) return EXIT_OK; // Stopped during the start. Everything is already stopped again.
    const error = explainDiskError(cause, dataDir);
    const message = `sagong ${command}: ${errorText(error)}`;
    if (isBug(error)) printBug(io, error, `${message}\n${error.stack}`);
    else printError(io, message);
    if (start) await printFindings({ ...start, dataDir, error }, io);
    return exitCodeOf(error);
  }
}

/** Prints the doctor's findings that apply to a failed start. */
export async function printFindings(start: FailedStart, io: Io): Promise<void> {
  const { explainFailedStart } = await import("@sagong/doctor");
  io.err(await explainFailedStart(start, { io, clock: realClock() }));
}

export function exitCodeOf(error: unknown): number {
  return error instanceof MachineRemovedError ? EXIT_REMOVED : EXIT_FAILURE;
}

/**
 * Whether the error is a bug, not a user's mistake. A bug's stack is printed for the bug report.
 */
function isBug(error: unknown): error is Error {
  return (
    error instanceof TypeError ||
    error instanceof RangeError ||
    error instanceof ReferenceError ||
    error instanceof AssertionError
  );
}
