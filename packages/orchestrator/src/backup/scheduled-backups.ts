/**
 * Backs up the control plane while a machine runs. Each machine makes its own backups from its own
 * store member: they need neither the other machines nor a leader, and any machine that is left has
 * a recent one.
 *
 *   due ─▶ save ─▶ delete old backups ─▶ command ─▶ metrics
 *    ▲                                                │
 *    └──── after the interval, or sooner after a failure
 */
import { existsSync } from "node:fs";
import { mkdir, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, errorText, MetricsRegistry, sleep } from "@sagong/base";
import { renamePath } from "@sagong/base/real";
import { backupName, type BackupSchedule, backupsOf } from "../layout/backup-schedule.ts";
import { runBackupCommand } from "./run-backup-command.ts";

export interface ScheduledBackupsOptions {
  /** This machine's name, which is the prefix of the backup file names. */
  readonly machine: string;
  /** Absolute path of the folder for backups. */
  readonly dir: string;
  readonly schedule: Omit<BackupSchedule, "dir">;
  /** File for metrics in Prometheus' text format. */
  readonly metricsFile: string;
}

export interface ScheduledBackupsDependencies {
  readonly clock: Clock;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Writes the backup to `path`. */
  readonly save: (path: string, signal: AbortSignal) => Promise<unknown>;
  /** Prints one sentence in the log. */
  readonly say: (sentence: string) => void;
}

/**
 * Maximum number of retries after a failure. After that, the next attempt waits for the full
 * interval.
 */
const RETRIES_MAX = 5;
/** Delay before a retry. If the backup interval is shorter, the interval is used instead. */
const RETRY_MS = 300_000;
/** Maximum duration of one timer. Node.js limits timers to 24 days. */
const TIMER_MS = 86_400_000;

/** Starts the schedule. Returns the function that ends it. */
export function startBackups(
  options: ScheduledBackupsOptions,
  dependencies: ScheduledBackupsDependencies,
): () => Promise<void> {
  const closing = new AbortController();
  const done = runSchedule(options, { ...dependencies, signal: closing.signal });
  return async () => {
    closing.abort(new Error("closed"));
    await done;
  };
}

interface SavedBackup {
  readonly path: string;
  readonly atMs: number;
}

type BackupContext = ScheduledBackupsDependencies & { readonly signal: AbortSignal };

async function runSchedule(options: ScheduledBackupsOptions, around: BackupContext): Promise<void> {
  const { machine, dir, metricsFile } = options;
  const { everyMs, command } = options.schedule;
  const { clock, say, signal } = around;
  // If the folder cannot be read, the first backup reports the error.
  const names = await readdir(dir).catch(() => []);
  let lastMs = backupsOf(machine, names)[0]?.atMs ?? 0;
  let failures = 0;
  let saved: SavedBackup | undefined;
  // A future timestamp means that the clock was wrong. Such a timestamp must not stop the backups.
  let dueMs = Math.min(lastMs, clock.wallMs()) + everyMs;
  for (;;) {
    await writeMetricsFile(metricsFile, { lastMs, failures }).catch((error: unknown) =>
      say(`The metrics of backups were not written: ${errorText(error)}`),
    );
    while (clock.wallMs() < dueMs && !signal.aborted) {
      const waitMs = Math.min(dueMs - clock.wallMs(), TIMER_MS);
      await sleep(clock, waitMs, signal);
    }
    if (signal.aborted) return;
    try {
      // A failed command gets the same file again. A new one per retry would push out older backups.
      if (!saved || clock.wallMs() >= saved.atMs + everyMs || !existsSync(saved.path))
        saved = await makeBackup(options, around);
      const { path, atMs } = saved;
      if (command !== undefined) await runBackupCommand(command, path, around);
      if (failures > 0) say(`The backup works again: ${path}`);
      [lastMs, failures, dueMs] = [atMs, 0, atMs + everyMs];
    } catch (error) {
      if (signal.aborted) return;
      failures++;
      const pauseMs = failures > RETRIES_MAX ? everyMs : Math.min(RETRY_MS, everyMs);
      dueMs = clock.wallMs() + pauseMs;
      say(`The backup failed; next attempt in ${pauseMs / 60_000} min: ${errorText(error)}`);
    }
  }
}

async function makeBackup(
  { machine, dir, schedule: { keep } }: ScheduledBackupsOptions,
  { save, clock, signal }: BackupContext,
): Promise<SavedBackup> {
  const atMs = clock.wallMs();
  const path = join(dir, backupName(machine, atMs));
  await mkdir(dir, { recursive: true, mode: 0o700 });
  await save(path, signal);
  for (const { name } of backupsOf(machine, await readdir(dir)).slice(keep)) {
    await rm(join(dir, name), { force: true });
  }
  return { path, atMs };
}

async function writeMetricsFile(
  path: string,
  { lastMs, failures }: { readonly lastMs: number; readonly failures: number },
): Promise<void> {
  const metrics = new MetricsRegistry();
  const gauge = (name: string, help: string, value: number): void =>
    metrics.gauge({ name: `sagong_backup_${name}`, help }).set(value);
  gauge("failures", "Number of failed backups since the last complete one", failures);
  gauge("last_timestamp_seconds", "Time of the last complete backup, 0 if none", lastMs / 1_000);
  await writeFile(`${path}.tmp`, metrics.render(), { mode: 0o600 });
  await renamePath(`${path}.tmp`, path);
}
