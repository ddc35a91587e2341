/** Flags for automatic backups of a control-plane machine. Later starts keep these settings. */
import { resolve } from "node:path";
import type { BackupSchedule } from "@sagong/orchestrator/parts";
import { SECRET_FLAGS } from "@sagong/orchestrator/service";
import { type Command as Program, InvalidArgumentError, Option } from "commander";
import { parseDurationFlag, parseWholeNumber } from "../command-line.ts";

export interface BackupFlags {
  readonly backupDir?: string;
  readonly backupCommand?: string;
  readonly backupEvery?: number;
  readonly backupKeep?: number;
}

/** Defaults: back up twice a day, and keep the backups for a week. */
const DEFAULT_EVERY_MS = 43_200_000;
const DEFAULT_KEEP = 14;
/** Minimum interval. More frequent backups would only add load to the store. */
const EVERY_MS_MIN = 60_000;

export function addBackupFlags(program: Program): Program {
  return program
    .option(
      "--backup-dir <folder>",
      "back up the control plane to this folder from time to time",
      (path) => resolve(path),
    )
    .addOption(
      new Option(
        "--backup-command <line>",
        `shell command that gets each backup on standard input, and its path as $SAGONG_BACKUP; also read from $${SECRET_FLAGS["--backup-command"]}`,
      ).env(SECRET_FLAGS["--backup-command"]),
    )
    .option(
      "--backup-every <duration>",
      "interval of backups; 0: none (default: 12h; a new machine without backup flags keeps 7 daily ones in its data folder)",
      parseInterval,
    )
    .option(
      "--backup-keep <n>",
      `number of backups that stay in the folder (default: ${DEFAULT_KEEP})`,
      parseCount,
    );
}

/**
 * The schedule after a start with these flags. `known` is the schedule from earlier starts. Returns
 * undefined if no backup flag was ever given.
 */
export function scheduleOf(
  { backupDir, backupCommand, backupEvery, backupKeep }: BackupFlags,
  known: BackupSchedule | undefined,
): BackupSchedule | undefined {
  const given = [backupDir, backupCommand, backupEvery, backupKeep];
  if (given.every((value) => value === undefined)) return known;
  const command = backupCommand ?? known?.command;
  return {
    dir: backupDir ?? known?.dir,
    command: command === "" ? undefined : command,
    everyMs: backupEvery ?? known?.everyMs ?? DEFAULT_EVERY_MS,
    keep: backupKeep ?? known?.keep ?? DEFAULT_KEEP,
  };
}

function parseInterval(text: string): number {
  const value = parseDurationFlag(text);
  if (value === 0 || value >= EVERY_MS_MIN) return value;
  throw new InvalidArgumentError("Expected 0 or at least 1m, such as 12h.");
}

function parseCount(text: string): number {
  const value = parseWholeNumber(text);
  if (value > 0) return value;
  throw new InvalidArgumentError("Expected a whole number of at least 1.");
}
