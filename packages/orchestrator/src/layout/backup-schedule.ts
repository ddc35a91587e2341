/** The schedule of a machine's automatic backups, and the names of their files. Pure. */
import { isRecord } from "@sagong/base";

export interface BackupSchedule {
  /** Absolute path of the folder for backups. Undefined: `backups` in the data folder. */
  readonly dir?: string | undefined;
  /** Shell command that gets each backup on standard input. Its path is in `$SAGONG_BACKUP`. */
  readonly command?: string | undefined;
  /** The time between backups. 0 disables them. */
  readonly everyMs: number;
  /** Number of backups that stay in `dir`. */
  readonly keep: number;
}

/** The schedule of a new machine without flags: a week of daily backups in its data folder. */
export const DAILY_BACKUPS: BackupSchedule = { everyMs: 86_400_000, keep: 7 };

/** Parses the schedule in a record. Returns undefined if the value has an unexpected format. */
export function readSchedule(value: unknown): BackupSchedule | undefined {
  if (!isRecord(value)) return undefined;
  const { dir, command } = value;
  const [everyMs, keep] = [Number(value["everyMs"]), Number(value["keep"])];
  if (!(everyMs >= 0) || !(keep > 0)) return undefined;
  return {
    dir: typeof dir === "string" ? dir : undefined,
    command: typeof command === "string" ? command : undefined,
    everyMs,
    keep,
  };
}

/** Returns a backup's file name. One machine's backup names sort by time. */
export function backupName(machine: string, atMs: number): string {
  const time = new Date(atMs).toISOString().replaceAll(/[-:]|\.\d+/g, "");
  return `${machine}-${time}.tar`;
}

export interface FoundBackup {
  readonly name: string;
  readonly atMs: number;
}

/** Picks one machine's backups from a folder's file names, newest first. */
export function backupsOf(machine: string, names: readonly string[]): readonly FoundBackup[] {
  return names
    .flatMap((name) => {
      if (!name.startsWith(`${machine}-`)) return [];
      const [, date, hour, minute, second] =
        /^(\d{8})T(\d\d)(\d\d)(\d\d)Z\.tar$/.exec(name.slice(machine.length + 1)) ?? [];
      if (date === undefined) return [];
      const day = date.replace(/(....)(..)(..)/, "$1-$2-$3");
      return { name, atMs: Date.parse(`${day}T${hour}:${minute}:${second}Z`) };
    })
    .toSorted((a, b) => b.atMs - a.atMs);
}
