/** Common code of all daemons: the log, the wait for the stop signal, and the orderly stop. */
import {
  type Clock,
  errorText,
  type Logger,
  type LogLevel,
  type Random,
  seededRandom,
} from "@sagong/base";
import { logStalls, randomSeed, realClock, streamLogger } from "@sagong/base/real";
import { aborted, EXIT_FAILURE, EXIT_OK, type Io, printError } from "@sagong/base/terminal";

export interface DaemonDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export interface RunningDaemon {
  /** Rejects if the daemon cannot continue, with a reason for the user. */
  readonly lost?: Promise<never> | undefined;
  close(): Promise<void>;
}

export interface Daemon {
  /** Command name: `sagong <name>`. */
  readonly name: string;
  readonly logLevel: LogLevel;
  readonly start: (surroundings: DaemonDependencies) => Promise<RunningDaemon>;
  /** Exit code after an error. Default: 1 for every error. */
  readonly exitCodeOf?: (error: unknown) => number;
}

export function createDaemonDependencies(logLevel: LogLevel, io: Io): DaemonDependencies {
  const clock = realClock();
  return {
    clock,
    random: seededRandom(randomSeed()),
    logger: streamLogger({ level: logLevel, clock, write: io.err }),
  };
}

/**
 * Runs until `io.signal` is aborted. If the daemon cannot start or stops by itself, prints the
 * error and returns its exit code.
 */
export async function runDaemon(daemon: Daemon, io: Io): Promise<number> {
  const dependencies = createDaemonDependencies(daemon.logLevel, io);
  const stopStallLog = logStalls(dependencies.logger);
  try {
    const running = await daemon.start(dependencies);
    try {
      await Promise.race([aborted(io.signal), ...(running.lost ? [running.lost] : [])]);
    } finally {
      await running.close();
    }
    return EXIT_OK;
  } catch (error) {
    printError(io, `sagong ${daemon.name}: ${errorText(error)}`);
    return daemon.exitCodeOf?.(error) ?? EXIT_FAILURE;
  } finally {
    stopStallLog();
  }
}
